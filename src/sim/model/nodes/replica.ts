/**
 * One node's copy of a partition or of the metadata log, according to its trace events. It survives restarts, and ends when the
 * node removes the log. Batches that retention or compaction has removed stay in the list.
 */

import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import type { ReplicaRole } from '../../../broker/observe/events.ts'
import { areSameBytes } from '../../../protocol/bytes.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { type Batch, batchAt, firstBatchFrom } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import type { ProcessEnd, TraceOf } from '../../facts/facts.ts'
import { batchesOn } from '../../facts/log-files.ts'
import { hasPolicy } from '../metadata/settings.ts'
import type { PartitionLogState } from '../partitions/partition-log.ts'
import type { View } from '../view.ts'
import { type LoggedTransaction, type Producer, Producers } from './producers.ts'

export type Period = 'current' | 'recent' | 'all'

/** What a replica reads of its node. */
export interface Host {
  readonly isInCluster: boolean
  readonly lastEnd: ProcessEnd | 'none'
  readonly rot: { reaches(log: string): boolean }
  disk(): DiskView
  wasFullSince(sinceUs: number): boolean
  logConfigs(of: { readonly topicId: Uuid | undefined }, period: Period): readonly LogConfig[]
}

export class ReplicaState<Node extends Host> {
  readonly node: Node
  /** The name of its directory: `orders-0`. */
  readonly name: string
  readonly isMetadata: boolean
  readonly createdUs: number
  /** The partition that it belongs to. Undefined for the metadata log, and until the broker has reported a role. */
  log: View<PartitionLogState<View<ReplicaState<Node>>>> | undefined
  /** `none` until the current process has reported a role. */
  role: ReplicaRole = 'none'
  leaderEpoch = -1
  leaderEpochSinceUs = 0
  startOffset = 0
  endOffset = 0
  flushedEnd = 0
  /** Clients have received acknowledgements or records up to this offset. */
  exposedEnd = 0
  highWatermark = 0
  /** The base offset of the active segment, or 0 if that is unknown. */
  activeBase = 0
  /** The batches below this offset were in the log at its last load. */
  loadedEnd = 0
  /** The offset at which the log was last emptied and restarted. The broker has never seen the batches below it. */
  restartOffset = 0
  /** The log was truncated or restarted, and nothing has been appended since. */
  isTruncated = false
  truncatedUs = 0
  /** When a truncation or restart began, which is before the log is cut. Undefined if something has been appended since. */
  truncationBeganUs: number | undefined
  /** A truncation or restart has not cut the segments yet. So the log still has its former batches, and serves them. */
  awaitsCut = false
  /** Counts the changes other than appends and deletions: truncations, loads, and the beginning and end of a cleaner's swap. */
  rewrites = 0
  /** A cleaned segment is replacing others, or has ever done so. */
  isSwapping = false
  wasCleaned = false
  /** The offset that the last cleaning has reached, or 0 if the broker may have forgotten it. */
  cleanedTo = 0
  /**
   * A load or a truncation computes the producer states again. The last one may have forgotten the batches below `deletedEnd`, and
   * those below `compactedEnd` that the files lacked.
   */
  forgotten = { deletedEnd: 0, compactedEnd: 0 }
  /** The metadata took the replica from this node, which may have removed the log even if it has the replica again. */
  wasMovedAway = false
  /** The leader-epoch checkpoint on the disk was written when the log started at this offset or above. */
  checkpointedStart = 0
  /** The epochs in which this replica was the leader, or of which a crash or a restart took batches. They may have no batches. */
  readonly epochsLed = new Set<number>()
  readonly epochsLost = new Set<number>()
  /** The epochs of the batches that were truncated since the last append. A crash may leave them in the checkpoint. */
  #epochsTruncated: number[] = []
  /** When each segment was begun by a roll, by base offset. Offset 0 has the first role of a new log. */
  readonly #rolledUs = new Map<number, number>()
  readonly #batches: Batch[] = []
  readonly #producers = new Producers((producerId) => this.log?.expiredEnds.get(producerId) ?? 0)
  readonly batches: readonly Batch[] = this.#batches
  readonly producers: ReadonlyMap<number, Producer> = this.#producers
  /** The transactions that have records here, by first offset. */
  readonly transactions: readonly LoggedTransaction[] = this.#producers.transactions
  /** The batches that the last restart of the log has removed, until the next append. A crash may bring them back. */
  #discarded: readonly Batch[] = []
  /** The offset of the restart that discarded them. A crash may undo a later restart alone. */
  #discardedFor = 0
  #startAtLastFlush = 0
  #wasEmptied = false

