/**
 * The Raft state of one node: its durable election state and its current role.
 *
 * The state is immutable; a step returns the next one. The role transitions are (KIP-595, KIP-996):
 *
 *     unattached ─▶ prospective ─▶ candidate ─▶ leader ─▶ resigned
 *          ▲  ▲          │             │                     │
 *          │  └──────────┴─────────────┘ ◀───────────────────┘
 *          └──▶ follower ─▶ prospective
 *
 * Any role becomes unattached or follower when the node sees a higher epoch. Observers are only ever unattached or
 * follower, except for a leader that has just been removed from the voters.
 * The log, the disk and the network are reached through the effects in `raft-events.ts`.
 */

import type { Uuid } from '../../../protocol/uuid.ts'

/** A replica of the metadata log: a node id and a directory id. The zero directory id means "unknown". */
export interface ReplicaKey {
  readonly id: number
  readonly directoryId: Uuid
}

/** The contents of `quorum-state`. An epoch has at most one vote per voter, and at most one leader. Raft §5.2. */
export interface ElectionState {
  readonly epoch: number
  /** −1 if unknown. */
  readonly leaderId: number
  readonly votedFor: ReplicaKey | undefined
}

/** A voter waits for a vote request or its election timeout. An observer searches for the leader. */
export interface Unattached {
  readonly kind: 'unattached'
  readonly deadlineUs: number
}

/** Collecting pre-votes without a new epoch (`prospective`), or votes in a new epoch (`candidate`). */
export interface Electing {
  readonly kind: 'prospective' | 'candidate'
  readonly deadlineUs: number
  readonly granted: readonly number[]
  readonly refused: readonly number[]
}

export interface Follower {
  readonly kind: 'follower'
  /** The time at which the leader is considered lost. */
  readonly deadlineUs: number
  /** Whether a fetch is in flight or its records are being flushed. */
  readonly isFetching: boolean
  /** Whether this leader has responded to a fetch. If so, it is alive and pre-votes are rejected. */
  readonly hasFetched: boolean
  readonly leaderHighWatermark: number
}

export interface Leader {
  readonly kind: 'leader'
  /** The time by which a majority of voters must have fetched, or the leader resigns (check-quorum). */
  readonly deadlineUs: number
  /** The offset of this epoch's first record. The high watermark does not advance until that record is committed. */
  readonly epochStart: number
  /** The progress of each voter and observer that has fetched in this epoch, by `progressKey`. */
  readonly replicas: ReadonlyMap<number | string, ReplicaProgress>
  /** Voters that have fetched since the check began. */
  readonly heard: readonly number[]
}

/** The most observers whose progress a leader tracks. Only DescribeQuorum needs it. */
export const OBSERVERS_MAX = 1000

/** A replica's progress: it has flushed everything below `endOffset`. Times are on the leader's clock. */
export interface ReplicaProgress {
  readonly directoryId: Uuid
  readonly endOffset: number
  readonly lastFetchUs: number
  readonly lastCaughtUpUs: number
}

/** A former leader of this epoch. It waits for a new leader or for its election timeout. */
export interface Resigned {
  readonly kind: 'resigned'
  readonly deadlineUs: number
}

export type Role = Unattached | Electing | Follower | Leader | Resigned

export interface RaftState {
  readonly election: ElectionState
  readonly role: Role
  /** Counts role changes since startup. A response from an earlier turn is ignored, except for its epoch. */
  readonly turn: number
  /** All records below it are committed. Never decreases. */
  readonly highWatermark: number
}
