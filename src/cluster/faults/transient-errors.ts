/**
 * The errors that brokers return during transient trouble: a leader or coordinator has moved, replicas lag, a group rebalances,
 * or a request timed out. Clients retry after them, so an application should not notice them.
 *
 * They are listed by API, as Apache Kafka 4.2 returns them, with the most common one first. A test that wants a permanent error,
 * such as MESSAGE_TOO_LARGE, names it in `faults.errors`.
 */

import type { ApiName } from '../../protocol/apis.ts'
import type { ErrorName } from '../../protocol/errors.ts'

type Errors = readonly Exclude<ErrorName, 'NONE'>[]

const ofCoordinators: Errors = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS']
const ofControllers: Errors = ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT']

export const transientErrors: Readonly<Partial<Record<ApiName, Errors>>> = {
  Produce: [
    'NOT_LEADER_OR_FOLLOWER',
    'REQUEST_TIMED_OUT',
    'NOT_ENOUGH_REPLICAS',
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    'KAFKA_STORAGE_ERROR',
  ],
  Fetch: ['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR'],
  ListOffsets: ['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR'],
  Metadata: ['LEADER_NOT_AVAILABLE'],
  InitProducerId: ['COORDINATOR_LOAD_IN_PROGRESS'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: ofCoordinators,
  SyncGroup: [...ofCoordinators, 'REBALANCE_IN_PROGRESS'],
  Heartbeat: ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'REBALANCE_IN_PROGRESS'],
  LeaveGroup: ofCoordinators,
  ConsumerGroupHeartbeat: ofCoordinators,
  ShareGroupHeartbeat: ofCoordinators,
  ShareFetch: ['SHARE_SESSION_NOT_FOUND'],
  ShareAcknowledge: ['SHARE_SESSION_NOT_FOUND'],
  OffsetCommit: ofCoordinators,
  OffsetFetch: ['NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS'],
  AddPartitionsToTxn: ['CONCURRENT_TRANSACTIONS', ...ofCoordinators],
  AddOffsetsToTxn: ['CONCURRENT_TRANSACTIONS', ...ofCoordinators],
  TxnOffsetCommit: ofCoordinators,
  EndTxn: ofCoordinators,
  CreateTopics: ofControllers,
  DeleteTopics: ofControllers,
}

/**
 * The errors of OffsetCommit for a member of a classic group. After the first one, the member has lost its partitions in a
 * rebalance, and its records are delivered again.
 */
export const commitErrorsOfMembers: Errors = ['ILLEGAL_GENERATION', ...ofCoordinators, 'REBALANCE_IN_PROGRESS']

/** These errors are returned after the request was executed. */
export const errorsAfterExecution: Errors = ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND']
