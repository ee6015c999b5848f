/**
 * What the two sides of a partition share: the replica's role, its partition epoch and its high watermark.
 *
 * The high watermark decreases only at a truncation below it, which requires an unclean election.
 */

import type { ErrorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { TopicTraffic } from '../counters/topic-traffic.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { FollowerRole } from './follower-role.ts'
import type { LeaderRole } from './leader-role.ts'
import type { PartitionSurroundings } from './partition-surroundings.ts'

export interface ReplicaOptions extends PartitionSurroundings {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  /** The checkpointed high watermark, or 0 if there is none. */
  readonly highWatermark: number
  /** Counts the appended batches, except a leader's markers. */
  readonly traffic?: Pick<TopicTraffic, 'appended'> | undefined
  /** Completes the delayed operations. Called at the end of a step that the partition has begun itself. */
  readonly stepEnded: () => void
}

/** Receives the changes of one replica. */
export interface ReplicaListener {
  /** Delayed operations on it may be able to complete. */
  changed(): void
  /** Its leader has changed, or it can fetch again. */
  followingChanged(): void
}

export class ReplicaState {
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  readonly listener: ReplicaListener
  role: LeaderRole | FollowerRole = { kind: 'follower', leaderId: -1, epoch: -1 }
  partitionEpoch = -1
  /** The error for the operations that were waiting when the replica was removed. */
  removalError: ErrorCode | undefined = undefined
  readonly #observer: PartitionSurroundings['observer']
  #highWatermark: number

  constructor({ topicId, index, log, highWatermark, rules, observer }: ReplicaOptions, listener: ReplicaListener) {
    this.topicId = topicId
    this.index = index
    this.log = log
    this.listener = listener
    this.#observer = observer
    this.#highWatermark = Math.min(Math.max(highWatermark, log.startOffset), rules.vouchedEnd(log))
  }

  get isRemoved(): boolean {
    return this.removalError !== undefined
  }

  get isLeader(): boolean {
    return this.role.kind === 'leader' && !this.isRemoved
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  /** Ignores a lower value, which a leader change or a switch to `flush.messages=1` can cause. */
  raiseHighWatermark(highWatermark: number): void {
    if (highWatermark <= this.#highWatermark) return
    assert(highWatermark <= this.log.endOffset, 'the high watermark lies within the log')
    this.#highWatermark = highWatermark
    const observer = this.#observer
    if (observer.watching) observer.tell({ type: 'HighWatermarkMoved', partition: this.log.directory, highWatermark })
    this.listener.changed()
  }

  /** After a truncation: sets the high watermark to the nearest offset that the log has. */
  resetHighWatermark(highWatermark: number): void {
    this.#highWatermark = this.nearestInLog(highWatermark)
  }

  nearestInLog(offset: number): number {
    return Math.min(Math.max(offset, this.log.startOffset), this.log.endOffset)
  }

  traceRole(): void {
    if (!this.#observer.watching) return
    const { kind, epoch: leaderEpoch } = this.role
    const { topicId, highWatermark } = this
    const role = this.isRemoved ? 'none' : kind
    const about = { partition: this.log.directory, topicId, role, leaderEpoch, highWatermark } as const
    this.#observer.tell({ type: 'ReplicaRoleChanged', ...about })
  }
}
