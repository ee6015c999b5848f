/**
 * What a step of a classic group is told (events), and what it asks for (effects), as plain values.
 *
 * Effects are carried out in their order. Every request is answered exactly once; `token` names who waits.
 * Requests and answers are those of the APIs JoinGroup to LeaveGroup, without what differs from version to version.
 */

import type { ErrorCode } from '../../../protocol/errors.ts'
import type { GroupRecord, GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { ClassicMember, MemberProtocol } from './classic-member.ts'

/** Who sends a request: a member by its id, and by its instance id where it is a static one. */
export interface MemberName {
  /** '' where it has none yet. */
  readonly memberId: string
  readonly instanceId: string | null
}

export interface JoinRequest extends MemberName {
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  readonly protocolType: string
  readonly protocols: readonly MemberProtocol[]
  /** The id that it gets, should it be new. */
  readonly freshId: string
  /** Whether it can be sent back to join again with its id. KIP-394, from version 4. */
  readonly canJoinAgain: boolean
  /** Whether a leader can be told to leave the assignment as it is. KIP-814, from version 9. */
  readonly canSkipAssignment: boolean
  /** Why the client joins, for the log. KIP-800, from version 8. */
  readonly reason?: string | null
}

export interface LeavingMember extends MemberName {
  /** Why it leaves, for the log. KIP-800, from version 5. */
  readonly reason?: string | null
}

export interface SyncRequest extends MemberName {
  readonly generation: number
  /** Null where the version does not say. KIP-559. */
  readonly protocolType: string | null
  readonly protocol: string | null
  /** By the ids of members; only the leader's count. */
  readonly assignments: ReadonlyMap<string, Uint8Array>
}

export interface HeartbeatRequest extends MemberName {
  readonly generation: number
}

export interface JoinAnswer {
  readonly kind: 'join'
  readonly error: ErrorCode
  readonly memberId: string
  readonly generation: number
  readonly protocolType: string | null
  readonly protocol: string | null
  readonly leaderId: string
  readonly skipAssignment: boolean
  /** For the leader: everybody, with what each has to say in the chosen protocol. */
  readonly members: readonly JoinedMember[]
}

export interface JoinedMember extends MemberName {
  readonly metadata: Uint8Array
}

export interface SyncAnswer {
  readonly kind: 'sync'
  readonly error: ErrorCode
  readonly protocolType: string | null
  readonly protocol: string | null
  readonly assignment: Uint8Array
}

export interface HeartbeatAnswer {
  readonly kind: 'heartbeat'
  readonly error: ErrorCode
}

export interface LeaveAnswer {
  readonly kind: 'leave'
  /** Of the whole request: NONE where each member has its own. */
  readonly error: ErrorCode
  readonly members: readonly (MemberName & { readonly error: ErrorCode })[]
}

export type Answer = JoinAnswer | SyncAnswer | HeartbeatAnswer | LeaveAnswer

/**
 * Timers of a group. `rebalance`: until when others may join. `sync`: until when members may ask for their assignment. One
 * for the session of each member, or of who was given an id. To set a timer is to set it anew.
 */
export type GroupTimer = 'rebalance' | 'sync' | { readonly memberId: string }

/** What a record was written for: it comes back once it is known whether it is committed. */
export type GroupWrite =
  /** Nobody is in the group: it is new, or the last one has left. */
  | { readonly reason: 'empty' }
  | {
      readonly reason: 'assigned'
      readonly generation: number
      readonly assignments: ReadonlyMap<string, Uint8Array>
    }
  /** A static member came back, and has the id `memberId` instead of that of `previous`. */
  | {
      readonly reason: 'replaced'
      readonly generation: number
      readonly memberId: string
      readonly previous: ClassicMember
      readonly canSkipAssignment: boolean
    }

/** What is to be on record of a group, and what was loaded. */
export type GroupMetadata = NonNullable<Extract<GroupRecordInput, { readonly type: 'GroupMetadata' }>['value']>
export type LoadedMetadata = NonNullable<Extract<GroupRecord, { readonly type: 'GroupMetadata' }>['value']>

/** A request of a member, or of who wants to be one. */
export type GroupRequest =
  | { readonly type: 'join'; readonly token: number; readonly request: JoinRequest }
  | { readonly type: 'sync'; readonly token: number; readonly request: SyncRequest }
  | { readonly type: 'heartbeat'; readonly token: number; readonly request: HeartbeatRequest }
  | { readonly type: 'leave'; readonly token: number; readonly members: readonly LeavingMember[] }

export type GroupEvent =
  | GroupRequest
  | { readonly type: 'timeout'; readonly timer: GroupTimer }
  /** What was written is committed (NONE), or may not be. */
  | { readonly type: 'written'; readonly write: GroupWrite; readonly error: ErrorCode }
  /** The group was loaded, and is served from now on. */
  | { readonly type: 'started' }
  /** The group is not served here any more. */
  | { readonly type: 'stopped' }

export type GroupEffect =
  | { readonly type: 'answer'; readonly token: number; readonly answer: Answer }
  | { readonly type: 'write'; readonly write: GroupWrite; readonly metadata: GroupMetadata }
  | { readonly type: 'set-timer'; readonly timer: GroupTimer; readonly delayMs: number }
  | { readonly type: 'log'; readonly message: string }
  | { readonly type: 'cancel-timer'; readonly timer: GroupTimer }
