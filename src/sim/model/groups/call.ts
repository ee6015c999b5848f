/**
 * A request about one group, from when a broker starts it until it responds. A request about several groups is several calls.
 *
 * A broker handles these requests one at a time, so the model knows the state in which each one is handled, and what its response must be.
 * A TxnOffsetCommit becomes a call when its transaction has been verified.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { RequestFact, ResponseFact } from '../../facts/facts.ts'
import { codesIf, codesOf } from '../error-codes.ts'
import { type Catalog, keysOf, type PartitionKeys, subscriptionIn } from './catalog.ts'
import { hasInstanceId, type Identity } from './consumer-group.ts'
import type { StoredGroup } from './stored-group.ts'

const memberApis = ['joinGroup', 'syncGroup', 'heartbeat', 'leaveGroup', 'consumerGroupHeartbeat'] as const
const offsetApis = ['offsetCommit', 'txnOffsetCommit', 'offsetFetch', 'offsetDelete'] as const
const adminApis = ['deleteGroups', 'describeGroups', 'consumerGroupDescribe', 'listGroups'] as const
const shareApis = [
  'shareGroupHeartbeat',
  'shareGroupDescribe',
  'alterShareGroupOffsets',
  'deleteShareGroupOffsets',
] as const

const groupApis = [...memberApis, ...offsetApis, ...adminApis, ...shareApis] as const
export const groupApisByKey: ReadonlyMap<number, Api> = new Map(groupApis.map((key) => [apis[key].key, apis[key]]))

export type GroupApi = Capitalize<(typeof groupApis)[number]>
export type RequestOf<Name extends GroupApi> = RequestFact<Name>['body']
export type ResponseOf<Name extends GroupApi> = ResponseFact<Name>['body']

export type GroupRequest<Name extends GroupApi = GroupApi> = {
  readonly [Each in Name]: Readonly<{ api: Each; version: number; clientId: string; body: RequestOf<Each> }>
}[Name]

export type Call<Name extends GroupApi = GroupApi> = GroupRequest<Name> & CallState

interface CallState {
  readonly groupId: string
  /** Whether its request is about no other group. */
  readonly isAlone: boolean
  readonly catalog: Catalog
  /** The stored group before and after the records that the call has written. */
  readonly before: StoredGroup
  after: StoredGroup
  /** The wall time, the high watermark, and whether the group was collecting changes, when it started. */
  readonly wallMs: number
  readonly deferral: 'no' | 'maybe' | 'yes'
  readonly committedEnd: number
  /** The errors that apply to it. If there is one, it must fail. */
  errors: readonly number[]
  /** The error code of the response if it succeeds. Old versions of LeaveGroup put the error of their member there. */
  success: number
  /** The errors that it may get because the model cannot know whether they apply. */
  possibleErrors: readonly number[]
  /** Whether the sender is not the member that it claims to be. */
  isImpostor: boolean
  /** `states`: it is a reset of a share group. */
  waitsFor: 'nothing' | 'members' | 'commit' | 'states'
  waitsSinceUs: number
  /** It succeeds only if the log is committed below `needsEnd`. It may wait until it is committed below `awaitsEnd`. */
  needsEnd: number
  awaitsEnd: number
  /** The outcomes of the writes that its request has attempted. */
  readonly writes: number[]
  /** The fields that a successful response must have, if they depend on more than the stored group. */
  expected?: object
  /** For a heartbeat, whether no state of its share group can have been changing when it started. */
  isIdle?: boolean
  /** The members and pending ids that it removes, or the partitions whose offsets it deletes. */
  removes?: readonly string[]
}

export type CommitApi = 'OffsetCommit' | 'TxnOffsetCommit'

/** A timeout that a coordinator must enforce neither too early nor too late. */
export interface Deadline {
  readonly sinceUs: number
  readonly ms: number
}

export function isCommit<One extends Call>(call: One): call is Extract<One, { readonly api: CommitApi }> {
  return call.api === 'OffsetCommit' || call.api === 'TxnOffsetCommit'
}