  constructor(node: Node, name: string, createdUs: number) {
    this.node = node
    this.name = name
    this.isMetadata = name === METADATA_PARTITION
    this.createdUs = createdUs
  }

  get topicId(): Uuid | undefined {
    return this.log?.topicId
  }

  /** The configuration in the node's image. */
  get config(): LogConfig {
    return this.node.logConfigs(this, 'current')[0]!
  }

  /** The configurations that work in progress may be using. There are several shortly after a change. */
  get recentConfigs(): readonly LogConfig[] {
    return this.node.logConfigs(this, 'recent')
  }

  /** Whether it has always exposed only flushed records. */
  get flushesFirst(): boolean {
    return this.isMetadata || this.node.logConfigs(this, 'all').every(({ flushMessages }) => flushMessages === 1)
  }

  /** Whether compaction has ever been enabled here, or has run on a replica whose gaps this one may have copied. */
  get mayBeCompacted(): boolean {
    if (this.log?.wasCompacted) return true
    return !this.isMetadata && this.node.logConfigs(this, 'all').some((config) => hasPolicy(config, 'compact'))
  }

  /** Compaction may have removed records below this offset, here or at a replica whose gaps this one has copied. */
  get cleanedEnd(): number {
    return this.log?.cleanedEnd ?? (this.mayBeCompacted ? Infinity : 0)
  }

  /** The end offset that the log must still have after the node's last crash or shutdown. */
  get durableEnd(): number {
    if (this.node.lastEnd !== 'power-loss' && this.node.lastEnd !== 'failed-sync') return this.endOffset
    return this.flushesFirst ? Math.max(this.flushedEnd, this.exposedEnd) : this.flushedEnd
  }

