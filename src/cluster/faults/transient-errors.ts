/**
 * The errors that brokers return during transient trouble: a leader or coordinator has moved, replicas lag, a group rebalances,
 * or a request timed out. Clients retry after them, so an application should not notice them.
 *
 * They are a selection from `faults/possible-errors.ts`, with the most common one first. A test that wants a permanent error,
 * such as MESSAGE_TOO_LARGE, names it in `faults.errors`.
 */

import type { ErrorLists, ErrorSelection, InjectedError } from '../../faults/possible-errors.ts'

const ofCoordinators = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'] as const
const ofMembers = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'REBALANCE_IN_PROGRESS'] as const
const ofControllers = ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT'] as const

export const transientErrors: ErrorLists = {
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
  SyncGroup: ofMembers,
  Heartbeat: ofMembers,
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
} satisfies ErrorSelection

/**
 * The errors of OffsetCommit for a member of a classic group. After the first one, the member has lost its partitions in a
 * rebalance, and its records are delivered again.
 */
export const commitErrorsOfMembers: Required<ErrorSelection>['OffsetCommit'] = [
  'ILLEGAL_GENERATION',
  ...ofCoordinators,
  'REBALANCE_IN_PROGRESS',
]

/** By default, these errors are returned after the request was executed. */
export const errorsAfterExecution: readonly InjectedError[] = ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND']
