/**
 * What coordinators and queues use of a `Partition`, without a disk or followers. A property decides when its writes commit, fail or are
 * truncated. It traces what a real replica does, so the simulator's model can follow it.
 */

import type { AppendResult } from '../../broker/log/log-appender.ts'
import type { TransactionMarker } from '../../broker/log/producers/transaction-marker.ts'
import type { VerificationGuard } from '../../broker/log/producers/verifications.ts'
import type { ReplicaRole } from '../../broker/observe/events.ts'
import type { Assignment } from '../../broker/replication/leader-role.ts'
import type { Reader } from '../../broker/replication/partition.ts'
import { crc32c } from '../../compression/crc32c.ts'
import { ACKS } from '../../protocol/constants.ts'
import { encodeEndTxnMarker } from '../../protocol/control-records.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { readBatchHeader } from '../../protocol/record-batch.ts'
import { assignOffsets } from '../../protocol/record-batch-patch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { DiskError } from '../../world/disk.ts'
import { ensure } from '../harness/property.ts'
import { type LogHost, StandInLog } from './stand-in-log.ts'

export const NODE = 1
export const OTHER_NODE = 2

export interface PartitionHost extends LogHost {
  /** How a partition commits at first. */
  readonly commits: StandInPartition['commits']
}

interface Host extends PartitionHost {
  changed(partition: StandInPartition): void
  completeWaiting(): void
}