  /** Whether the disk has been full since this segment was begun. Index entries that did not fit are never written later. */
  mayLackEntries(baseOffset: number): boolean {
    return this.node.wasFullSince(this.#rolledUs.get(baseOffset) ?? this.#rolledUs.get(0) ?? 0)
  }

  batchAt(offset: number): Batch | undefined {
    return batchAt(this.#batches, offset)
  }

  /** The batches from the one that holds the offset. */
  batchesFrom(offset: number): readonly Batch[] {
    return this.#batches.slice(firstBatchFrom(this.#batches, offset))
  }

  /** The batches whose base offsets are in `[from, to)`. */
  batchesBetween(from: number, to: number): readonly Batch[] {
    const indexOf = (offset: number): number => {
      const index = firstBatchFrom(this.#batches, offset)
      return (this.#batches[index]?.header.baseOffset ?? offset) < offset ? index + 1 : index
    }
    return this.#batches.slice(indexOf(from), indexOf(to))
  }

  /** The intact batches in its files that end at or above the offset. An unchanged one is the appended object, which may be decoded already. */
  batchesOnDisk(offset = 0): readonly Batch[] {
    return batchesOn(this.node.disk(), this.name, offset, true).map((stored) => {
      const appended = this.batchAt(stored.header.baseOffset)
      return appended !== undefined && areSameBytes(appended.bytes, stored.bytes) ? appended : stored
    })
  }

  applyAppend(batch: Batch): void {
    this.#batches.push(batch)
    if (this.#discarded.length > 0) this.#discarded = []
    this.#producers.add(batch)
    this.endOffset = Math.max(this.endOffset, batch.header.lastOffset + 1)
    if (this.isTruncated) this.#epochsTruncated = []
    this.isTruncated = false
    this.truncationBeganUs = undefined
  }

  applyRoll(baseOffset: number, nowUs: number): void {
    this.activeBase = baseOffset
    this.#rolledUs.set(baseOffset, nowUs)
  }

  applyFlush(endOffset: number): void {
    this.flushedEnd = Math.max(this.flushedEnd, endOffset)
    // The flush may have begun before the start offset moved, so only the next one must have written it.
    this.checkpointedStart = this.#startAtLastFlush
    this.#startAtLastFlush = this.startOffset
  }

  applyRole({ role, leaderEpoch, highWatermark }: TraceOf<'ReplicaRoleChanged'>, nowUs: number): void {
    if (this.leaderEpoch < 0 && this.endOffset === 0) this.#rolledUs.set(0, nowUs)
    if (leaderEpoch !== this.leaderEpoch) this.leaderEpochSinceUs = nowUs
    Object.assign(this, { role, leaderEpoch, highWatermark })
    if (role === 'leader') this.epochsLed.add(leaderEpoch)
  }

  /**
   * Whether the snapshots need not know every producer of the deleted records: the log was emptied for its leader, as in Kafka, or
   * a snapshot may have rotted, or was computed from compacted batches.
   */
  get mayLackSnapshots(): boolean {
    return this.#wasEmptied || this.wasCleaned || this.node.rot.reaches(this.name)
  }

  /** The broker lowers the cleaner's offset first, and does not restore it if the truncation or restart fails. */
  applyTruncationStart(nowUs: number): void {
    this.truncationBeganUs = nowUs
    this.cleanedTo = 0
  }

  applyTruncation(endOffset: number): void {
    this.#wasEmptied ||= endOffset > this.endOffset || (endOffset <= this.startOffset && endOffset > 0)
    if (endOffset > this.endOffset) this.startOffset = endOffset
    if (endOffset <= this.activeBase) this.activeBase = 0
    if (!this.isMetadata) this.highWatermark = Math.min(this.highWatermark, endOffset)
    this.flushedEnd = Math.min(this.flushedEnd, endOffset)
    this.isTruncated = true
    for (const { header } of this.batchesFrom(endOffset)) this.#epochsTruncated.push(header.leaderEpoch)
    this.#cut(endOffset)
  }

  applySwap(isSwapping: boolean): void {
    this.rewrites++
    this.isSwapping = isSwapping
    this.wasCleaned = true
  }

  applyRestart(offset: number): void {
    this.#wasEmptied = true
    if (!this.isMetadata) this.highWatermark = offset
    for (const { header } of this.#batches) this.epochsLost.add(header.leaderEpoch)
    const discarded = this.#batches.splice(0)
    if (discarded.length > 0) {
      this.#discarded = discarded
      this.#discardedFor = offset
    }
    this.startOffset = this.flushedEnd = this.activeBase = this.restartOffset = offset
    this.checkpointedStart = this.#startAtLastFlush = 0
    this.isTruncated = true
    this.#cut(offset)
  }

  applyLoad(startOffset: number, endOffset: number): void {
    const isUndone = startOffset < Math.min(this.restartOffset, this.#discardedFor)
    if (isUndone && this.#batches.length === 0) this.#batches.push(...this.#discarded)
    for (const { header } of this.batchesFrom(endOffset)) this.epochsLost.add(header.leaderEpoch)
    for (const epoch of this.#epochsTruncated) this.epochsLost.add(epoch)
    this.startOffset = this.checkpointedStart = this.#startAtLastFlush = startOffset
    this.flushedEnd = this.loadedEnd = endOffset
    this.activeBase = 0
    this.isSwapping = this.awaitsCut = false
    // No event reports the initial high watermark of a log without other replicas.
    this.highWatermark = this.isMetadata && this.node.isInCluster ? 0 : endOffset
    this.#cut(endOffset)
  }

  #cut(endOffset: number): void {
    this.rewrites++
    this.cleanedTo = 0
    this.#batches.length = firstBatchFrom(this.#batches, endOffset)
    const deletedEnd = this.mayLackSnapshots ? this.startOffset : 0
    this.forgotten = { deletedEnd, compactedEnd: this.wasCleaned ? endOffset : 0 }
    this.#producers.rebuild(this.#batches, deletedEnd, this.wasCleaned)
    this.endOffset = endOffset
    this.exposedEnd = Math.min(this.exposedEnd, endOffset)
    this.loadedEnd = Math.min(this.loadedEnd, endOffset)
  }
}
