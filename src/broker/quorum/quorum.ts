/**
 * The replicated metadata log, as the controller and the image see it.
 *
 * The leader appends records, which are committed later, in order. No response may depend on an uncommitted record.
 * Every committed record is delivered once per incarnation, from the start of the log. A node is notified of its
 * leadership only after all records of earlier epochs are committed and delivered. When it loses leadership, its
 * uncommitted records may or may not be committed later.
 */

import type { MetadataRecord, MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { DiskError } from '../../world/disk.ts'
import type { ReplicaKey } from './raft/raft-state.ts'
import type { SnapshotId } from './snapshots/snapshot-id.ts'
import type { Voter, VoterSet } from './voters/voter-set.ts'

export interface Quorum {
  /** The current leader, as far as this node knows. */
  readonly leader: QuorumLeader
  /** Records below this offset are committed and delivered. */
  readonly highWatermark: number
  /**
   * Appends records atomically as one batch, at `[baseOffset, endOffset)`. `epoch` is the one that was passed to
   * `elected`; nothing is appended in any other. If the disk is full, nothing is appended and the error is returned.
   */
  append(records: readonly MetadataRecordInput[], epoch: number): AppendResult
  /** The voters that are in effect, which may not be committed yet. */
  readonly voterSet: VoterSet
  /** Whether the last change of the voters is complete, so that the next may begin. */
  readonly mayChangeVoters: boolean
  /** The replicas that have recently had this leader's whole log, itself included. */
  readonly caughtUpReplicas: readonly ReplicaKey[]
  /** Like `append`, for a voter set that differs from the last by at most one voter. */
  appendVoters(voters: readonly Voter[], epoch: number): AppendResult
  /** Gives up the leadership of `epoch`, if the caller can no longer act as leader. */
  resign(epoch: number): void
  /** Adds a listener; call it before `start`. Listeners are called in the order in which they were added. */
  listen(listener: QuorumListener): void
}

/** `leaderId` is −1 while no leader of the epoch is known. Epochs never decrease. */
export interface QuorumLeader {
  readonly leaderId: number
  readonly epoch: number
}

export interface QuorumListener {
  /** Records were committed, in order. */
  committed?(committed: CommittedBatch): void
  /** A snapshot is being loaded and will replace everything delivered so far. Never called on a leader. */
  snapshotBegun?(id: SnapshotId): SnapshotReceiver
  /** The committed records have grown, by a batch or by a snapshot. */
  advanced?(): void
  /** This node became leader and has received all records of earlier epochs. */
  elected?(epoch: number): void
  /** This node lost its leadership. Called only after `elected` for the same epoch. */
  resigned?(epoch: number): void
  /** The known leader or epoch changed. */
  leaderChanged?(leader: QuorumLeader): void
}

export type AppendResult =
  AppendedRecords | { readonly kind: 'failed'; readonly error: DiskError } | { readonly kind: 'not-leader' }

export interface AppendedRecords {
  readonly kind: 'appended'
  readonly baseOffset: number
  /** Exclusive. */
  readonly endOffset: number
}

/** The records of one batch; `records[i]` has offset `baseOffset + i`. Empty for a control batch. */
export interface CommittedRecords {
  readonly baseOffset: number
  /** Exclusive. */
  readonly endOffset: number
  /** The epoch of the leader that appended them. */
  readonly epoch: number
  readonly records: readonly MetadataRecord[]
}

/** A committed batch, with its timestamp and its size in the log. */
export interface CommittedBatch extends CommittedRecords {
  /** In milliseconds since the Unix epoch. */
  readonly timestamp: number
  readonly bytes: number
}

/** Receives a snapshot, one slice per event. If the snapshot turns out to be incomplete, `complete` is never called. */
export interface SnapshotReceiver {
  /** The next records. They must not take effect before `complete`. */
  records(records: readonly MetadataRecord[]): void
  /** The snapshot is complete. `timestamp` is that of the last record it covers, in milliseconds since the Unix epoch. */
  complete(timestamp: number): void
}
