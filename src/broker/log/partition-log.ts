/**
 * The log of one partition: appends, reads, rolls, flushes, truncation and retention.
 *
 * `startOffset` ≤ `flushedEnd` ≤ `endOffset`. Batches ascend in `[startOffset, endOffset)`, with gaps if the log was
 * compacted. An append is in the page cache when it returns, and `flushedEnd` advances when a flush completes. The
 * caller decides what may be acknowledged. Appends, rolls and removals are synchronous; reads and flushes use
 * callbacks.
 *
 * `append` raises the end offset, `moveStart` the start offset, a flush the flushed end, and the cleaner `cleanedTo`.
 * `truncate` lowers all of these except the start. Loading and recovery are in `log-loader.ts`. Source: Kafka's
 * `UnifiedLog`.
 */

import type { EndTxnMarker } from '../../protocol/control-records.ts'
import { type BatchHeader, readBatchHeader } from '../../protocol/record-batch.ts'
import { assignOffsets, setLogAppendTime } from '../../protocol/record-batch-patch.ts'
import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import { isCompacted, type LogConfig } from '../config/topic-settings.ts'
import type { BrokerEvent } from '../observe/events.ts'
import { asDiskError } from './files.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import { LogFlusher } from './log-flusher.ts'
import type { LogParts } from './log-parts.ts'
import { type AbortedDone, findAborted } from './producers/aborted-transactions.ts'
import type { ProducerState, SequenceVerdict } from './producers/producer-state.ts'
import {
  type FindDone,
  findByTime,
  findMaxTimestamp,
  type LogRead,
  type ReadDone,
  readLog,
} from './segments/log-read.ts'
import { markerIn } from './segments/log-walk.ts'
import { retainedStart, whyDeleted } from './segments/retention.ts'
import { rollOffset, shouldRoll } from './segments/roll.ts'
import type { Segment } from './segments/segment.ts'
import { SegmentList } from './segments/segment-list.ts'
import { swapSegments } from './segments/segment-swap.ts'
import { type BatchSearch, findBatches, type StoredBatches } from './segments/stored-batches.ts'
import { type Cut, cutSegments, findCut, settleCut, type Truncated } from './truncation.ts'

export type AppendResult =
  | { readonly kind: 'appended'; readonly baseOffset: number; readonly endOffset: number; readonly timestamp: number }
  | Exclude<SequenceVerdict, { kind: 'append' }>
  | { readonly kind: 'failed'; readonly error: DiskError }

export class PartitionLog {
  readonly directory: string
  readonly epochs: LeaderEpochs
  readonly producers: ProducerState
  readonly #parts: LogParts
  readonly #flusher: LogFlusher
  readonly #segments: SegmentList
  #startOffset: number
  #cleanedTo: number
  /** Set after a disk failure that leaves a file's end unknown. Nothing may be appended afterwards. */
  #failure: DiskError | undefined
  /** Set while appends are forbidden: during a truncation, or permanently after a removal. */
  #closedFor: 'truncation' | 'removal' | undefined
  #config: LogConfig
  /** Set while the cleaner has temporary files in the directory. It holds the actions that wait for the cleaner. */
  #whenCleaned: (() => void)[] | undefined
  /** True while a cleaned segment is replacing others. */
  #isSwapping = false
  #cuts = 0
  #areEpochsStale: boolean

  constructor(parts: LogParts) {
    this.#parts = parts
    this.directory = parts.directory
    this.#config = parts.config
    this.epochs = parts.epochs
    this.producers = parts.producers
    this.producers.noteActive(parts.world.clock.wallMs())
    this.#startOffset = parts.startOffset
    this.#cleanedTo = parts.cleanedTo
    this.#areEpochsStale = parts.areEpochsStale === true
    this.#flusher = new LogFlusher(parts)
    this.#segments = new SegmentList(parts, this.#flusher)
  }

  get config(): LogConfig {
    return this.#config
  }

