/**
 * The log of one partition: appends, reads, rolls, flushes, forgets.
 *
 * Offsets: `startOffset` ≤ `flushedEnd` ≤ `endOffset`; batches ascend in `[startOffset, endOffset)`, with gaps where the
 * log was compacted. An append is in the page cache when it returns; `flushedEnd` moves when a flush has completed. What
 * may be acknowledged is for the caller to decide. Appends, rolls and removals are synchronous; reads and flushes complete
 * by callback.
 *
 * Transitions of the end: `append` (up), `truncate` (down). Of the start: `moveStart` (up). Of the flushed end: a
 * completed flush (up), `truncate` (down). Of what is compacted: a cleaner (up), `truncate` (down). Loading and recovery are
 * in `log-loader.ts`. Source: Kafka's `UnifiedLog`.
 */

import type { EndTxnMarker } from '../../protocol/control-records.ts'
import { type BatchHeader, readBatchHeader } from '../../protocol/record-batch.ts'
import { assignOffsets, setLogAppendTime } from '../../protocol/record-batch-patch.ts'
import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import { isCompacted, type LogConfig } from '../config/topic-settings.ts'
import type { BrokerEvent } from '../observe/events.ts'
import { type AbortedDone, findAborted } from './aborted-transactions.ts'
import { asDiskError } from './files.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import { LogFlusher } from './log-flusher.ts'
import type { LogParts } from './log-parts.ts'
import { type FindDone, findByTime, findMaxTimestamp, type LogRead, type ReadDone, readLog } from './log-read.ts'
import { markerIn } from './log-walk.ts'
import type { ProducerState, SequenceVerdict } from './producer-state.ts'
import { retainedStart, whyDeleted } from './retention.ts'
import { rollOffset, shouldRoll } from './roll.ts'
import type { Segment } from './segment.ts'
import { SegmentList } from './segment-list.ts'
import { swapSegments } from './segment-swap.ts'
import { type BatchSearch, findBatches, type StoredBatches } from './stored-batches.ts'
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
  /** Set while a lost write may lie behind the end of a file: nothing may be appended any more. */
  #failure: DiskError | undefined
  /** Set while nothing may be appended: until a truncation is over, or for good. */
  #closedFor: 'truncation' | 'removal' | undefined
  #config: LogConfig
  /** While a cleaner has files of its own beside the log's: what waits until it has not. */
  #whenCleaned: (() => void)[] | undefined
  /** While they take the place of others. */
  #isSwapping = false
  #cuts = 0
  #areEpochsStale: boolean

  constructor(parts: LogParts) {
    this.#parts = parts
    this.directory = parts.directory
    this.#config = parts.config
    this.epochs = parts.epochs
    this.producers = parts.producers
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

  /** Where a recovery would have to begin: everything below is durable, indexes included. */
  get recoveryPoint(): number {
    return this.#flusher.recoveryPoint
  }

  /** Of each key there is at most one record below this offset; 0 where no cleaner has been here. */
  get cleanedTo(): number {
    return this.#cleanedTo
  }

  /** How often somebody began to cut it, or to close it: a cleaner gives up then what it was about. */
  get cuts(): number {
    return this.#cuts
  }

  /** Whether it is neither being cut, nor removed or about to be. */
  get isOpen(): boolean {
    return this.#closedFor === undefined
  }

  get segments(): readonly Segment[] {
    return this.#segments.all
  }

  /**
   * Appends one batch as the leader: gives it the next offsets and the leader's epoch, in place, after its producer's
   * sequence was checked. The batch must have been validated.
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

  /** Notes that this replica leads in `epoch`, from the end of the log on, before it serves; durable with the next flush. */
  beginEpoch(epoch: number): void {
    assert(this.#closedFor === undefined, 'nobody leads with a log that is truncated or removed')
    if (this.epochs.assign(epoch, this.endOffset)) this.#flusher.epochsChanged()
  }

  /**
   * Appends one batch as its leader has it, offsets and epoch included: it lies at or above the end, behind a gap where the
   * leader's log was compacted. It was checked there, and nothing about its producer is refused here.
   */
  appendReplicated(batch: Uint8Array): Extract<AppendResult, { kind: 'appended' | 'failed' }> {
    if (this.#failure !== undefined) return { kind: 'failed', error: this.#failure }
    const before = this.endOffset
    const result = this.#append(batch, this.#parts.world.clock.wallMs(), -1)
    // A topic that is not compacted any more: recovery takes a gap for a loss, unless the recovery point lies behind it.
    const isDoubtful = result.kind === 'appended' && result.baseOffset > before && !isCompacted(this.config)
    if (isDoubtful) this.flush()
    return result
  }

  /**
   * Reads whole batches of one segment, from the one that holds `read.offset`, or the next there is, on. The offset lies in
   * `[startOffset, endOffset]`.
   */
  read(read: LogRead, done: ReadDone): void {
    assert(read.offset >= this.#startOffset && read.offset <= this.endOffset, 'reads lie within the log')
    readLog(this.#parts.rules, this.segments, read, done)
  }

  /** As `read`, of many batches that are only found, and read when they are sent; undefined where they are to be read now. */
  findBatches(search: BatchSearch, done: (found: StoredBatches | undefined) => void): void {
    assert(search.offset >= this.#startOffset && search.offset <= this.endOffset, 'reads lie within the log')
    findBatches(this.#parts.rules, this.segments, search, done)
  }

  /**
   * Records below are decided: of no transaction that is open, or whose marker is not below the high watermark; at most the
   * high watermark itself, which never falls.
   */
  lastStableOffset(highWatermark: number): number {
    const unstable = this.producers.firstUnstableOffset(highWatermark)
    return Math.min(highWatermark, Math.max(unstable ?? highWatermark, this.#startOffset))
  }

  /**
   * The aborted transactions with records in `[fromOffset, endOffset)`, which lies below the last stable offset, in the order
   * of their markers. `done` may be called at once, where nothing has to be read.
   */
  abortedTransactions(fromOffset: number, endOffset: number, done: AbortedDone): void {
    findAborted({ segments: this.segments, fromOffset, endOffset }, done)
  }

  /** The first record with at least this timestamp; undefined where there is none. */
  offsetForTimestamp(timestamp: number, done: FindDone): void {
    const { codecs } = this.#parts.world
    findByTime(this.segments, { fromOffset: this.#startOffset, timestamp, codecs }, done)
  }

  /** The first record with the largest timestamp of the log; undefined where there is no record. */
  offsetOfMaxTimestamp(done: FindDone): void {
    findMaxTimestamp(this.segments, this.#startOffset, this.#parts.world.codecs, done)
  }

  /** Makes everything below the present end durable; `done` when it is. Flushes that overlap are done as one. */
  flush(done: () => void = () => undefined): void {
    this.#flusher.flushTo(this.endOffset, done)
  }

  /** Calls `listener` whenever `flushedEnd` has moved. */
  onFlushed(listener: () => void): void {
    this.#flusher.onFlushed(listener)
  }

  /**
   * Cuts the log so that no batch reaches past `endOffset`, which lies at or above the start: to that offset, or where it
   * lies within a batch, to the beginning of the batch, or the start. Resolves when nothing of what was cut off can come
   * back. Nothing may be appended, and no other truncation asked for, before. At or above the end only an epoch that began
   * without records is forgotten. @throws {DiskError} with the log as it was where the recovery point could not be put on
   * record; after any later failure of the disk the log directory fails.
   */
  async truncate(endOffset: number): Promise<void> {
    assert(endOffset >= this.#startOffset, 'a truncation ends at or above the start')
    assert(this.#closedFor === undefined, 'one truncation is under way at a time')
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
   * Begins anew at `offset`: everything there is goes, for something outside the log, that is durable, stands for it. Records
   * from the offset on are cut off first. Resolves when nothing can come back. @throws {DiskError} as `truncate`.
   */
  async beginAt(offset: number): Promise<void> {
    const cutAt = Math.max(offset, this.#startOffset)
    if (cutAt < this.endOffset) await this.truncate(cutAt)
    assert(this.#closedFor === undefined, 'a log begins anew at rest')
    const isAbove = offset > this.endOffset
    await this.#whileClosed(async () => {
      if (offset < this.endOffset) await this.#lowerRecoveryPoint(offset)
      // Epochs of what is gone say nothing of what comes, which may skip some.
      this.epochs.truncateFromEnd(0)
      const cut = { endOffset: offset, kept: undefined, isAnew: true }
      const told = { type: 'LogBegunAnew', partition: this.directory, offset } as const
      await this.#cutAt({ ...this.#parts, startOffset: offset }, cut, told)
      this.#startOffset = offset
    })
    // A start takes a log that begins above what is on record for one that has lost its beginning.
    if (isAbove) await this.#checkpointed()
  }

  /**
   * The start offset that retention asks for now, at most `limit` (the high watermark). Nothing changes. Retention
   * stands back while a truncation is under way.
   */
  retainedStart(nowMs: number, limit: number): number {
    if (this.#closedFor !== undefined) return this.#startOffset
    return retainedStart(this.segments, this.config, nowMs, limit)
  }

  /** What goes when the start moves to `start`, as `retainedStart` has it, and why; for people. */
  whyDeleted(start: number): string {
    return whyDeleted(this.segments, this.config, start)
  }

  /**
   * Moves the start up. Readers are refused what lies below from now on; the files go only in `removeBelow`, once the
   * new start is durable: else a crash could bring back half of them. Where nothing is left the active segment is rolled,
   * so that it can go too, or kept until a roll comes by itself.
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

  /** Whether there are segments that lie wholly below the start, and nothing is done with them now. */
  get hasRemovable(): boolean {
    const second = this.segments[1]
    return second !== undefined && second.baseOffset <= this.#startOffset && !this.#isSwapping
  }

  /**
   * Removes segments that lie wholly below `offset`, oldest first, with the producer snapshots that go with them.
   * `offset` is a start of this log that is on record for good.
   */
  removeBelow(offset: number): void {
    assert(offset <= this.#startOffset, 'only what lies below the start is removed')
    if (!this.#isSwapping) this.#segments.removeBelow(offset)
  }

  /**
   * Does what a cleaner does with files beside the log's. Who is to cut the log, or to close it, waits until that is over:
   * `cuts` tells the cleaner that somebody does.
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
   * Puts a segment that a cleaner made of some others, neighbours below the recovery point, in their place; false where the
   * log is to be cut, or they were removed, before that began. @throws {DiskError} where the disk is full, with the log as it
   * was; after any other failure the log directory fails.
   */
  async replaceSegments(old: readonly Segment[], cleaned: Segment): Promise<boolean> {
    assert(this.#whenCleaned !== undefined, 'it is a cleaner who replaces segments')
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
      if (isSetAside || asDiskError(error).code !== 'FULL') throw this.#failedWith(error, 'for good')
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

  /** For a clean stop, after a last flush: what a next life needs not to look at the batches again. */
  async prepareClose(): Promise<void> {
    this.#cuts++
    await promised<void>(this.#parts.world.promises, (done) => this.#afterCleaning(() => done(undefined, undefined)))
    this.#segments.finish()
  }

  /** Changes how the log is kept, from now on; a segment keeps the index interval with which it began. */
  configure(config: LogConfig): void {
    this.#config = config
    if (this.endOffset - this.flushedEnd >= config.flushMessages) this.flush()
  }

  /** Closes a log that is to be removed: `done` once nothing is under way in it. Nothing may be appended any more. */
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
    this.#appended(header, batch)
    return { kind: 'appended', baseOffset: header.baseOffset, endOffset: header.lastOffset + 1, timestamp }
  }

  /** Writes the batch, and before it, where it aborts a transaction, what readers are told of that. @throws {DiskError} */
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

  /** Does what must not be disturbed by appends, flushes or retention, once everything there is has been flushed. */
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

  /** At once, unless a cleaner has to give up first. */
  #afterCleaning(act: () => void): void {
    if (this.#whenCleaned === undefined) act()
    else this.#whenCleaned.push(act)
  }

  /** Before anything is cut: a later life would trust what it finds below an older recovery point. */
  async #lowerRecoveryPoint(offset: number): Promise<void> {
    this.#cleanedTo = Math.min(this.#cleanedTo, offset)
    this.#flusher.limitRecoveryPoint(offset)
    await this.#checkpointed()
  }

  /** Puts the recovery points on record. @throws {DiskError} */
  #checkpointed(sufficientRecoveryPoint?: number): Promise<void> {
    return promised<void>(this.#parts.world.promises, (done) =>
      this.#parts.checkpoint((error) => done(error, undefined), sufficientRecoveryPoint),
    )
  }

  async #cutAt(parts: Truncated, cut: Cut, told: BrokerEvent): Promise<void> {
    const { observer } = this.#parts
    try {
      // From here on, in the middle of the cut even, a crash may have taken what is cut off, or bring it back.
      if (observer.watching) observer.tell(told)
      cutSegments(parts, cut)
      await settleCut(parts, cut)
    } catch (error) {
      throw this.#failedWith(error, 'for good')
    }
  }

  #failedWith(error: unknown, how?: 'for good'): DiskError {
    if (!(error instanceof DiskError)) throw error
    if (error.code !== 'FULL' || error.torn || how === 'for good') {
      this.#failure = error
      this.#parts.onFailed(error)
    }
    return error
  }
}
