/**
 * Loads a partition's log at startup, and recovers it after an unclean shutdown.
 *
 * After a clean shutdown, everything is trusted. Otherwise every segment that reaches past the recovery point is
 * recovered. The log ends at the first torn batch, or at a gap that a power loss has left. The rest is removed,
 * durably and before any append, so that a later crash cannot bring it back; its valid batches stay in `.stray`
 * files. A loaded log is durable to its end.
 *
 * What a power loss cannot explain is damage, and nothing is removed because of it: the log keeps its later batches, its start and
 * its end (`segments/survey.ts`, `lost-records.ts`).
 *
 * A gap in the offsets may come from compaction or from data loss:
 * - A power loss leaves no gap within a segment, but a flipped bit in an offset looks like one. Such a gap is accepted
 *   if the topic is compacted, or the log has a gaps marker or an entry in the cleaner's checkpoint. Among flushed batches it is
 *   rejected only if it leads past their end, or into the next batch. Kafka accepts every gap.
 * - Between segments, a power loss may have removed a segment or its end. samsa never leaves a gap there (`roll.ts`),
 *   so one is accepted only below the recovery point or the cleaner's checkpoint, or if there are no checkpoints
 *   because only the partitions were copied. It is damage if the notes say that those segments were adjacent.
 *
 * The snapshots that a crash has taken are restored first (`producers/snapshot-restoration.ts`).
 * Producer state comes from the newest valid snapshot and the batches after it (`producer-recovery.ts`). If the active
 * segment has lost its snapshot, a new one is written so that retention can delete at once. Older snapshots that are
 * not at a segment's base are removed. For leader epochs, see `epoch-recovery.ts`. Source: Kafka's `LogLoader`,
 * `ProducerStateManager`.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { syncTopicId } from '../directory/partition-metadata.ts'
import { readEpochs } from '../epoch-checkpoint.ts'
import { GAPS_MARKER, offsetFileName, syncDirectory, syncFile } from '../files.ts'
import { KeptRecords } from '../kept-records.ts'
import { allowsGaps, type Doubt } from '../log-parts.ts'
import { PartitionLog } from '../partition-log.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { listSnapshots, removeStraySnapshots, syncSnapshot, tryWriteSnapshot } from '../producers/snapshot-files.ts'
import { restoreSnapshots } from '../producers/snapshot-restoration.ts'
import type { Damage } from '../segments/damage.ts'
import { Segment } from '../segments/segment.ts'
import { UndecidedOffsets } from '../undecided-offsets.ts'
import { EpochFinder } from './epoch-finder.ts'
import { recoverEpochs } from './epoch-recovery.ts'
import { IndexRebuild } from './index-rebuild.ts'
import type { LoadOptions } from './load-options.ts'
import { LogFiles } from './log-files.ts'
import { LostRecords } from './lost-records.ts'
import { recoverProducers } from './producer-recovery.ts'
import { completeRestart } from './restart-recovery.ts'
import { recoverSegment, type SegmentRecovery, trustSegment } from './segment-loader.ts'
import { TransactionRecovery } from './transaction-recovery.ts'

/** @throws {DiskError} if a file cannot be read or synced. */
export async function loadLog(options: LoadOptions): Promise<PartitionLog> {
  const restartOffset = options.notes?.restartOffset
  if (restartOffset === undefined) return new LogLoader(options).load()
  await completeRestart(options, restartOffset)
  return new LogLoader({ ...options, startOffset: Math.max(options.startOffset, restartOffset) }).load()
}

class LogLoader {
  readonly #options: LoadOptions
  readonly #segments: Segment[] = []
  /** Segments with changes that may not be durable. */
  readonly #changed = new Set<Segment>()
  readonly #transactions: TransactionRecovery
  readonly #rebuild: IndexRebuild
  /** The producer state derived from the recovered batches. */
  #foundProducers: ProducerState
  readonly #files: LogFiles
  readonly #lost: LostRecords
  #cleanedTo: number
  #recoveredFrom = Number.MAX_SAFE_INTEGER
  #truncatedBytes = 0
  /** Whether records are missing at the end, so that later segments do not continue the log. */
  #hasEnded = false
  #lastTrusted: BatchHeader | undefined

  constructor(options: LoadOptions) {
    this.#options = options
    this.#rebuild = new IndexRebuild(options.world, options.directory)
    this.#files = new LogFiles(options)
    this.#lost = new LostRecords(options, this.#files)
    this.#transactions = new TransactionRecovery(options, this.#files, this.#rebuild)
    this.#cleanedTo = options.cleanedTo
    this.#foundProducers = new ProducerState(options.rules)
  }