export function groupIdsOf({ api, version, body }: GroupRequest): readonly string[] {
  if (api === 'ListGroups') return []
  if (api === 'DeleteGroups') return body.groupsNames
  if (api === 'DescribeGroups') return body.groups
  if (api === 'ConsumerGroupDescribe' || api === 'ShareGroupDescribe') return body.groupIds
  if (api !== 'OffsetFetch') return [body.groupId]
  // Version 1 reports the error of the group only with its partitions.
  if (version === 1 && !body.topics?.some(({ partitionIndexes }) => partitionIndexes.length > 0)) return []
  return version < 8 ? [body.groupId] : body.groups.map(({ groupId }) => groupId)
}

/** A log returns these because of the state of a producer. The invariants of transactions check those decisions. */
export const producerErrors = codesOf('INVALID_PRODUCER_EPOCH', 'INVALID_TXN_STATE', 'TRANSACTION_COORDINATOR_FENCED')

/** Decides that a call must be answered now, with this error. */
export function fail(call: Call | undefined, ...errors: readonly number[]): void {
  if (call !== undefined) Object.assign(call, { errors, waitsFor: 'nothing' })
}

/** The errors if a sender is not the member that it claims to be, in either type of group (KIP-345). */
export function identityErrors(members: readonly Identity[], id: string, instanceId: string | null): readonly number[] {
  const member = members.findLast((one) => (instanceId === null ? one.id === id : one.instanceId === instanceId))
  return member === undefined ? [errorCode.UNKNOWN_MEMBER_ID] : codesIf({ FENCED_INSTANCE_ID: member.id !== id })
}
/** Decides the outcome for each member that a LeaveGroup names. Only a consumer group accepts one that is named twice. */
export function decideLeave(call: Call<'LeaveGroup'>, members: readonly Identity[], pending: readonly string[]): void {
  const removed: string[] = []
  const isLeft = (id: string): boolean => call.before.consumer !== undefined || !removed.includes(id)
  const named = call.version < 3 ? [{ memberId: call.body.memberId, groupInstanceId: null }] : call.body.members
  const results = named.map(({ memberId, groupInstanceId }) => {
    const left = members.filter(({ id }) => isLeft(id))
    // An administrator names a static member by its instance id alone.
    const id = memberId || (left.find((one) => hasInstanceId(one, groupInstanceId))?.id ?? '')
    const [error] = pending.includes(id) && isLeft(id) ? [] : identityErrors(left, id, groupInstanceId)
    if (error === undefined) removed.push(id)
    return { memberId, groupInstanceId, errorCode: error ?? errorCode.NONE }
  })
  if (removed.length < named.length || call.before.consumer !== undefined) call.waitsFor = 'commit'
  if (call.version >= 3) call.expected = { members: results }
  else call.success = results[0]!.errorCode
  call.removes = removed
}

/** Fails the call if an error about its sender, or another one, applies. Returns whether it did. */
export function refuse(call: Call, ofSender: readonly number[], others: readonly number[] = []): boolean {
  call.isImpostor = ofSender.length > 0
  if (ofSender.length + others.length > 0) fail(call, ...ofSender, ...others)
  return call.errors.length > 0
}

/** Whether the call starts a new incarnation of a static member. Its epochs start again, even if it keeps its member id. */
export function isRestartOf(call: Call | undefined, member: Identity): boolean {
  if (call?.api === 'JoinGroup') return call.body.memberId === '' && hasInstanceId(member, call.body.groupInstanceId)
  if (call?.api !== 'ConsumerGroupHeartbeat') return false
  return call.body.memberEpoch === MEMBER_EPOCH.join && hasInstanceId(member, call.body.instanceId)
}

/** The partitions that the request of a member lists as its own. Returns undefined if it is not its request, or lists none. */
export function reportedBy({ api, body, catalog }: Call, member: Identity): PartitionKeys | undefined {
  if (api !== 'JoinGroup' && api !== 'ConsumerGroupHeartbeat') return undefined
  const instanceId = api === 'JoinGroup' ? body.groupInstanceId : body.instanceId
  if (body.memberId !== member.id && body.memberId !== '' && !hasInstanceId(member, instanceId)) return undefined
  if (api === 'JoinGroup') return catalog.keysByName(subscriptionIn(body.protocols[0]!.metadata)?.ownedPartitions)
  return body.topicPartitions === null ? undefined : keysOf(body.topicPartitions)
}