  get startOffset(): number {
    return this.#startOffset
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

  /** Below this offset, each key has at most one record. It is 0 if the log was never cleaned. */
  get cleanedTo(): number {
    return this.#cleanedTo
  }

  /** Counts the truncations and closes that have started. The cleaner aborts its work when this changes. */
  get cuts(): number {
    return this.#cuts
  }

  /** Whether the log is neither being truncated nor removed. */
  get isOpen(): boolean {
    return this.#closedFor === undefined
  }

  get segments(): readonly Segment[] {
    return this.#segments.all
  }

  /**
   * Appends one validated batch as the leader. Checks the producer's sequence, and then assigns offsets and the leader
   * epoch in place.
   */
  append(batch: Uint8Array, leaderEpoch: number): AppendResult {
    if (this.#failure !== undefined) return { kind: 'failed', error: this.#failure }
    const { clock, codecs } = this.#parts.world
    const producerSide = readBatchHeader(batch, 0)
    if (producerSide.producerId >= 0 && !producerSide.isControl) {
      const verdict = this.producers.check(producerSide)
      if (verdict.kind !== 'append') return verdict
    }
    const nowMs = clock.wallMs()
    assignOffsets(batch, 0, this.endOffset, leaderEpoch)
    if (this.#parts.rules.givesAppendTime(this.config.timestampType) && !producerSide.isControl) {
      setLogAppendTime(batch, 0, nowMs, codecs.crc32c)
    }
    return this.#append(batch, nowMs, this.config.timestampType === 'LogAppendTime' ? nowMs : -1)
  }

  /** Starts a leader epoch at the log end, before the leader serves requests. It becomes durable with the next flush. */
  beginEpoch(epoch: number): void {
    assert(this.#closedFor === undefined, 'no epoch begins while the log is being truncated or removed')
    if (this.epochs.assign(epoch, this.endOffset)) this.#flusher.epochsChanged()
  }

  /**
   * Appends a batch from the leader with its offsets and epoch unchanged. It starts at the log end, or later if the
   * leader's log was compacted. The leader has already checked its producer.
   */
  appendReplicated(batch: Uint8Array): Extract<AppendResult, { kind: 'appended' | 'failed' }> {
    if (this.#failure !== undefined) return { kind: 'failed', error: this.#failure }
    const before = this.endOffset
    const result = this.#append(batch, this.#parts.world.clock.wallMs(), -1)
    // In a topic that is no longer compacted, recovery treats a gap as data loss unless it is below the recovery point.
    const isDoubtful = result.kind === 'appended' && result.baseOffset > before && !isCompacted(this.config)
    if (isDoubtful) this.flush()
    return result
  }

  /**
   * Reads whole batches of one segment, starting with the first that ends at or after `read.offset`. That offset must
   * be in `[startOffset, endOffset]`.
   */
  read(read: LogRead, done: ReadDone): void {
    assert(read.offset >= this.#startOffset && read.offset <= this.endOffset, 'reads lie within the log')
    readLog(this.#parts.rules, this.segments, read, done)
  }

  /**
   * Like `read`, but only locates the batches, to be read when they are sent. Undefined means that the caller should
   * use `read`.
   */
  findBatches(search: BatchSearch, done: (found: StoredBatches | undefined) => void): void {
    assert(search.offset >= this.#startOffset && search.offset <= this.endOffset, 'reads lie within the log')
    findBatches(this.#parts.rules, this.segments, search, done)
  }

  /**
   * The offset below which no record belongs to a transaction that is open or whose marker is not yet replicated. It is
   * at most `highWatermark`, which must never decrease.
   */
  lastStableOffset(highWatermark: number): number {
    const unstable = this.producers.firstUnstableOffset(highWatermark)
    return Math.min(highWatermark, Math.max(unstable ?? highWatermark, this.#startOffset))
  }

  /**
   * Finds the aborted transactions with records in `[fromOffset, endOffset)`, in marker order. The range must be below
   * the last stable offset. `done` is called synchronously if nothing has to be read.
   */
  abortedTransactions(fromOffset: number, endOffset: number, done: AbortedDone): void {
    findAborted({ segments: this.segments, fromOffset, endOffset }, done)
  }

  /** Finds the first record with at least this timestamp, if there is one. */
  offsetForTimestamp(timestamp: number, done: FindDone): void {
    const { codecs } = this.#parts.world
    findByTime(this.segments, { fromOffset: this.#startOffset, timestamp, codecs }, done)
  }

  /** Finds the first record with the log's largest timestamp, if there is one. */
  offsetOfMaxTimestamp(done: FindDone): void {
    findMaxTimestamp(this.segments, this.#startOffset, this.#parts.world.codecs, done)
  }

  /** Makes everything below the current end durable, and then calls `done`. Concurrent flushes are combined. */
  flush(done: () => void = () => undefined): void {
    this.#flusher.flushTo(this.endOffset, done)
  }

  /** Calls `listener` whenever `flushedEnd` has moved. */
  onFlushed(listener: () => void): void {
    this.#flusher.onFlushed(listener)
  }

  /**
   * Truncates the log to `endOffset`, which must not be below the start offset. An offset inside a batch is lowered to
   * the batch's first offset, or to the log start. Resolves when the removal is durable; no append or other truncation
   * may start before then. At or above the log end, it only drops a leader epoch without records.
   * @throws {DiskError} with the log unchanged if the recovery point cannot be persisted. A later failure fails the log
   * directory.
   */
  async truncate(endOffset: number): Promise<void> {
    assert(endOffset >= this.#startOffset, 'a truncation ends at or above the start')
    assert(this.#closedFor === undefined, 'only one truncation runs at a time')
    if (endOffset >= this.endOffset) {
      if (this.epochs.truncateFromEnd(this.endOffset)) this.#flusher.epochsChanged()
      return
    }
    await this.#whileClosed(async () => {
      const parts = { ...this.#parts, startOffset: this.#startOffset }
      const cut = await findCut(parts, endOffset)
      await this.#lowerRecoveryPoint(cut.endOffset)
      await this.#cutAt(parts, cut, { type: 'LogTruncated', partition: this.directory, endOffset: cut.endOffset })
    })
  }

  /**
   * Removes all records and restarts the log at `offset`, because something durable outside the log replaces them.
   * Records from that offset on are truncated first. Resolves when the removal is durable. @throws {DiskError} as
   * `truncate` does.
   */
  async beginAt(offset: number): Promise<void> {
    const cutAt = Math.max(offset, this.#startOffset)
    if (cutAt < this.endOffset) await this.truncate(cutAt)
    assert(this.#closedFor === undefined, 'a log restarts only when it is idle')
    const isAbove = offset > this.endOffset
    await this.#whileClosed(async () => {
      if (offset < this.endOffset) await this.#lowerRecoveryPoint(offset)
      // The old epochs do not apply to the new records, which may skip some epochs.
      this.epochs.truncateFromEnd(0)
      const cut = { endOffset: offset, kept: undefined, isRestart: true }
      const told = { type: 'LogBegunAnew', partition: this.directory, offset } as const
      await this.#cutAt({ ...this.#parts, startOffset: offset }, cut, told)
      this.#startOffset = offset
    })
    // Otherwise the next start would conclude that the log has lost its first segments.
    if (isAbove) await this.#checkpointed()
  }

  /**
   * The start offset that retention wants now, at most `limit` (the high watermark). Changes nothing. Retention pauses
   * during a truncation.
   */
  retainedStart(nowMs: number, limit: number): number {
    if (this.#closedFor !== undefined) return this.#startOffset
    return retainedStart(this.segments, this.config, nowMs, limit)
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
  }

  /** Whether some segments are entirely below the start offset and can be removed now. */
  get hasRemovable(): boolean {
    const second = this.segments[1]
    return second !== undefined && second.baseOffset <= this.#startOffset && !this.#isSwapping
  }

  /**
   * Removes the segments entirely below `offset`, oldest first, with their producer snapshots. `offset` must be a
   * persisted start offset of this log.
   */
  removeBelow(offset: number): void {
    assert(offset <= this.#startOffset, 'only what lies below the start is removed')
    if (!this.#isSwapping) this.#segments.removeBelow(offset)
  }

  /**
   * Runs the cleaner's work on temporary files. A truncation or close waits for it, and signals the cleaner through
   * `cuts`.
   */
  async whileCleaned<T>(work: () => Promise<T>): Promise<T> {
    assert(
      this.#closedFor === undefined && this.#whenCleaned === undefined,
      'one cleaner is at work, in a log that is open',
    )
    this.#whenCleaned = []
    try {
      return await work()
    } finally {
      const waiting = this.#whenCleaned
      this.#whenCleaned = undefined
      for (const act of waiting) act()
    }
  }

  /**
   * Replaces adjacent segments below the recovery point with a cleaned one. Returns false if they were removed or a
   * truncation is waiting.
   * @throws {DiskError} with the log unchanged if the disk is full. Any other failure fails the log directory.
   */
  async replaceSegments(old: readonly Segment[], cleaned: Segment): Promise<boolean> {
    assert(this.#whenCleaned !== undefined, 'only a cleaner replaces segments')
    if (this.#closedFor !== undefined || !old.every((segment) => this.segments.includes(segment))) return false
    const { world, rules } = this.#parts
    this.#isSwapping = true
    let isSetAside = false
    const setOldAside = (): void => {
      isSetAside = true
      this.#segments.replace(old, cleaned, this.#config.fileDeleteDelayMs)
    }
    try {
      const next = this.segments[this.segments.indexOf(old.at(-1)!) + 1]
      const checkpoint = () => this.#checkpointed(next?.baseOffset)
      await swapSegments({ world, cleaned, checkpoint, setOldAside, steps: rules.swapSteps })
    } catch (error) {
      if (isSetAside || asDiskError(error).code !== 'FULL') throw this.#failedWith(error, 'permanently')
      throw error
    } finally {
      this.#isSwapping = false
    }
    const { observer, directory } = this.#parts
    const { baseOffset, endOffset } = cleaned
    if (observer.watching) observer.tell({ type: 'SegmentsCleaned', partition: directory, baseOffset, endOffset })
    return true
  }

  /** Notes that the log is compacted below `offset`. If a crash comes before the next checkpoint, the work is repeated. */
  cleaned(offset: number): void {
    assert(offset <= this.recoveryPoint, 'only what is durable is cleaned')
    this.#cleanedTo = offset
    const { observer, directory } = this.#parts
    if (observer.watching) observer.tell({ type: 'LogCleaned', partition: directory, endOffset: offset })
  }

  /** Prepares a clean shutdown, by writing what the next start needs to avoid scanning the batches. */
  async prepareClose(): Promise<void> {
    this.#cuts++
    await promised<void>(this.#parts.world.promises, (done) => this.#afterCleaning(() => done(undefined, undefined)))
    this.#segments.finish()
  }

  /** Applies new settings. An existing segment keeps its index interval. */
  configure(config: LogConfig): void {
    this.#config = config
    if (this.endOffset - this.flushedEnd >= config.flushMessages) this.flush()
  }

  /** Closes the log for removal, and calls `done` once no I/O is in progress. Nothing may be appended afterwards. */
  discard(done: () => void): void {
    assert(this.#closedFor === undefined, 'a log is removed once, and not while it is truncated')
    this.#closedFor = 'removal'
    this.#cuts++
    this.#afterCleaning(() =>
      this.#flusher.hold(() => {
        this.close()
        done()
      }),
    )
  }

  close(): void {
    this.#segments.close()
  }

  #append(batch: Uint8Array, nowMs: number, timestamp: number): Extract<AppendResult, { kind: 'appended' | 'failed' }> {
    const header = readBatchHeader(batch, 0)
    const marker = markerIn(batch, 0, header)
    assert(this.#closedFor === undefined, 'nothing is appended to a log while it is truncated or removed')
    assert(header.baseOffset >= this.endOffset, 'a batch lies at or above the end of the log')
    try {
      const { active } = this.#segments
      if (shouldRoll(active, header, this.config, nowMs)) this.#segments.roll(rollOffset(active, header), this.config)
      this.#write(batch, header, marker)
    } catch (error) {
      return { kind: 'failed', error: this.#failedWith(error) }
    }
    this.producers.remember(header, marker)
    this.producers.noteActive(nowMs, header.producerId)
    this.#appended(header, batch)
    return { kind: 'appended', baseOffset: header.baseOffset, endOffset: header.lastOffset + 1, timestamp }
  }

  /** Writes the batch. For an abort marker, it writes the transaction index entry first. @throws {DiskError} */
  #write(batch: Uint8Array, header: BatchHeader, marker: EndTxnMarker | undefined): void {
    const { active } = this.#segments
    const ended = marker?.isAborted === true ? this.producers.transactionEndedBy(header) : undefined
    if (ended === undefined) return active.append(batch, header)
    if (active.transactions.file === undefined) this.#flusher.entriesChanged()
    const takeBack = active.transactions.append(ended)
    try {
      active.append(batch, header)
    } catch (error) {
      takeBack()
      throw error
    }
  }

  #appended(header: BatchHeader, batch: Uint8Array): void {
    const { observer } = this.#parts
    if (this.epochs.assign(header.leaderEpoch, header.baseOffset) || this.#areEpochsStale) this.#flusher.epochsChanged()
    this.#areEpochsStale = false
    if (observer.watching) {
      const { baseOffset, lastOffset } = header
      observer.tell({ type: 'BatchAppended', partition: this.directory, baseOffset, endOffset: lastOffset + 1, batch })
    }
    if (this.endOffset - this.flushedEnd >= this.config.flushMessages) this.flush()
    else this.#flusher.flushWithin(this.config.flushMs)
  }

  /** Flushes the log, and then runs `act` with appends, flushes and retention suspended. */
  async #whileClosed(act: () => Promise<void>): Promise<void> {
    this.#closedFor = 'truncation'
    this.#cuts++
    await promised<void>(this.#parts.world.promises, (done) =>
      this.#afterCleaning(() => this.#flusher.hold(() => done(undefined, undefined))),
    )
    try {
      await act()
    } finally {
      this.#flusher.release()
      this.#closedFor = undefined
    }
  }

  /** Runs `act` now, or as soon as the cleaner has stopped. */
  #afterCleaning(act: () => void): void {
    if (this.#whenCleaned === undefined) act()
    else this.#whenCleaned.push(act)
  }

  /** Must precede a truncation, because the next start trusts everything below the persisted recovery point. */
  async #lowerRecoveryPoint(offset: number): Promise<void> {
    this.#cleanedTo = Math.min(this.#cleanedTo, offset)
    this.#flusher.limitRecoveryPoint(offset)
    await this.#checkpointed()
  }

  /** Persists the recovery points. @throws {DiskError} */
  #checkpointed(sufficientRecoveryPoint?: number): Promise<void> {
    return promised<void>(this.#parts.world.promises, (done) =>
      this.#parts.checkpoint((error) => done(error, undefined), sufficientRecoveryPoint),
    )
  }

  async #cutAt(parts: Truncated, cut: Cut, told: BrokerEvent): Promise<void> {
    const { observer } = this.#parts
    try {
      // Trace first: from here on, a crash may either remove or keep the truncated records.
      if (observer.watching) observer.tell(told)
      cutSegments(parts, cut)
      await settleCut(parts, cut)
    } catch (error) {
      throw this.#failedWith(error, 'permanently')
    }
  }

  #failedWith(error: unknown, how?: 'permanently'): DiskError {
    if (!(error instanceof DiskError)) throw error
    if (error.code !== 'FULL' || error.torn || how === 'permanently') {
      this.#failure = error
      this.#parts.onFailed(error)
    }
    return error
  }
}
