/**
 * Loads the log of a partition at the start of a life, and recovers it where the life before did not end cleanly.
 *
 * After a clean stop everything is trusted. Otherwise every segment that reaches past the recovery point (below which
 * everything was flushed) is recovered; at the first batch that is not whole, or behind a gap that is a loss, the log ends:
 * the rest is cut off and removed, and that is made durable before anything is appended, lest a later crash bring it back.
 * What a loaded log holds is durable to its end.
 *
 * A gap between two offsets may be what compaction left, or a loss:
 *
 * - Within a segment a power loss leaves none, but a wrong bit in an offset looks like one: gaps are true where the topic is
 *   compacted, or was.
 * - Between segments a power loss may have taken one, or the end of one. This program never leaves a gap there (`roll.ts`), so
 *   one is true only below the recovery point, where an earlier life had it, or below what a cleaner put on record; or where
 *   nothing at all is on record, for somebody copied the partitions without their checkpoints.
 *
 * Producer state: the newest whole snapshot, then the batches behind it (`producer-recovery.ts`); a new snapshot where the
 * active segment has lost its own, so that retention may delete from the first moment on. Older ones that no segment
 * begins at go. Leader epochs: `epoch-recovery.ts`. Source: Kafka's `LogLoader`, `ProducerStateManager`.
 */

import type { EndTxnMarker } from '../../protocol/control-records.ts'
import type { BatchHeader } from '../../protocol/record-batch.ts'
import { isCompacted } from '../config/topic-settings.ts'
import { readEpochs } from './epoch-checkpoint.ts'
import { type FoundEpoch, recoverEpochs } from './epoch-recovery.ts'
import { isLeftover, joinPath, offsetFileName, parseOffsetFileName, syncDirectory, syncFile } from './files.ts'
import type { LogParts } from './log-parts.ts'
import { PartitionLog } from './partition-log.ts'
import { syncTopicId } from './partition-metadata.ts'
import { recoverProducers } from './producer-recovery.ts'
import { ProducerState } from './producer-state.ts'
import { Segment } from './segment.ts'
import { recoverSegment, trustSegment } from './segment-loader.ts'
import { listSnapshots, removeStraySnapshots, syncSnapshot, tryWriteSnapshot } from './snapshot-files.ts'
import { finishSwap, isSwapped } from './swap-recovery.ts'
import { indexAborted } from './transaction-recovery.ts'

export interface LoadOptions
  extends Pick<LogParts, 'world' | 'observer' | 'rules' | 'directory' | 'config' | 'onFailed' | 'checkpoint'> {
  /** Records below were flushed, as far as checkpoints know; undefined where they know nothing of any log. */
  readonly recoveryPoint: number | undefined
  /** The start offset by the last checkpoint; 0 where there is none. */
  readonly startOffset: number
  /** Up to where a cleaner has compacted the log, by its checkpoint; 0 where it never did. */
  readonly cleanedTo: number
  /** Whether the life before ended cleanly. */
  readonly isClean: boolean
}

/** @throws {DiskError} where a file cannot be read or synced. */
export async function loadLog(options: LoadOptions): Promise<PartitionLog> {
  return new LogLoader(options).load()
}

class LogLoader {
  readonly #options: LoadOptions
  readonly #segments: Segment[] = []
  /** Segments of which something may not be durable. */
  readonly #changed = new Set<Segment>()
  readonly #foundEpochs: FoundEpoch[] = []
  /** Segments whose aborted transactions have to be indexed anew. */
  readonly #unindexed = new Set<Segment>()
  /** Of the batches that were recovered. */
  #foundProducers: ProducerState
  /** Offsets of the producer snapshots that lie in the directory, ascending, as it was found. */
  #snapshots: readonly number[] = []
  /** Names of the files that segments may be opened with. */
  #files = new Set<string>()
  #cleanedTo: number
  #recoveredFrom = Number.MAX_SAFE_INTEGER
  #truncatedBytes = 0

  constructor(options: LoadOptions) {
    this.#options = options
    this.#cleanedTo = options.cleanedTo
    this.#foundProducers = new ProducerState(options.rules)
  }

