/**
 * The log of one partition: appends, reads, rolls, flushes, truncation and retention.
 *
 * `startOffset` ≤ `flushedEnd` ≤ `endOffset`. Batches ascend in `[startOffset, endOffset)`, with gaps if the log was
 * compacted. An append is in the page cache when it returns, and `flushedEnd` advances when a flush completes. The
 * caller decides what may be acknowledged. Appends, rolls and removals are synchronous; reads and flushes use
 * callbacks.
 *
 * `append` raises the end offset, `moveStart` the start offset, a flush the flushed end, and the cleaner `cleanedTo`.
 * `truncate` lowers all of these except the start. This class owns the start offset and the settings; the rest of the
 * state belongs to `SegmentList`, `LogFlusher`, `LogAccess`, `LogAppender`, `LogTruncator`, `LogCompaction` and `LogDamage`.
 * Loading and recovery are in `recovery/`. Source: Kafka's `UnifiedLog`.
 */

import { batchProducerId } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { LogConfig } from '../config/topic-settings.ts'
import { asDiskError } from './files.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import { LogAccess } from './log-access.ts'
import { type AppendResult, LogAppender, type WriteResult } from './log-appender.ts'
import { LogCompaction } from './log-compaction.ts'
import { LogDamage } from './log-damage.ts'
import { type GapNote, LogFlusher } from './log-flusher.ts'
import { allowsGaps, type LogParts, persistCheckpoints } from './log-parts.ts'
import { LogTruncator } from './log-truncator.ts'
import { type AbortedDone, findAborted } from './producers/aborted-transactions.ts'
import type { ProducerState } from './producers/producer-state.ts'
import type { TransactionMarker } from './producers/transaction-marker.ts'
import type { SavedKind } from './saved-records.ts'
import { type LogRead, type LogSource, type ReadDone, readLog } from './segments/log-read.ts'
import { retainedStart, whyDeleted } from './segments/retention.ts'
import type { Segment } from './segments/segment.ts'
import { SegmentList } from './segments/segment-list.ts'
import { type BatchSearch, findBatches, type StoredBatches } from './segments/stored-batches.ts'
import { type FindDone, findByTime, findMaxTimestamp } from './segments/time-search.ts'

export class PartitionLog {
  readonly directory: string
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly damage: LogDamage
  readonly #parts: LogParts
  readonly #source: LogSource
  readonly #flusher: LogFlusher
  readonly #segments: SegmentList
  readonly #access: LogAccess
  readonly #appender: LogAppender
  readonly #compaction: LogCompaction
  readonly #truncator: LogTruncator
  #startOffset: number
  #config: LogConfig
  #wasCompacted: boolean
  #onCut: (() => void) | undefined

