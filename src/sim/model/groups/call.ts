/**
 * A request about one group, from when a broker starts it until it responds. A request about several groups is several calls.
 *
 * A broker handles these requests one at a time, so the model knows the state in which each one is handled, and what its response must be.
 * A TxnOffsetCommit becomes a call when its transaction has been verified.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import type { Catalog } from './catalog.ts'
import type { StoredGroup } from './stored-group.ts'

const groupApis = [
  'joinGroup',
  'syncGroup',
  'heartbeat',
  'leaveGroup',
  'consumerGroupHeartbeat',
  'offsetCommit',
  'txnOffsetCommit',
  'offsetFetch',
  'offsetDelete',
  'deleteGroups',
  'describeGroups',
  'consumerGroupDescribe',
  'listGroups',
] as const

export type GroupApi = Capitalize<(typeof groupApis)[number]>
export type RequestOf<Name extends GroupApi> = Decoded<(typeof apis)[Uncapitalize<Name> & keyof typeof apis]['request']>
export type ResponseOf<Name extends GroupApi> = Decoded<
  (typeof apis)[Uncapitalize<Name> & keyof typeof apis]['response']
>

export const groupApisByKey: ReadonlyMap<number, { readonly name: GroupApi; readonly api: Api }> = new Map(
  groupApis.map((key) => [apis[key].key, { name: apis[key].name as GroupApi, api: apis[key] }]),
)

export type GroupRequest<Name extends GroupApi = GroupApi> = {
  readonly [Each in Name]: {
    readonly api: Each
    readonly version: number
    readonly clientId: string
    readonly body: RequestOf<Each>
  }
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
  errors: readonly ErrorCode[]
  /** The error code of the response if it succeeds. Old versions of LeaveGroup put the error of their member there. */
  success: ErrorCode
  /** The errors that it may get because the model cannot know whether they apply. */
  possibleErrors: readonly ErrorCode[]
  /** Whether the sender is not the member that it claims to be. */
  isImpostor: boolean
  waitsFor: 'nothing' | 'members' | 'commit'
  waitsSinceUs: number
  /** It succeeds only if the log is committed below `needsEnd`. It may wait until it is committed below `awaitsEnd`. */
  needsEnd: number
  awaitsEnd: number
  /** The outcomes of the writes that its request has attempted. */
  readonly writes: ErrorCode[]
  /** The fields that a successful response must have, if they depend on more than the stored group. */
  expected?: object
  /** The members that a LeaveGroup removes from a consumer group. */
  removes?: readonly string[]
  /** The partitions whose offsets an OffsetDelete deletes. */
  deletes?: readonly { readonly topic: string; readonly partition: number }[]
}

export type CommitApi = 'OffsetCommit' | 'TxnOffsetCommit'

export function isCommit<One extends Call>(call: One): call is Extract<One, { readonly api: CommitApi }> {
  return call.api === 'OffsetCommit' || call.api === 'TxnOffsetCommit'
}

export function groupIdsOf(request: GroupRequest): readonly string[] {
  switch (request.api) {
    case 'OffsetFetch':
      // Version 1 reports the error of the group only with its partitions.
      if (request.version === 1 && !request.body.topics?.some(({ partitionIndexes }) => partitionIndexes.length > 0))
        return []
      return request.version < 8 ? [request.body.groupId] : request.body.groups.map(({ groupId }) => groupId)
    case 'DeleteGroups':
      return request.body.groupsNames
    case 'DescribeGroups':
      return request.body.groups
    case 'ConsumerGroupDescribe':
      return request.body.groupIds
    case 'ListGroups':
      return []
    default:
      return [request.body.groupId]
  }
}

/** Whether a log returns this error because of the state of a producer. The invariants of transactions check those decisions. */
export function isProducerError(error: ErrorCode): boolean {
  return (
    error === errorCode.INVALID_PRODUCER_EPOCH ||
    error === errorCode.INVALID_TXN_STATE ||
    error === errorCode.TRANSACTION_COORDINATOR_FENCED
  )
}

/** The errors of all conditions that hold. */
export function applicable(...conditions: readonly (readonly [boolean, ErrorCode])[]): readonly ErrorCode[] {
  return conditions.filter(([holds]) => holds).map(([, error]) => error)
}

/** Decides that a call must be answered now, with this error. */
export function fail(call: Call | undefined, ...errors: readonly ErrorCode[]): void {
  if (call !== undefined) Object.assign(call, { errors, waitsFor: 'nothing' })
}