  async load(): Promise<PartitionLog> {
    const { world, observer, rules, directory, config, isClean, onFailed, checkpoint } = this.#options
    const checkpointed = await readEpochs(world, directory)
    await this.#loadSegments(await this.#segmentBases(checkpointed?.[0]?.startOffset))
    const endOffset = this.#segments.at(-1)!.endOffset
    const startOffset = Math.min(Math.max(this.#options.startOffset, this.#segments[0]!.baseOffset), endOffset)
    await this.#indexTransactions()
    const isWalked = this.#recoveredFrom <= this.#segments[0]!.baseOffset
    const { producers, removedSnapshots, snapshotOffset } = await recoverProducers({
      world,
      rules,
      directory,
      segments: this.#segments,
      endOffset,
      snapshots: this.#snapshots,
      walked: isWalked ? this.#foundProducers : undefined,
      areSnapshotsWhole: isClean,
    })
    const isSnapshotDue = producers.size > 0 && this.#mayForget(snapshotOffset)
    const newestSnapshot = isSnapshotDue && this.#takeSnapshot(endOffset, producers) ? endOffset : snapshotOffset
    const { epochs, isWritten, isStale } = await recoverEpochs({
      world,
      rules,
      directory,
      segments: this.#segments,
      startOffset,
      endOffset,
      checkpointed,
      found: this.#foundEpochs,
      recoveredFrom: this.#recoveredFrom,
    })
    const isChanged = this.#changed.size > 0 || removedSnapshots || isSnapshotDue || isWritten
    if (!isClean || isChanged) await this.#makeDurable(newestSnapshot !== undefined)
    this.#removeStraySnapshots(newestSnapshot)
    if (observer.watching) {
      const [recovered, truncatedBytes] = [!isClean, this.#truncatedBytes]
      observer.tell({ type: 'LogLoaded', partition: directory, startOffset, endOffset, recovered, truncatedBytes })
    }
    if (this.#truncatedBytes > 0) {
      observer.warn(`${directory}: cut off ${this.#truncatedBytes} bytes behind offset ${endOffset}, not written whole`)
    }
    const segments = this.#segments
    const cleanedTo = Math.min(this.#options.cleanedTo, endOffset)
    return new PartitionLog({
      world,
      observer,
      rules,
      directory,
      config,
      segments,
      startOffset,
      producers,
      epochs,
      onFailed,
      checkpoint,
      cleanedTo,
      isDurable: true,
      areEpochsStale: isStale,
    })
  }

  /** Base offsets of the segments there are, ascending, after leftovers and what is no part of the log are removed. */
  async #segmentBases(firstEpochStart = 0): Promise<number[]> {
    const { world, directory, startOffset } = this.#options
    const bases = new Set<number>()
    let entries = world.disk.list(directory)
    if (entries.some(({ name }) => isSwapped(name))) {
      const names = entries.map(({ name }) => name)
      this.#cleanedTo = Math.max(this.#cleanedTo, await finishSwap(world, directory, names))
      entries = world.disk.list(directory)
    }
    const snapshots: number[] = []
    for (const { name } of entries) {
      const parsed = parseOffsetFileName(name)
      if (parsed?.kind === 'snapshot') snapshots.push(parsed.offset)
      if (parsed?.kind === 'log') bases.add(parsed.offset)
      else if (isLeftover(name)) world.disk.remove(joinPath(directory, name))
    }
    this.#snapshots = snapshots
    this.#files = new Set(entries.map(({ name }) => name))
    const sorted = [...bases].sort((a, b) => a - b)
    // Without a segment that reaches the start, the log begins anew there: what was between was never durable.
    const isOrphaned = this.#hasLostItsBeginning(sorted[0] ?? 0, firstEpochStart)
    const kept = isOrphaned
      ? []
      : sorted.filter((base, index) => base >= startOffset || (sorted[index + 1] ?? Infinity) > startOffset)
    for (const { name } of entries) {
      const parsed = parseOffsetFileName(name)
      if (parsed === undefined || parsed.kind === 'snapshot' || kept.includes(parsed.offset)) continue
      this.#files.delete(name)
      if (isOrphaned && parsed.kind === 'log') this.#setAside(name)
      else world.disk.remove(joinPath(directory, name))
    }
    return kept
  }

  /** Nothing tells what a power loss left over from what somebody copied here without its checkpoints. */
  #setAside(name: string): void {
    const { world, observer, directory } = this.#options
    const path = joinPath(directory, name)
    world.disk.rename(path, `${path}.stray`)
    observer.warn(
      `${path} is no part of the log, for nothing says what became of the records before it; renamed to ${name}.stray`,
    )
  }

  /**
   * Whether segments before the first one there is were lost with the power, before they were ever durable: what was
   * appended behind them may have come through, but is no prefix of the log. A log whose beginning was deleted has its
   * start on record before that; one that another broker kept, at least a flush or a leader epoch that begins there.
   */
  #hasLostItsBeginning(firstBase: number, firstEpochStart: number): boolean {
    const { isClean, startOffset } = this.#options
    return !isClean && firstBase > Math.max(startOffset, this.#recoveryPoint, firstEpochStart)
  }

  async #loadSegments(bases: readonly number[]): Promise<void> {
    const { isClean, startOffset } = this.#options
    for (const [index, base] of bases.entries()) {
      const before = this.#segments.at(-1)
      const next = bases[index + 1]
      // A segment that ends just at the recovery point may have been the active one then, its indexes not flushed.
      const isTrusted = isClean || (next !== undefined && next < this.#recoveryPoint)
      if (this.#truncatedBytes > 0 || (before !== undefined && !this.#follows(before, base))) {
        this.#removeSegment(base)
        continue
      }
      const segment = this.#open(base)
      this.#segments.push(segment)
      if (isTrusted) await this.#trust(segment, next)
      else await this.#recover(segment)
    }
    const last = this.#segments.at(-1)
    if (last === undefined || last.endOffset < startOffset) this.#beginAt(startOffset)
    // What a roll puts on record, and recovery of a segment that is not the last has to.
    for (const segment of this.#segments.slice(0, -1)) if (this.#changed.has(segment)) segment.finish()
  }

  get #recoveryPoint(): number {
    return this.#options.recoveryPoint ?? 0
  }

  /** Whether the topic is compacted, or was. */
  get #isCompacted(): boolean {
    return isCompacted(this.#options.config) || this.#cleanedTo > 0
  }

  /** Whether the log goes on with the segment at `base`, and nothing between was lost. */
  #follows(before: Segment, base: number): boolean {
    const { isClean, recoveryPoint } = this.#options
    if (before.endOffset >= base) return before.endOffset === base
    if (isClean || base <= Math.max(this.#recoveryPoint, this.#cleanedTo)) return true
    return recoveryPoint === undefined && this.#isCompacted
  }

  /** What is left ends below the start: nothing of it may be shown again. */
  #beginAt(startOffset: number): void {
    for (const segment of this.#segments.splice(0)) {
      segment.remove(this.#options.world.disk)
      this.#changed.delete(segment)
    }
    this.#foundProducers = new ProducerState(this.#options.rules)
    const segment = this.#open(startOffset)
    this.#segments.push(segment)
    this.#changed.add(segment)
  }

  /** `next`: where the segment behind it begins; undefined for the last one. */
  async #trust(segment: Segment, next: number | undefined): Promise<void> {
    const { world, rules } = this.#options
    const { surplus, isReindexed } = await trustSegment({ world, rules, segment, onBatch: () => undefined })
    this.#truncatedBytes += surplus
    if (surplus > 0 || isReindexed) this.#changed.add(segment)
    // Without aborted transactions there is no index of them; but who removes one index to have it made anew removes all.
    const isIndexed = this.#files.has(offsetFileName(segment.baseOffset, 'index'))
    const isSensible = await segment.transactions.load(world, segment.baseOffset, next ?? segment.endOffset)
    if (!isIndexed || !isSensible) this.#unindexed.add(segment)
  }

  async #recover(segment: Segment): Promise<void> {
    const { world, rules } = this.#options
    this.#changed.add(segment)
    this.#recoveredFrom = Math.min(this.#recoveredFrom, segment.baseOffset)
    segment.transactions.clear()
    let gapFrom = this.#segments.at(-2)?.endOffset ?? segment.baseOffset
    const onBatch = (header: BatchHeader, marker: EndTxnMarker | undefined): void => {
      this.#foundProducers.remember(header, marker)
      if (marker?.isAborted === true) this.#unindexed.add(segment)
      if (rules.isEpoch(header.leaderEpoch) && (this.#foundEpochs.at(-1)?.epoch ?? -1) < header.leaderEpoch) {
        this.#foundEpochs.push({ epoch: header.leaderEpoch, startOffset: header.baseOffset, gapFrom })
      }
      gapFrom = header.lastOffset + 1
    }
    const isGapTrue = (offset: number): boolean => this.#isCompacted || offset <= this.#recoveryPoint
    this.#truncatedBytes += await recoverSegment({ world, rules, segment, onBatch, isGapTrue })
  }

  async #indexTransactions(): Promise<void> {
    const { world, rules, directory } = this.#options
    // The log may have been cut since, or begun anew.
    const unindexed = this.#segments.filter((segment) => this.#unindexed.has(segment))
    if (unindexed.length === 0) return
    await indexAborted({ world, rules, directory, segments: this.#segments, snapshots: this.#snapshots, unindexed })
    for (const segment of unindexed) this.#changed.add(segment)
  }

  #open(base: number): Segment {
    const { world, directory, config } = this.#options
    const segment = new Segment(world, directory, base, config.indexIntervalBytes)
    if (this.#files.has(offsetFileName(base, 'txnindex'))) segment.transactions.open()
    return segment
  }

  /** Removes a segment that is no part of the log any more; of a compacted one nobody can be sure, so it is put aside. */
  #removeSegment(base: number): void {
    const segment = this.#open(base)
    this.#truncatedBytes += segment.bytes
    const { disk } = this.#options.world
    if (!this.#isCompacted || segment.bytes === 0) return segment.remove(disk)
    segment.close()
    this.#setAside(offsetFileName(base, 'log'))
    for (const { path } of segment.indexFiles) disk.remove(path)
  }

  /**
   * Whether retention might delete batches that no snapshot remembers: of segments before the active one, whose own was lost.
   * Otherwise no snapshot is taken, because it would slow down the start.
   */
  #mayForget(snapshotOffset = -1): boolean {
    return this.#segments.length > 1 && snapshotOffset < this.#segments.at(-1)!.baseOffset
  }

  /** Remembers producers whose batches retention may delete before the next roll does; false where the disk is full. */
  #takeSnapshot(endOffset: number, producers: ProducerState): boolean {
    const { directory, observer } = this.#options
    const written = tryWriteSnapshot(this.#options, endOffset, producers.entries())
    written?.close()
    if (written === undefined) observer.warn(`${directory}: no producer snapshot at ${endOffset}, for the disk is full`)
    return written !== undefined
  }

  /** Each stop leaves one more, which no segment begins at. */
  #removeStraySnapshots(newest: number | undefined): void {
    if (newest === undefined) return
    const { world, directory } = this.#options
    const bases = new Set(this.#segments.map(({ baseOffset }) => baseOffset))
    removeStraySnapshots(world.disk, directory, bases, newest)
  }

  async #makeDurable(hasSnapshots: boolean): Promise<void> {
    const { world, directory } = this.#options
    const active = this.#segments.at(-1)!
    for (const segment of this.#changed) {
      await syncFile(world, segment.file)
      // Nobody trusts the indexes of the active segment before a roll or a clean stop has made them durable.
      if (segment !== active) for (const file of segment.indexFiles) await syncFile(world, file)
    }
    // A life that was killed may have left the file in the page cache only.
    await syncTopicId(world, directory)
    // So may it have left producer snapshots; those below the recovery point were flushed with what lies there.
    const unsyncedFrom = Math.min(this.#recoveryPoint, this.#segments.at(-1)!.endOffset)
    for (const offset of hasSnapshots ? listSnapshots(world.disk, directory) : []) {
      if (offset >= unsyncedFrom) await syncSnapshot(world, directory, offset)
    }
    await syncDirectory(world, directory)
  }
}