export class StandInPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly name: string
  readonly log: StandInLog
  readonly asLeader = this
  leaderEpoch = -1
  ledSince = -1
  highWatermark = 0
  /** The highest high watermark so far. That of a new leader may be lower. */
  committedEnd = 0
  hasEnoughInSync = true
  removalError: ErrorCode | undefined
  /** An append is committed within the call as on a single replica, after a follower's fetch, by a task of its own, or only by `commit`. */
  commits: 'at once' | 'soon' | 'by task' | 'on demand'
  /** The disk is full for `failingAppends` appends, after it has taken `appendsBeforeFailure` more. */
  failingAppends = 0
  appendsBeforeFailure = 0
  #epochStart = 0
  readonly #host: Host

  constructor(host: Host, topic: string, topicId: Uuid, index: number) {
    this.#host = host
    this.commits = host.commits
    this.topic = topic
    this.topicId = topicId
    this.index = index
    this.name = `${topic}-${index}`
    this.log = new StandInLog(host, this.name)
  }

  get isLeader(): boolean {
    return this.ledSince >= 0
  }

  get isRemoved(): boolean {
    return this.removalError !== undefined
  }

  get isHighWatermarkLagging(): boolean {
    return this.highWatermark < this.#epochStart
  }

  /** Whether the high watermark can rise. */
  get canCommit(): boolean {
    return this.isLeader && this.hasEnoughInSync && this.highWatermark < this.log.endOffset
  }

  /** Its reads fail only with errors of the disk. */
  codeOfFailedRead(): number {
    return errorCode.KAFKA_STORAGE_ERROR
  }

  readableEnd(reader: Reader): number {
    if (reader === 'replica') return this.log.endOffset
    return reader === 'committed' ? this.log.lastStableOffset(this.highWatermark) : this.highWatermark
  }

  /** No transaction of its log is undecided because of damage. */
  endOfRead(reader: Reader): number {
    return this.readableEnd(reader)
  }

  follow({ leader, leaderEpoch, partitionEpoch, isr }: Assignment): void {
    if (leader !== NODE) this.ledSince = -1
    else if (!this.isLeader) {
      this.ledSince = leaderEpoch
      this.#replicate(this.log.endOffset)
    }
    if (leaderEpoch > this.leaderEpoch) this.#become(this.isLeader ? 'leader' : 'follower', leaderEpoch)
    if (this.isLeader) this.#host.trace({ type: 'IsrAdopted', partition: this.name, partitionEpoch, isr })
    this.hasEnoughInSync = isr.length > 1
    this.#moved()
  }

  remove(): void {
    this.ledSince = -1
    this.removalError = errorCode.UNKNOWN_TOPIC_OR_PARTITION
    this.#become('none', this.leaderEpoch)
    this.#moved()
  }

  moveStart(startOffset: number): void {
    this.log.moveStart(startOffset)
    this.#moved()
    this.#host.completeWaiting()
  }

  commit(highWatermark = this.log.endOffset): void {
    if (!this.canCommit) return
    this.highWatermark = highWatermark
    this.committedEnd = Math.max(this.committedEnd, highWatermark)
    this.#host.trace({ type: 'HighWatermarkMoved', partition: this.name, highWatermark })
    this.#host.changed(this)
  }

  appendProblem(acks: number): ErrorCode | undefined {
    if (!this.isLeader) return errorCode.NOT_LEADER_OR_FOLLOWER
    return acks === ACKS.all && !this.hasEnoughInSync ? errorCode.NOT_ENOUGH_REPLICAS : undefined
  }

  append(batch: Uint8Array, guard?: VerificationGuard): AppendResult {
    const { isTransactional, producerId, producerEpoch } = readBatchHeader(batch, 0)
    const error = isTransactional ? this.log.producers.transactionProblem(producerId, producerEpoch, guard) : undefined
    return error === undefined ? this.#append(batch, 0) : { kind: 'refused', error }
  }

  appendMarker(marker: TransactionMarker): AppendResult {
    const error = this.log.producers.markerProblem(marker)
    if (error !== undefined) return { kind: 'refused', error }
    const type = marker.isCommitted ? 'COMMIT' : 'ABORT'
    const batch = encodeEndTxnMarker({ ...marker, type, timestamp: this.#host.clock.wallMs() }, crc32c)
    return this.#append(batch, marker.transactionVersion)
  }

  /** Appends without any check. An offset above the log end leaves a gap, as compaction does. */
  appendAt(baseOffset: number, batch: Uint8Array, transactionVersion = 0): void {
    if (baseOffset > this.log.endOffset) this.#replicate(baseOffset)
    assignOffsets(batch, 0, baseOffset, this.leaderEpoch)
    this.log.append(batch, transactionVersion)
    this.#replicate(this.log.endOffset)
  }

  #append(batch: Uint8Array, transactionVersion: number): AppendResult {
    ensure(this.isLeader, 'a batch is appended to a partition that the broker does not lead')
    ensure(batch.length <= this.log.config.maxMessageBytes, 'a batch is larger than its partition allows')
    if (this.#isFull() || this.#host.tasks.strike('append'))
      return { kind: 'failed', error: new DiskError('FULL', this.name, 'the disk is full') }
    const baseOffset = this.log.endOffset
    this.appendAt(baseOffset, batch, transactionVersion)
    this.#moved()
    return { kind: 'appended', baseOffset, endOffset: this.log.endOffset, timestamp: -1 }
  }

  #isFull(): boolean {
    if (this.failingAppends === 0 || this.appendsBeforeFailure-- > 0) return false
    this.failingAppends--
    this.#host.disturb('space')
    return true
  }

  #replicate(endOffset: number): void {
    const { ledSince, name, commits, highWatermark } = this
    const finish = (): void => {
      if (ledSince === this.ledSince && endOffset > this.highWatermark) this.commit(endOffset)
      this.#host.completeWaiting()
    }
    if (commits === 'by task' && endOffset > highWatermark)
      this.#host.tasks.start({ kind: 'commit', of: `of ${name} below ${endOffset}`, finish })
  }

  #become(role: ReplicaRole, leaderEpoch: number): void {
    const { name: partition, topicId, highWatermark } = this
    this.leaderEpoch = leaderEpoch
    this.#epochStart = role === 'leader' ? this.log.endOffset : 0
    if (role === 'leader') this.log.epochs.assign(leaderEpoch, this.log.endOffset)
    this.#host.trace({ type: 'ReplicaRoleChanged', partition, topicId, role, leaderEpoch, highWatermark })
    this.log.replica ??= this.#host.node.replicas.get(partition)!
  }

  #moved(): void {
    this.#host.changed(this)
    if (this.commits === 'at once') this.commit()
  }
}