  constructor(parts: LogParts) {
    this.#parts = parts
    this.directory = parts.directory
    this.#config = parts.config
    this.#wasCompacted = parts.mayHaveGaps === true
    this.epochs = parts.epochs
    this.#source = { rules: parts.rules, codecs: parts.world.codecs, segments: parts.segments, epochs: parts.epochs }
    this.producers = parts.producers
    this.producers.noteActive(parts.world.clock.wallMs())
    this.#startOffset = parts.startOffset
    this.#flusher = new LogFlusher(parts)
    this.#segments = new SegmentList(parts, this.#flusher)
    this.#access = new LogAccess(parts, this.#flusher)
    this.#appender = new LogAppender(parts, this.#segments, this.#flusher, this.#access)
    this.#compaction = new LogCompaction(parts, this.#segments, this.#access)
    this.damage = new LogDamage(parts, () => this.#startOffset)
    this.#truncator = new LogTruncator(parts, {
      damage: this.damage,
      access: this.#access,
      flusher: this.#flusher,
      compaction: this.#compaction,
      startOffset: () => this.#startOffset,
      restartedAt: (offset) => {
        this.#startOffset = offset
      },
      cut: () => this.#onCut?.(),
      changed: () => this.#checkIfEnabled(),
    })
    this.#checkIfEnabled()
  }

  get config(): LogConfig {
    return this.#config
  }

  get startOffset(): number {
    return this.#startOffset
  }

  /** Differs from `startOffset` until a restart is durable, because a crash may still bring the old segments back. */
  get startToCheckpoint(): number {
    return this.#truncator.startBeforeRestart ?? this.#startOffset
  }

  get announcedRestart(): number | undefined {
    return this.#truncator.announcedRestart
  }

  /** The offset the next record gets. */
  get endOffset(): number {
    return this.#segments.active.endOffset
  }

  /** Records below this offset are durable. */
  get flushedEnd(): number {
    return this.#flusher.flushedEnd
  }

  /** The offset at which recovery would start. Everything below it is durable, including indexes. */
  get recoveryPoint(): number {
    return this.#flusher.recoveryPoint
  }

  /**
   * A load finds batches up to this offset, unless files are damaged. It is the recovery point, or the start of the gap in which a
   * truncation has left that.
   */
  get certainEnd(): number {
    return this.#flusher.certainEnd
  }

  /** Its entry in the cleaner's checkpoint. It is at least 1 if a leader's gaps were copied, so that recovery accepts them. */
  get cleanedToCheckpoint(): number {
    return Math.max(this.cleanedTo, Number(this.#flusher.hasGaps))
  }

  /** Whether it is or was compacted, here or at a leader. Otherwise any gap in its offsets means that records are lost. */
  get mayHaveGaps(): boolean {
    return this.#wasCompacted || allowsGaps(this.#config, this.cleanedToCheckpoint)
  }

  /** Below this offset, each key has at most one record. It is 0 if the log was never cleaned. */
  get cleanedTo(): number {
    return this.#compaction.cleanedTo
  }

  /** Counts the truncations and closes that have started. The cleaner aborts its work when this changes. */
  get cuts(): number {
    return this.#access.interruptions
  }

  /** Whether the log is neither being truncated nor removed. */
  get isOpen(): boolean {
    return this.#access.isOpen
  }

  /** Whether its files are closed, after a shutdown or a removal. */
  get isClosed(): boolean {
    return this.#segments.active.isClosed
  }

  get segments(): readonly Segment[] {
    return this.#segments.all
  }

  /**
   * Appends one validated batch as the leader. Checks the producer's sequence, and then assigns offsets and the leader
   * epoch in place.
   */
  append(batch: Uint8Array, leaderEpoch: number): AppendResult {
    const result = this.#appender.appendAsLeader(batch, leaderEpoch, this.#config)
    this.#checkIfEnabled(batch)
    return result
  }

  /** Appends a transaction marker as the leader, unless its producer epoch or its coordinator epoch is fenced. */
  appendMarker(marker: TransactionMarker, leaderEpoch: number): AppendResult {
    const result = this.#appender.appendMarker(marker, leaderEpoch, this.#config)
    this.#checkIfEnabled()
    return result
  }

  /** Starts a leader epoch at the log end, before the leader serves requests. It becomes durable with the next flush. */
  beginEpoch(epoch: number): void {
    assert(this.#access.isOpen, 'no epoch begins while the log is being truncated or removed')
    if (this.epochs.assign(epoch, this.endOffset)) this.#flusher.epochsChanged()
    this.#checkIfEnabled()
  }

  get gapNote(): GapNote {
    return this.#flusher.gaps
  }

  /**
   * Starts a flush after which `gapNote` is `recorded`. A follower waits for that before it copies its first gap, because after a
   * power loss, recovery could not tell an unrecorded gap from a flipped bit in the base offset.
   */
  prepareGap(): DiskError | undefined {
    return this.#appender.prepareGap()
  }

  /**
   * Appends a batch from the leader with its offsets and epoch unchanged. It starts at the log end, or later if the
   * leader's log was compacted. The leader has already checked its producer.
   */
  appendReplicated(batch: Uint8Array): WriteResult {
    const result = this.#appender.appendAsFollower(batch, this.#config)
    this.#checkIfEnabled(batch)
    return result
  }

  /**
   * Reads whole batches of one segment, starting with the first that ends at or after `read.offset`. That offset must
   * be in `[startOffset, endOffset]`.
   */
  read(read: LogRead, done: ReadDone): void {
    assert(read.offset >= this.#startOffset && read.offset <= this.endOffset, 'reads lie within the log')
    this.damage.read((attempted) => readLog(this.#source, read, attempted), done)
  }

  /**
   * Like `read`, but only locates the batches, to be read when they are sent. Undefined means that the caller should
   * use `read`.
   */
  findBatches(search: BatchSearch, done: (found: StoredBatches | undefined) => void): void {
    assert(search.offset >= this.#startOffset && search.offset <= this.endOffset, 'reads lie within the log')
    findBatches(this.#source, search, done)
  }

  /**
   * The offset below which no record belongs to a transaction that is open or whose marker is not yet replicated. It is
   * at most `highWatermark`, which must never decrease.
   */
  lastStableOffset(highWatermark: number): number {
    const unstable =
      this.#parts.rules.stableEnd?.(this.directory, highWatermark, this.producers.transactionSpans) ??
      this.producers.firstUnstableOffset(highWatermark)
    return Math.min(highWatermark, Math.max(unstable ?? highWatermark, this.#startOffset))
  }

  /**
   * Finds the aborted transactions with records in `[fromOffset, endOffset)`, in marker order. The range must be below
   * the last stable offset. `done` is called synchronously if nothing has to be read. It fails if damage hides an outcome.
   */
  abortedTransactions(fromOffset: number, endOffset: number, done: AbortedDone): void {
    const failure = this.damage.failureOfOutcomes(fromOffset, endOffset)
    if (failure !== undefined) return done(failure, [])
    findAborted({ rules: this.#parts.rules, segments: this.segments, fromOffset, endOffset }, (error, aborted) => {
      if (error?.code === 'CORRUPT') this.damage.doubt({ from: this.#startOffset, reason: error.message })
      done(error, aborted)
    })
  }

  /**
   * Returns a function that tells whether anything from `offset` on may have been cleaned, truncated or deleted since this
   * call. If so, the results of two reads in that time need not fit together.
   */
  watchRewrites(offset: number): () => boolean {
    const { isOpen, cuts } = this
    const { swaps } = this.#compaction
    return () =>
      this.#parts.rules.rereadsAfterRewrite &&
      (!isOpen || cuts !== this.cuts || swaps !== this.#compaction.swaps || offset < this.#startOffset)
  }

  /** Finds the first record with at least this timestamp, if there is one. */
  offsetForTimestamp(timestamp: number, done: FindDone): void {
    const { world } = this.#parts
    this.damage.read(
      (found) => findByTime(this.segments, { fromOffset: this.#startOffset, timestamp, world }, found),
      done,
    )
  }

  /** Finds the first record with the log's largest timestamp, if there is one. */
  offsetOfMaxTimestamp(done: FindDone): void {
    this.damage.read((found) => findMaxTimestamp(this.segments, this.#startOffset, this.#parts.world, found), done)
  }

  /**
   * Makes everything below the current end durable, and then calls `done`. Concurrent flushes are combined. If the log is
   * discarded in the meantime, `done` is called without that guarantee.
   */
  flush(done: () => void = () => undefined): void {
    this.#flusher.flushTo(this.endOffset, done)
  }

  /** Deletes the kept files whose offsets the log has again, intact and flushed. Starts a flush if that frees another one. */
  releaseKept(): void {
    const { kept, from = Infinity } = this.damage
    if (!this.isOpen || kept.firstEnd > Math.min(this.endOffset, from)) return
    if (kept.firstEnd > this.flushedEnd) return this.flush()
    try {
      kept.release(Math.min(this.flushedEnd, from))
    } catch (error) {
      // The next start finds the file again.
      this.#parts.observer.warn(asDiskError(error).message, { cause: 'disk' })
    }
  }

  /** Calls `listener` after every flush, even if `flushedEnd` has not moved. */
  onFlushed(listener: () => void): void {
    this.#flusher.onFlushed(listener)
  }

  /** Calls `listener` during a truncation or a restart, as soon as reads see it. */
  onCut(listener: () => void): void {
    this.#onCut = listener
  }

  /**
   * Truncates the log to `endOffset`, which must not be below the start offset. An offset inside a batch is lowered to
   * the batch's first offset, or to the log start. Resolves when the removal is durable; no append or other truncation
   * may start before then. At or above the log end, it only drops a leader epoch without records. With `saveAs`, the removed
   * batches stay in files of that kind.
   * @throws {DiskError} with the log unchanged if the recovery point cannot be persisted, or if damage hides the offset. A
   * later failure fails the log directory.
   */
  truncate(endOffset: number, saveAs?: SavedKind): Promise<void> {
    return this.#truncator.truncate(endOffset, saveAs)
  }

  /**
   * Removes all records and restarts the log at `offset`, because something durable outside the log replaces them.
   * Records from that offset on are truncated first. Resolves when the removal is durable. If the log has reached
   * `offset`, no crash leaves it with an earlier end. @throws {DiskError} as `truncate` does.
   */
  beginAt(offset: number, saveAs?: SavedKind): Promise<void> {
    return this.#truncator.beginAt(offset, saveAs)
  }

  /**
   * The start offset that retention wants now, at most `limit` (the high watermark). Changes nothing. Retention pauses
   * during a truncation.
   */
  retainedStart(nowMs: number, limit: number): number {
    if (!this.#access.isOpen) return this.#startOffset
    return retainedStart(this.segments, this.config, nowMs, limit)
  }

  /** Forgets the producers that have not written for `expirationMs`. Does nothing during a truncation, which may reopen a transaction. */
  expireProducers(nowMs: number, expirationMs: number): void {
    if (!this.#access.isOpen) return
    const { observer, directory } = this.#parts
    for (const producerId of this.producers.expire(nowMs, expirationMs)) {
      if (observer.watching) observer.tell({ type: 'ProducerExpired', partition: directory, producerId })
    }
  }

  /** Describes, for a log line, which segments retention deletes up to `start` and why. */
  whyDeleted(start: number): string {
    return whyDeleted(this.segments, this.config, start)
  }

  /**
   * Advances the start offset, which hides earlier records at once. `removeBelow` deletes their files only after the
   * new start is durable, because a crash could otherwise bring some of them back. If no records remain, `emptied` says
   * whether to roll the active segment now so that it can be deleted too.
   */
  moveStart(offset: number, emptied: 'roll' | 'keep' = 'roll'): void {
    assert(offset >= this.#startOffset && offset <= this.endOffset, 'the start moves up, within the log')
    if (offset === this.#startOffset) return
    if (emptied === 'roll' && offset === this.endOffset && this.#segments.active.bytes > 0) {
      this.#segments.roll(offset, this.config)
    }
    this.#startOffset = offset
    const { observer, directory, rules } = this.#parts
    if (rules.forgetsEpochsBelowStart && this.epochs.truncateFromStart(offset)) this.#flusher.epochsChanged()
    if (observer.watching) observer.tell({ type: 'LogStartMoved', partition: directory, startOffset: offset })
    observer.enter('deleting-segments', { partition: directory })
    this.#checkIfEnabled()
  }

  /** Whether some segments are entirely below the start offset and can be removed now. */
  get hasRemovable(): boolean {
    const second = this.segments[1]
    return second !== undefined && second.baseOffset <= this.#startOffset && !this.#compaction.isSwapping
  }

  /**
   * Removes the segments entirely below `offset`, oldest first, with their producer snapshots. `offset` must be a
   * persisted start offset of this log.
   */
  removeBelow(offset: number): void {
    assert(offset <= this.#startOffset, 'only what lies below the start is removed')
    if (!this.#compaction.isSwapping) this.#segments.removeBelow(offset)
    this.#checkIfEnabled()
  }

  /**
   * Runs the cleaner's work on temporary files. A truncation or close waits for it, and signals the cleaner through
   * `cuts`.
   */
  whileCleaned<T>(work: () => Promise<T>): Promise<T> {
    return this.#access.whileCleaning(work)
  }

  /**
   * Replaces adjacent segments below the recovery point with a cleaned one. Returns false if they were removed or a
   * truncation is waiting.
   * @throws {DiskError} with the log unchanged if the disk is full. Any other failure fails the log directory.
   */
  replaceSegments(old: readonly Segment[], cleaned: Segment): Promise<boolean> {
    return this.#compaction.replaceSegments(old, cleaned, () => this.#config.fileDeleteDelayMs)
  }

  /** Persists the start offset and the recovery point. @throws {DiskError} */
  checkpoint(): Promise<void> {
    return persistCheckpoints(this.#parts)
  }

  /** Notes that the log is compacted below `offset`. If a crash comes before the next checkpoint, the work is repeated. */
  cleaned(offset: number): void {
    assert(offset <= this.recoveryPoint, 'only what is durable is cleaned')
    this.#compaction.cleaned(offset)
    this.#checkIfEnabled()
  }

  /**
   * Prepares a clean shutdown, by writing what the next start needs to avoid scanning the batches. It waits for a
   * truncation or restart in progress. The caller of that resumes first, and may still append to the log or discard it.
   */
  async prepareClose(): Promise<void> {
    await Promise.allSettled([this.#truncator.latest])
    await promised<void>(this.#parts.world.promises, (done) =>
      this.#access.interruptCleaner(() => done(undefined, undefined)),
    )
    if (this.isOpen) this.#segments.finish()
  }

  /** Applies new settings. An existing segment keeps its index interval and its jitter. */
  configure(config: LogConfig): void {
    this.#wasCompacted = this.mayHaveGaps
    this.#config = config
    if (this.endOffset - this.flushedEnd >= config.flushMessages) this.flush()
    else if (this.endOffset > this.flushedEnd) this.#flusher.flushWithin(config.flushMs)
    this.#checkIfEnabled()
  }

  /** Closes the log for removal, and calls `done` once no I/O is in progress. Nothing may be appended afterwards. */
  discard(done: () => void): void {
    this.#access.closeForRemoval(() => {
      this.close()
      done()
    })
  }

  close(): void {
    this.#segments.close()
  }

  /**
   * Asserts that the parts of an open log agree with each other. After an append, only what its batch can have changed is
   * checked.
   */
  check(appended?: Uint8Array): void {
    if (!this.isOpen || this.#access.failure !== undefined) return
    const { startOffset, endOffset, segments } = this
    assert(segments[0]!.baseOffset <= startOffset, 'the log start is not before the first segment')
    assert(startOffset <= endOffset, 'the log start is not after the log end')
    assert(this.cleanedTo <= endOffset, 'a log is not compacted beyond its end')
    assert(!this.#compaction.isSwapping || this.#access.isBeingCleaned, 'only a cleaner swaps segments')
    this.#segments.check(appended === undefined ? segments.length : 2)
    this.#flusher.check(this.#config)
    this.epochs.check(startOffset, endOffset)
    this.producers.check(endOffset, appended && batchProducerId(appended, 0))
  }

  #checkIfEnabled(appended?: Uint8Array): void {
    if (this.#parts.world.checksState) this.check(appended)
  }
}
