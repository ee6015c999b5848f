/** The trace events of coordinators and groups. Part of `BrokerEvent`. */

import type { ErrorCode } from '../../protocol/errors.ts'

/** `partition` is a partition of an internal topic, such as `__consumer_offsets-0`. */
export type CoordinatorEvent = { readonly partition: string } & (
  | { readonly type: 'CoordinatorLoading' }
  /** The shard holds the records below `endOffset`, and serves requests from now on. */
  | { readonly type: 'CoordinatorLoaded'; readonly endOffset: number }
  | { readonly type: 'CoordinatorLoadFailed'; readonly problem: string }
  /** The shard is dropped, and its pending requests are about to fail. */
  | { readonly type: 'CoordinatorResigned' }
  /**
   * The shard wrote the records in `[baseOffset, endOffset)`, and waits until everything below `endOffset` is committed.
   * The range is empty if it only waits, or if the write failed with `error`.
   */
  | {
      readonly type: 'CoordinatorWrote'
      readonly baseOffset: number
      readonly endOffset: number
      readonly error: ErrorCode
      /** Set if the write belongs to a transaction. */
      readonly transactional?: 'records' | 'marker'
      /** The records that did not fit in a batch, at least up to the first one too many. Borrowed. */
      readonly refused?: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[]
    }
  /** A shard that shows only committed states is about to show those below the high watermark, which may have moved earlier. */
  | { readonly type: 'CoordinatorSettled'; readonly highWatermark: number }
  /** The retention check, or the deletion of a topic, deletes this number of committed offsets. */
  | { readonly type: 'OffsetsExpired'; readonly offsets: number }
  /**
   * The share coordinator decided a request for the share partition `id` (`group:topic id:partition`), and responds once that is
   * committed. The numbers are those of the state afterwards, or −1 if there is none. A deleted state has the start offset −2.
   */
  | {
      readonly type: 'ShareStateDecided'
      readonly id: string
      readonly operation: 'initialize' | 'read' | 'write' | 'delete' | 'summarize'
      readonly error: ErrorCode
      readonly stateEpoch: number
      readonly leaderEpoch: number
      readonly startOffset: number
    }
  /** The share coordinator starts to delete the records below `offset`. */
  | { readonly type: 'ShareStatePruned'; readonly offset: number }
)

/**
 * The broker knows whether the producer of a TxnOffsetCommit may write to the partition of the group, and continues with the
 * request. `request` is its body, as in `RequestStarted`.
 */
export interface OffsetsVerified {
  readonly type: 'OffsetsVerified'
  readonly group: string
  readonly error: ErrorCode
  readonly request: unknown
}

export type GroupEvent = GroupChange & { readonly group: string }

export type GroupType = 'classic' | 'consumer' | 'share'

export interface MemberIdentity {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
}

/** The timeouts of a member: for a heartbeat, for JoinGroup, for SyncGroup, and for revoking partitions. */
export type MemberTimeout = 'session' | 'join' | 'sync' | 'rebalance'

/** `first-rebalance`: a new member waited too long for its first generation. `replacement`: KIP-345. */
export type RemovalCause = MemberTimeout | 'first-rebalance' | 'leave' | 'size' | 'replacement' | 'write-failure'

/** A decision about one group. In a consumer group or share group, `generation` is the group epoch. */
export type GroupChange =
  /** A client of a classic group must join again with this id (KIP-394). */
  | { readonly type: 'MemberIdIssued'; readonly memberId: string; readonly clientId: string }
  | { readonly type: 'MemberIdDropped'; readonly memberId: string; readonly cause: RemovalCause }
  | ({ readonly type: 'MemberJoined'; readonly replacedId?: string } & MemberIdentity)
  | ({ readonly type: 'MemberRemoved'; readonly cause: RemovalCause; readonly reason: string } & MemberIdentity)
  /** A classic group ends `generation`, or a consumer group starts it. */
  | {
      readonly type: 'RebalanceBegun'
      readonly groupType: GroupType
      readonly generation: number
      readonly reason: string
    }
  /** The members of a classic group have joined, and then its assignment is committed. */
  | ({ readonly type: 'GenerationBegun' } & Generation)
  | ({ readonly type: 'GenerationCompleted' } & Generation)
  /** The current assignment of a member of a consumer group has changed. */
  | ({
      readonly type: 'MemberReconciled'
      readonly epoch: number
      readonly state: 'stable' | 'revoking' | 'waiting' | 'away'
    } & MemberIdentity)
  | { readonly type: 'GroupEmptied'; readonly groupType: GroupType; readonly generation: number }
  /** A group with members was upgraded or downgraded to this type. */
  | { readonly type: 'GroupConverted'; readonly groupType: GroupType }

interface Generation {
  readonly generation: number
  readonly protocol: string
  readonly leaderId: string
  readonly members: number
}
