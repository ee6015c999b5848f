/**
 * The inputs (events) and outputs (effects) of the state machine of a classic group, as plain values.
 *
 * Effects are performed in order. Every request gets exactly one response, which `token` identifies. Requests and
 * responses are those of JoinGroup, Heartbeat, LeaveGroup and SyncGroup, without the differences between versions.
 */

import type { ErrorCode } from '../../../protocol/errors.ts'
import type { GroupRecord, GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { GroupChange } from '../../observe/group-events.ts'
import type { ClassicMember, MemberProtocol } from './classic-member.ts'

/** The sender of a request: its member id, and its instance id if it is a static member. */
export interface MemberName {
  /** Empty if it has no id yet. */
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
  /** The id that it gets if it is new. */
  readonly freshId: string
  /** Whether it understands MEMBER_ID_REQUIRED. KIP-394, from version 4. */
  readonly canJoinAgain: boolean
  /** Whether it understands that a leader may have to skip the assignment. KIP-814, from version 9. */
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
  /** Null in versions without the field. KIP-559. */
  readonly protocolType: string | null
  readonly protocol: string | null
  /** By member id. Ignored unless the sender is the leader. */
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
  /** For the leader only: all members, with their metadata for the chosen protocol. */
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
  /** The error of the whole request. Each member also has its own. */
  readonly error: ErrorCode
  readonly members: readonly (MemberName & { readonly error: ErrorCode })[]
}

export type Answer = JoinAnswer | SyncAnswer | HeartbeatAnswer | LeaveAnswer

/**
 * The timers of a group: `rebalance` is the deadline for JoinGroup, `sync` is the deadline for SyncGroup, and each
 * member or pending member id has a session timer. Setting a running timer restarts it.
 */
export type GroupTimer = 'rebalance' | 'sync' | { readonly memberId: string }

/** The purpose of a write. It comes back in the `written` event. */
export type GroupWrite =
  /** The group is new, or its last member has left. */
  | { readonly reason: 'empty' }
  | {
      readonly reason: 'assigned'
      readonly generation: number
      readonly assignments: ReadonlyMap<string, Uint8Array>
    }
  /** A static member has rejoined, and `memberId` replaces the id of `previous`. */
  | {
      readonly reason: 'replaced'
      readonly generation: number
      readonly memberId: string
      readonly previous: ClassicMember
      readonly canSkipAssignment: boolean
    }

/** The value of a group's record, for writing and as loaded. */
export type GroupMetadata = NonNullable<Extract<GroupRecordInput, { readonly type: 'GroupMetadata' }>['value']>
export type LoadedMetadata = NonNullable<Extract<GroupRecord, { readonly type: 'GroupMetadata' }>['value']>

/** A request from a member or a joining client. */
export type GroupRequest =
  | { readonly type: 'join'; readonly token: number; readonly request: JoinRequest }
  | { readonly type: 'sync'; readonly token: number; readonly request: SyncRequest }
  | { readonly type: 'heartbeat'; readonly token: number; readonly request: HeartbeatRequest }
  | { readonly type: 'leave'; readonly token: number; readonly members: readonly LeavingMember[] }

export type GroupEvent =
  | GroupRequest
  | { readonly type: 'timeout'; readonly timer: GroupTimer }
  /** A write has ended. With any error but NONE, it may or may not be committed. */
  | { readonly type: 'written'; readonly write: GroupWrite; readonly error: ErrorCode }
  /** The group was loaded and is now served. */
  | { readonly type: 'started' }
  /** This broker no longer coordinates the group. */
  | { readonly type: 'stopped' }

export type GroupEffect =
  | { readonly type: 'answer'; readonly token: number; readonly answer: Answer }
  | { readonly type: 'write'; readonly write: GroupWrite; readonly metadata: GroupMetadata }
  | { readonly type: 'set-timer'; readonly timer: GroupTimer; readonly delayMs: number }
  | { readonly type: 'report'; readonly change: GroupChange }
  | { readonly type: 'cancel-timer'; readonly timer: GroupTimer }
