/** Which requests a script affects, and how a request is described to a person whose script did not fire. */

import type { InterceptedRequest } from '../../broker/handlers/interceptor.ts'
import { ALL_APIS } from '../../faults/field.ts'
import { type ApiName, apis } from '../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../protocol/constants.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { FindCoordinatorRequest } from '../../protocol/messages/10-find-coordinator.ts'
import { isFromBroker } from './client-requests.ts'

/** A request must match every field that is given. */
export interface RequestFilter {
  /** Only requests with this client id. The fetches of followers are affected only if it names their broker: `node-2`. */
  readonly clientId?: string
  /** Only requests that name this topic. The other topics of such a request are affected too. */
  readonly topic?: string
  /** Only requests that name this partition of `topic`. An `error` fails only this partition, and the others are executed. */
  readonly partition?: number
  /** Only requests to the broker with this id. */
  readonly broker?: number
  /** Only requests that name this consumer group. */
  readonly group?: string
  /** Only requests that name this transactional id. */
  readonly transactionalId?: string
}

/** The fields in which requests name consumer groups. */
interface GroupNames {
  readonly groupId?: string | null
  readonly groups?: readonly (string | { readonly groupId: string })[]
  readonly groupIds?: readonly string[]
  readonly groupsNames?: readonly string[]
}

/** The fields in which requests name transactional ids. */
interface TransactionalIds {
  readonly transactionalId?: string | null
  readonly transactionalIds?: readonly string[]
  readonly v3AndBelowTransactionalId?: string
}

const APIS_WITH_TRANSACTIONAL_IDS: readonly ApiName[] = [
  'FindCoordinator',
  'InitProducerId',
  'Produce',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
  'TxnOffsetCommit',
  'EndTxn',
  'DescribeTransactions',
]

const APIS_WITH_GROUPS: readonly ApiName[] = [
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'ShareFetch',
  'ShareAcknowledge',
  'ConsumerGroupHeartbeat',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetDelete',
  'DescribeGroups',
  'ConsumerGroupDescribe',
  'ShareGroupHeartbeat',
  'ShareGroupDescribe',
  'DescribeShareGroupOffsets',
  'AlterShareGroupOffsets',
  'DeleteShareGroupOffsets',
  'DeleteGroups',
  'AddOffsetsToTxn',
  'TxnOffsetCommit',
]

const APIS_WITH_PARTITIONS: readonly ApiName[] = [
  'Produce',
  'Fetch',
  'ShareFetch',
  'ShareAcknowledge',
  'ListOffsets',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetDelete',
  'OffsetForLeaderEpoch',
  'DeleteRecords',
  'DescribeProducers',
  'DescribeLogDirs',
  'ElectLeaders',
  'AlterPartitionReassignments',
  'ListPartitionReassignments',
  'AddPartitionsToTxn',
  'TxnOffsetCommit',
]

/** How many names the description of a request lists. */
const LISTED_MAX = 5

/** Whether a request to the broker with the id `receiver` passes the filter. */
export function matches(filter: RequestFilter, request: InterceptedRequest, receiver: number): boolean {
  const { clientId, topic, partition, broker = receiver, group, transactionalId } = filter
  const isFromSender = clientId === undefined ? !isFromBroker(request) : clientId === request.context.clientId
  if (!isFromSender || broker !== receiver) return false
  if (group !== undefined && !groupsOf(request).includes(group)) return false
  if (transactionalId !== undefined && !transactionalIdsOf(request).includes(transactionalId)) return false
  if (partition !== undefined)
    return request.partitions().some((one) => one.topic === topic && one.partition === partition)
  return topic === undefined || request.topics().includes(topic)
}

/** False if the response has no field for an error, such as that of a Metadata request that names no topic. */
export function canReportError({ api, context, body }: InterceptedRequest): boolean {
  return hasErrorCode(errorAnswer(api, context.apiVersion, body, errorCode.UNKNOWN_SERVER_ERROR))
}

function hasErrorCode(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(([name, inner]) => /errorCode$/i.test(name) || hasErrorCode(inner))
}

/** Says why no request could ever pass the filter. Returns undefined if one could. */
export function filterProblem(
  api: ApiName | typeof ALL_APIS,
  { topic, partition, group, transactionalId }: RequestFilter,
): string | undefined {
  const isAmong = (names: readonly ApiName[]): boolean => api === ALL_APIS || names.includes(api)
  if (transactionalId !== undefined && !isAmong(APIS_WITH_TRANSACTIONAL_IDS)) {
    return `${api} requests do not name a transactional id; these do: ${APIS_WITH_TRANSACTIONAL_IDS.join(', ')}`
  }
  if (group !== undefined && !isAmong(APIS_WITH_GROUPS)) {
    return `${api} requests do not name a group; these do: ${APIS_WITH_GROUPS.join(', ')}`
  }
  if (partition === undefined) return undefined
  if (!Number.isSafeInteger(partition) || partition < 0) {
    return `partition must be a whole number of at least 0, not ${partition}`
  }
  if (topic === undefined) return 'partition needs topic'
  if (isAmong(APIS_WITH_PARTITIONS)) return undefined
  return `${api} requests do not name a partition; these do: ${APIS_WITH_PARTITIONS.join(', ')}`
}

/** Such as `from the client shop to broker 1, for orders-0`. */
export function describeRequest(request: InterceptedRequest, receiver: number): string {
  const partitions = new Set(request.partitions().map(({ topic, partition }) => `${topic}-${partition}`))
  const names = [
    ...transactionalIdsOf(request).map((id) => `the transactional id ${id}`),
    ...groupsOf(request).map((group) => `the group ${group}`),
    ...(partitions.size > 0 ? partitions : request.topics()),
  ]
  const more = names.length > LISTED_MAX ? ` and ${names.length - LISTED_MAX} more` : ''
  const subject = names.length === 0 ? '' : `, for ${names.slice(0, LISTED_MAX).join(', ')}${more}`
  return `from the client ${request.context.clientId} to broker ${receiver}${subject}`
}

function groupsOf(request: InterceptedRequest): readonly string[] {
  if (!APIS_WITH_GROUPS.includes(request.api.name as ApiName)) return []
  const { groupId, groups = [], groupIds = [], groupsNames = [] } = request.body as GroupNames
  return [
    groupId ?? '',
    ...groups,
    ...groupIds,
    ...groupsNames,
    ...coordinatorKeysOf(request, COORDINATOR_KEY_TYPE.group),
  ]
    .map((group) => (typeof group === 'string' ? group : group.groupId))
    .filter((name) => name !== '')
}

function transactionalIdsOf(request: InterceptedRequest): readonly string[] {
  const { transactionalId, transactionalIds = [], v3AndBelowTransactionalId } = request.body as TransactionalIds
  const keys = coordinatorKeysOf(request, COORDINATOR_KEY_TYPE.transaction)
  return [transactionalId ?? v3AndBelowTransactionalId ?? '', ...transactionalIds, ...keys].filter((id) => id !== '')
}

function coordinatorKeysOf({ api, body }: InterceptedRequest, wanted: number): readonly string[] {
  if (api.key !== apis.findCoordinator.key) return []
  const { key, coordinatorKeys, keyType } = body as FindCoordinatorRequest
  return keyType === wanted ? [key, ...coordinatorKeys] : []
}
