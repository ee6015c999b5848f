/**
 * The inputs (events) and outputs (effects) of a Raft step, as plain values.
 *
 * Effects are executed in order. `persist` and `truncate` are asynchronous, and all later effects and events wait for
 * them, so no message depends on state that a crash could undo. The requests and responses are the payloads of Vote,
 * BeginQuorumEpoch, EndQuorumEpoch and Fetch (KIP-595).
 */

import type { ErrorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { Address } from '../../../world/network.ts'
import type { ElectionState, ReplicaKey } from './raft-state.ts'

/** The end of a log. The log with the higher epoch, or else the higher offset, is more up to date. */
export interface LogEnd {
  readonly epoch: number
  readonly endOffset: number
}

export interface VoteRequest {
  readonly kind: 'vote'
  readonly epoch: number
  readonly candidate: ReplicaKey
  /** The intended recipient; −1 and the zero directory id if unspecified. */
  readonly voter: ReplicaKey
  readonly lastEpoch: number
  readonly lastOffset: number
  readonly isPreVote: boolean
}

export interface BeginEpochRequest {
  readonly kind: 'begin-epoch'
  readonly epoch: number
  readonly leaderId: number
  readonly voter: ReplicaKey
}

export interface EndEpochRequest {
  readonly kind: 'end-epoch'
  readonly epoch: number
  readonly leaderId: number
  /** The preferred candidates, best first. */
  readonly successors: readonly number[]
}

export interface FetchRequest {
  readonly kind: 'fetch'
  readonly replica: ReplicaKey
  readonly epoch: number
  readonly offset: number
  /** The epoch of the record before `offset`, or 0 if there is none. */
  readonly lastEpoch: number
  /** The replica's high watermark, or −1 if unspecified. KIP-1166. */
  readonly highWatermark: number
}

export type PeerRequest = VoteRequest | BeginEpochRequest | EndEpochRequest | FetchRequest

/** A response. Each has an error code, and the leader and epoch that the responding node knows. */
export interface PeerAnswer {
  readonly error: ErrorCode
  readonly leaderId: number
  readonly epoch: number
  /** Set if the response says where that leader listens. */
  readonly leaderAddress?: Address | undefined
  /** Set for a vote. */
  readonly granted?: boolean
  /** Set for a successful fetch. */
  readonly fetched?: Fetched
}

export interface Fetched {
  readonly highWatermark: number
  readonly logStartOffset: number
  /** Set if the logs diverge: the leader's largest epoch that is not above the follower's, and its end offset. */
  readonly diverging?: LogEnd
  /** Set if the requested records were deleted: the follower must load this snapshot. */
  readonly snapshot?: LogEnd
  /** Absent in a step's effect, and added when the log is read. The last batch may be incomplete. */
  readonly records?: Uint8Array
}

export type RaftEvent =
  /** The deadline of the role has passed. */
  | { readonly type: 'deadline' }
  /** A request arrived. `token` identifies it for the response; `isLast` means that a fetch must not be held again. */
  | { readonly type: 'request'; readonly token: number; readonly request: PeerRequest; readonly isLast: boolean }
  /** A request completed; `answer` is undefined if it failed. */
  | {
      readonly type: 'answered'
      readonly by: number
      readonly turn: number
      readonly request: PeerRequest
      readonly answer: PeerAnswer | undefined
    }
  /** Something was appended to the log, or flushed. */
  | { readonly type: 'log-moved' }
  /** Fetched batches could not be appended. */
  | { readonly type: 'append-refused' }
  /** A truncation finished, or a snapshot replaced the log. */
  | { readonly type: 'truncated' }
  | { readonly type: 'snapshot-loaded'; readonly snapshot: LogEnd }
  /** A piece of a snapshot arrived, so the leader is alive. */
  | { readonly type: 'snapshot-goes-on'; readonly turn: number }
  /** A snapshot could not be loaded. */
  | { readonly type: 'snapshot-given-up'; readonly turn: number }
  /** A replica asked this leader for a piece of a snapshot. */
  | { readonly type: 'asked-for-snapshot'; readonly replica: ReplicaKey }
  /** This leader has appended a voter set. No other event may come between the append and this one. */
  | { readonly type: 'voters-changed' }
  /** This node must give up its leadership of the epoch. */
  | { readonly type: 'resign'; readonly epoch: number }

export type Effect =
  | { readonly type: 'persist'; readonly election: ElectionState }
  | {
      readonly type: 'send'
      readonly to: number
      readonly turn: number
      readonly delayUs: number
      readonly request: PeerRequest
    }
  | { readonly type: 'answer'; readonly token: number; readonly request: PeerRequest; readonly answer: PeerAnswer }
  /** Hold the fetch, and retry it when the log end or the high watermark advances. */
  | { readonly type: 'hold'; readonly token: number; readonly request: FetchRequest }
  | { readonly type: 'append-leader-change'; readonly epoch: number; readonly granted: readonly number[] }
  | { readonly type: 'append-fetched'; readonly records: Uint8Array; readonly epoch: number }
  | { readonly type: 'truncate'; readonly endOffset: number }
  | { readonly type: 'fetch-snapshot'; readonly snapshot: LogEnd; readonly from: number; readonly turn: number }
  | { readonly type: 'commit'; readonly highWatermark: number }
  /** The role, the epoch or the leader changed. */
  | { readonly type: 'role-changed' }
  /** The node must stop, because continuing would violate a safety guarantee. */
  | { readonly type: 'fail'; readonly message: string }

/** The node id that means "none". */
export const NOBODY = -1

/** Every node refuses this with its epoch and its leader, and changes nothing. */
export const PROBE: PeerRequest = {
  kind: 'fetch',
  replica: { id: NOBODY, directoryId: ZERO_UUID },
  epoch: 0,
  offset: 0,
  lastEpoch: 0,
  highWatermark: 0,
}