  async load(): Promise<PartitionLog> {
    const { world, observer, rules, directory, config, isClean, onFailed, checkpoint } = this.#options
    if (!isClean) observer.enter('recovering-log', { partition: directory })
    const checkpointed = await readEpochs(world, directory)
    const finder = new EpochFinder(rules, checkpointed)
    const doubtedSize = await this.#loadFiles(finder, checkpointed?.[0]?.startOffset)
    const endOffset = this.#segments.at(-1)!.endOffset
    const startOffset = Math.min(Math.max(this.#options.startOffset, this.#segments[0]!.baseOffset), endOffset)
    const { producers, removedSnapshots, snapshotOffset, undecided } = await this.#loadProducers(startOffset, endOffset)
    const isSnapshotDue = producers.size > 0 && this.#mayForget(snapshotOffset)
    const newestSnapshot = isSnapshotDue && this.#takeSnapshot(endOffset, producers) ? endOffset : snapshotOffset
    const { epochs, doubt, isWritten, isStale } = await recoverEpochs({
      world,
      rules,
      directory,
      segments: this.#segments,
      startOffset,
      endOffset,
      checkpointed,
      finder,
      recoveredFrom: this.#recoveredFrom,
      lastTrusted: this.#lastTrusted,
      epochMax: this.#options.epochMax,
    })
    const isChanged = this.#changed.size > 0 || removedSnapshots || isSnapshotDue || isWritten
    if (!isClean || isChanged) await this.#makeDurable(newestSnapshot !== undefined)
    this.#rebuild.finish()
    this.#removeStraySnapshots(newestSnapshot)
    if (observer.watching) {
      const recovered = !isClean
      const truncatedBytes = this.#truncatedBytes
      observer.tell({ type: 'LogLoaded', partition: directory, startOffset, endOffset, recovered, truncatedBytes })
    }
    if (this.#truncatedBytes > 0) {
      observer.warn(`${directory}: truncated ${this.#truncatedBytes} bytes of incomplete data at offset ${endOffset}`, {
        cause: 'crash',
        partition: directory,
      })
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
      mayHaveGaps:
        this.#isCompacted || segments.some(({ baseOffset }, at) => at > 0 && segments[at - 1]!.endOffset < baseOffset),
      doubt: doubtedSize ?? doubt,
      undecided,
      kept: new KeptRecords(world, directory, this.#files.names),
    })
  }

  /** Loads the segments and their indexes. Returns the doubt of a log with gaps that has shrunk. */
  async #loadFiles(finder: EpochFinder, firstEpochStart: number | undefined): Promise<Doubt | undefined> {
    const files = this.#files
    this.#cleanedTo = Math.max(this.#cleanedTo, await files.list())
    if (!this.#options.isClean) files.snapshots = await restoreSnapshots(this.#options, files.bases)
    // If no segment reaches the start offset, the log restarts there, because the missing records were never durable.
    files.keepSegments(this.#lost.keptFrom(firstEpochStart))
    await this.#rebuild.discardInterrupted(files.names)
    const beginning = this.#lost.atBeginning(firstEpochStart)
    if (beginning !== undefined) this.#add(beginning.header.baseOffset).accountDamage(beginning)
    await this.#loadSegments(files.bases, finder)
    const { damage, doubt } = this.#lost.atEnd(this.#segments)
    if (damage !== undefined) this.#keepLost(damage)
    this.#finishSegments()
    return doubt
  }

  async #loadSegments(bases: readonly number[], finder: EpochFinder): Promise<void> {
    const { isClean, startOffset, notes } = this.#options
    for (const [index, base] of bases.entries()) {
      const before = this.#segments.at(-1)
      const next = bases[index + 1]
      // A segment that ends exactly at the recovery point may have been active then, with unflushed indexes. So may one that ends
      // where the gap around the recovery point begins.
      const isTrusted = isClean || (next !== undefined && next < (notes?.flushedEnd ?? this.#recoveryPoint))
      this.#hasEnded ||= before !== undefined && !this.#follows(before, base)
      if (this.#hasEnded) {
        this.#removeSegment(base)
        continue
      }
      if (isTrusted && !this.#files.isIndexed(base)) await this.#rebuild.begin()
      const segment = this.#open(base)
      this.#segments.push(segment)
      const position = await (isTrusted ? this.#trust(segment, next) : this.#recover(segment, next, finder))
      const damage = this.#lost.after(segment, position, next)
      if (damage === undefined) await this.#cut(segment, position, next)
      else this.#keepLost(damage, next)
    }
    const last = this.#segments.at(-1)
    if (last === undefined || last.endOffset < startOffset) this.#beginAt(startOffset)
  }

  async #cut(segment: Segment, position: number, next = Infinity): Promise<void> {
    if (position === segment.bytes) return
    if (this.#savesRemoved) await this.#files.setEndAside(segment, position)
    this.#truncatedBytes += segment.bytes - position
    this.#hasEnded ||= segment.endOffset < next
    segment.cut(position)
    this.#changed.add(segment)
  }

  /** The segment that was loaded last lacks its end. Later records go to a new one, so that the next load finds the same. */
  #keepLost(damage: Damage, next?: number): void {
    const segment = this.#segments.at(-1)!
    segment.accountDamage(damage)
    this.#foundProducers.remember(damage.header)
    if (next === undefined) this.#add(segment.endOffset)
  }

  #finishSegments(): void {
    // Add the final time index entry, as a roll does, to every segment but the last. A trusted one lacks it if its indexes
    // were deleted, or if the disk was full.
    for (const segment of this.#segments.slice(0, -1)) {
      const { bytes } = segment.times
      segment.finish()
      if (segment.times.bytes !== bytes) this.#changed.add(segment)
    }
  }

  /** Damage may look like a torn write, and then the batches after it may be the last copies. The quorum needs no such copies. */
  get #savesRemoved(): boolean {
    return this.#options.directory !== METADATA_PARTITION
  }

  get #recoveryPoint(): number {
    return this.#options.recoveryPoint ?? 0
  }

  /** Whether the topic is compacted, or was. */
  get #isCompacted(): boolean {
    const { config, notes } = this.#options
    return allowsGaps(config, this.#cleanedTo) || notes?.mayHaveGaps === true || this.#files.names.has(GAPS_MARKER)
  }

  /** Whether the segment at `base` continues the log without lost records in between. */
  #follows(before: Segment, base: number): boolean {
    const { isClean, recoveryPoint } = this.#options
    if (before.endOffset >= base) return before.endOffset === base
    if (isClean || base <= Math.max(this.#recoveryPoint, this.#cleanedTo)) return true
    return recoveryPoint === undefined && this.#isCompacted
  }

  /** Replaces all segments, which end below the start offset, with an empty one at that offset. */
  #beginAt(startOffset: number): void {
    for (const segment of this.#segments.splice(0)) {
      segment.remove(this.#options.world.disk)
      this.#changed.delete(segment)
    }
    this.#foundProducers = new ProducerState(this.#options.rules)
    this.#add(startOffset)
  }

  /** Adds a new, empty segment. */
  #add(base: number): Segment {
    const segment = this.#open(base)
    this.#segments.push(segment)
    this.#changed.add(segment)
    return segment
  }

  /** `next` is the base offset of the next segment, if there is one. Returns the position after the last batch. */
  async #trust(segment: Segment, next: number | undefined): Promise<number> {
    const { world, rules, observer, directory, recoveryPoint = -1, notes } = this.#options
    // The last segment is trusted only after a clean shutdown, which checkpoints the log end as the recovery point.
    const knownEnd = next ?? (this.#isCompacted && notes === undefined ? -1 : recoveryPoint)
    const hasIndexes = this.#files.isIndexed(segment.baseOffset)
    const wasDamaged = notes?.damaged.has(segment.baseOffset) === true
    const { position, last, isReindexed, isRebuilt } = await trustSegment({
      world,
      rules,
      segment,
      isTailEnough: hasIndexes && !wasDamaged,
      nextBase: next,
      mayFollowGap: ({ lastOffset }, gapFrom) => lastOffset < knownEnd || knownEnd <= gapFrom,
      beforeChange: () => this.#rebuild.begin(),
    })
    this.#lastTrusted = last ?? this.#lastTrusted
    if (next !== undefined && !segment.isFinished) await this.#rebuild.begin()
    if (isReindexed) this.#changed.add(segment)
    const isWrong = await this.#transactions.trust(segment, this.#lost.trueEndOf(segment, position, next))
    // Damage and a truncation have lines of their own.
    const isIntact = position === segment.bytes && segment.damage.length === 0 && !wasDamaged
    if (isIntact && (isRebuilt || !hasIndexes || isWrong)) {
      const message = `${directory}: rebuilding a missing or invalid index of segment ${segment.baseOffset}`
      observer.warn(message, { cause: 'crash', partition: directory })
    }
    return position
  }

  /** Returns the position after the last batch. */
  async #recover(segment: Segment, nextBase: number | undefined, finder: EpochFinder): Promise<number> {
    const { world, rules } = this.#options
    const { flushedEnd } = this.#lost
    this.#changed.add(segment)
    this.#recoveredFrom = Math.min(this.#recoveredFrom, segment.baseOffset)
    let hasAborts = false
    const gapFrom = this.#segments.at(-2)?.endOffset ?? segment.baseOffset
    const onBatch: SegmentRecovery['onBatch'] = (header, marker, bytes, at = 0) => {
      if (bytes !== undefined) this.#options.onBatch?.(bytes, at)
      this.#foundProducers.remember(header, marker)
      hasAborts ||= marker?.isAborted === true
      finder.add(header, gapFrom)
    }
    // Kafka may have truncated its log inside a gap, and flushed it there.
    const mayFollowGap = ({ baseOffset, lastOffset }: BatchHeader): boolean =>
      this.#isCompacted || (this.#options.notes === undefined ? baseOffset : lastOffset + 1) <= this.#recoveryPoint
    const position = await recoverSegment({ world, rules, segment, flushedEnd, nextBase, onBatch, mayFollowGap })
    await this.#transactions.recover(segment, this.#lost.trueEndOf(segment, position, nextBase), hasAborts)
    return position
  }

  /** Completes the transaction indexes, and finds the producer state at the log end. */
  async #loadProducers(startOffset: number, endOffset: number) {
    const { world, rules, directory, isClean } = this.#options
    const indexed = await this.#transactions.finish(this.#segments)
    for (const segment of indexed.changed) this.#changed.add(segment)
    const isWalked = this.#recoveredFrom <= this.#segments[0]!.baseOffset
    const recovered = await recoverProducers({
      world,
      rules,
      directory,
      segments: this.#segments,
      endOffset,
      snapshots: this.#files.snapshots,
      walked: isWalked ? this.#foundProducers : undefined,
      areSnapshotsWhole: isClean,
    })
    const undecided = new UndecidedOffsets(world, directory, this.#files.names)
    undecided.add([...indexed.undecided, ...recovered.producers.undecided])
    await undecided.settle(startOffset, endOffset)
    return { undecided, ...recovered }
  }

  #open(base: number): Segment {
    const { world, directory, config } = this.#options
    const segment = new Segment(world, directory, base, config)
    if (this.#files.names.has(offsetFileName(base, 'txnindex'))) segment.transactions.open()
    return segment
  }

  /** Takes a segment out of the log, because records before it are missing. */
  #removeSegment(base: number): void {
    const segment = this.#open(base)
    this.#truncatedBytes += segment.bytes
    const { disk } = this.#options.world
    if (!this.#savesRemoved || segment.bytes === 0) return segment.remove(disk)
    segment.close()
    this.#files.setAside(base)
    for (const { path } of segment.indexFiles) disk.remove(path)
  }

  /**
   * Whether retention could delete batches that no snapshot covers, because the active segment's snapshot is lost.
   * Otherwise no snapshot is taken, because it would slow down the start.
   */
  #mayForget(snapshotOffset = -1): boolean {
    return this.#segments.length > 1 && snapshotOffset < this.#segments.at(-1)!.baseOffset
  }

  /**
   * Takes a snapshot, since retention may delete producers' batches before the next roll. Returns false if the disk is
   * full.
   */
  #takeSnapshot(endOffset: number, producers: ProducerState): boolean {
    const { directory, observer } = this.#options
    const written = tryWriteSnapshot(this.#options, endOffset, producers.entries())
    written?.close()
    if (written === undefined)
      observer.warn(`${directory}: no producer snapshot at ${endOffset}, because the disk is full`, { cause: 'disk' })
    return written !== undefined
  }

  /** Each shutdown leaves a snapshot that is not at a segment's base offset. */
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
      // The active segment's indexes are not trusted until a roll or a clean shutdown syncs them.
      if (segment !== active) for (const file of segment.indexFiles) await syncFile(world, file)
    }
    // After a kill, the file may exist only in the page cache.
    await syncTopicId(world, directory)
    // The same applies to producer snapshots, except those below the recovery point, which were flushed with their
    // segments.
    const unsyncedFrom = Math.min(this.#recoveryPoint, this.#segments.at(-1)!.endOffset)
    for (const offset of hasSnapshots ? listSnapshots(world.disk, directory) : []) {
      if (offset >= unsyncedFrom) await syncSnapshot(world, directory, offset)
    }
    await syncDirectory(world, directory)
  }
}
