/**
 * One segment of a log: a `.log` file of batches, its two sparse indexes, and the index of aborted transactions.
 *
 * A batch gets index entries if it is more than `index.interval.bytes` after the last indexed batch. The indexes
 * therefore depend only on the batches, and recovery rebuilds exactly what the running log wrote. `partition-log.ts`
 * decides on rolls, flushes and appends.
 */

import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import { assert } from '../../../world/assert.ts'
import type { Disk, DiskError, DiskFile } from '../../../world/disk.ts'
import { drawBelow } from '../../../world/random.ts'
import type { World } from '../../../world/world.ts'
import type { LogConfig } from '../../config/topic-settings.ts'
import { joinPath, offsetFileName, type SegmentFileKind } from '../files.ts'
import type { Damage } from './damage.ts'
import { type IndexColumns, offsetIndex, type SparseIndex, timeIndex } from './offset-index.ts'
import { TransactionIndex } from './transaction-index.ts'

/**
 * The suffix of a segment's files: none in the log, `.cleaned` while the cleaner writes it, `.swap` while it replaces
 * others, and `.deleted` once it was replaced. `swap-recovery.ts` handles them at startup.
 */
export type SegmentSuffix = '' | '.cleaned' | '.swap' | '.deleted'

export type SegmentConfig = Pick<LogConfig, 'indexIntervalBytes' | 'readBytes' | 'segmentMs' | 'segmentJitterMs'>

/** Kafka draws a jitter from the int32s that are not negative, so it stays below 25 days. */
const JITTER_MS_MAX_EXCLUSIVE = 2 ** 31

export class Segment {
  readonly baseOffset: number
  readonly directory: string
  readonly offsets: SparseIndex
  readonly times: SparseIndex
  readonly transactions: TransactionIndex
  /** The wall time in ms at which this process opened the segment. */
  readonly openedMs: number
  /**
   * How much earlier than its age limit the segment is rolled. It is drawn when this process opens the segment, and does
   * not follow later settings. Source: Kafka's `LogConfig.randomSegmentJitter`.
   */
  readonly rollJitterMs: number
  /** The size of one read of a scan. */
  readonly readBytes: number
  readonly #clock: World['clock']
  readonly #indexIntervalBytes: number
  #file: DiskFile
  #suffix: SegmentSuffix
  /** The offset after the last record, or a later one if the log was truncated inside a gap. */
  #endOffset: number
  #batchesEnd: number
  #maxTimestamp = -1
  /** The last offset of the batch with the largest timestamp. */
  #maxTimestampOffset = -1
  /** The largest timestamp of the first batch: the age of the segment counts from here. */
  #firstTimestamp: number | undefined
  #writtenMs: number
  #closed = false
  #isSaved = false
  #cuts = 0
  #hasFailedRead = false
  /** Ascending. Only a load or an inspection finds it. */
  damage: readonly Damage[] = []
  /** `due` after a reader has met something wrong that is not in `damage`; see `inspection.ts`. */
  inspection: 'due' | Promise<void> | undefined

  /** Opens the segment's files, and creates missing ones. @throws {DiskError} */
  constructor(
    { disk, clock, random }: World,
    directory: string,
    baseOffset: number,
    { indexIntervalBytes, readBytes, segmentMs, segmentJitterMs }: SegmentConfig,
    suffix: SegmentSuffix = '',
  ) {
    this.baseOffset = baseOffset
    this.directory = directory
    this.#suffix = suffix
    const opened: DiskFile[] = []
    const open = (kind: SegmentFileKind): DiskFile => {
      try {
        opened.push(disk.open(this.#pathOf(kind), { create: true }))
        return opened.at(-1)!
      } catch (error) {
        for (const file of opened) file.close()
        throw error
      }
    }
    this.#file = open('log')
    this.offsets = offsetIndex(open('index'), baseOffset)
    this.times = timeIndex(open('timeindex'), baseOffset)
    this.transactions = new TransactionIndex(disk, this.#pathOf('txnindex'), readBytes)
    this.#clock = clock
    this.openedMs = clock.wallMs()
    this.rollJitterMs =
      segmentJitterMs <= 0 ? 0 : drawBelow(random, Math.min(segmentJitterMs, segmentMs, JITTER_MS_MAX_EXCLUSIVE))
    this.#writtenMs = this.#file.size > 0 ? this.#file.modifiedMs : this.openedMs
    this.#indexIntervalBytes = indexIntervalBytes
    this.readBytes = readBytes
    this.#endOffset = baseOffset
    this.#batchesEnd = baseOffset
  }

  /** The open `.log` file. It is a different object after a rename. */
  get file(): DiskFile {
    return this.#file
  }

  get endOffset(): number {
    return this.#endOffset
  }

  /** The offset after the last batch, which is the end that a restart would find. */
  get batchesEnd(): number {
    return this.#batchesEnd
  }

  /** All files except the `.log`. They are trusted after a clean shutdown. */
  get indexFiles(): readonly DiskFile[] {
    const { file } = this.transactions
    return [this.offsets.file, this.times.file, ...(file === undefined ? [] : [file])]
  }

  get bytes(): number {
    return this.file.size
  }

  /** −1 if there is no record. */
  get maxTimestamp(): number {
    return this.#maxTimestamp
  }

  get maxTimestampOffset(): number {
    return this.#maxTimestampOffset
  }

  get firstTimestamp(): number | undefined {
    return this.#firstTimestamp
  }

  /** The wall time in ms of the last append, even before a restart. For an empty segment, the time it was opened. */
  get writtenMs(): number {
    return this.#writtenMs
  }

  get isClosed(): boolean {
    return this.#closed
  }

  /** Counts truncations. The bytes at a position do not change unless this count does. */
  get cuts(): number {
    return this.#cuts
  }

  /** Whether a reader has met damage here, or a disk error while batches were being sent. */
  get hasFailedRead(): boolean {
    return this.#hasFailedRead || this.damage.length > 0
  }

  noteFailedRead({ code }: DiskError): void {
    this.#hasFailedRead = true
    if (code === 'CORRUPT') this.inspection ??= 'due'
  }

  /** The first known damage at or after this position. */
  damageFrom(position: number): Damage | undefined {
    return this.damage.length === 0 ? undefined : this.damage.find((each) => each.position >= position)
  }

  /** Appends a batch whose offsets are assigned. @throws {DiskError} and leaves the segment as it was. */
  append(batch: Uint8Array, header: BatchHeader): void {
    assert(header.baseOffset >= this.#endOffset, 'offsets in a segment increase')
    const position = this.file.size
    this.file.append([batch])
    this.#writtenMs = this.#clock.wallMs()
    this.account(header, position)
  }

  /**
   * Appends batches copied from the segments that it will replace. `writtenMs` is their last write time. @throws
   * {DiskError}
   */
  copy(batches: readonly Uint8Array[], writtenMs: number): void {
    let position = this.file.size
    this.file.append(batches)
    this.#writtenMs = writtenMs
    for (const batch of batches) {
      const header = readBatchHeader(batch, 0)
      assert(header.baseOffset >= this.#endOffset, 'offsets in a segment increase')
      this.account(header, position)
      position += batch.length
    }
  }

  /** Records a batch at `position`, whether appended or found by a scan, and indexes it if that is due. */
  account(header: BatchHeader, position: number): void {
    this.#note(header)
    if (this.isIndexDueAt(position)) {
      // Write the time entry first: after a restart, it supplies the largest timestamp up to the last offset entry.
      if (this.#indexTime()) this.offsets.append(header.lastOffset, position)
    }
    this.#endOffset = header.lastOffset + 1
    this.#batchesEnd = this.#endOffset
  }

  /** Like `account`, for batches that cannot be read. They get no index entries. */
  accountDamage(damage: Damage): void {
    this.damage = [...this.damage, damage]
    this.#note(damage.header)
    this.#endOffset = damage.header.lastOffset + 1
    this.#batchesEnd = this.#endOffset
  }

  /** Whether a batch at `position` gets index entries. */
  isIndexDueAt(position: number): boolean {
    return position - (this.offsets.lastValue ?? 0) > this.#indexIntervalBytes
  }

  /** Whether the time index ends with the largest timestamp, so that `finish` changes nothing. */
  get isFinished(): boolean {
    return this.#maxTimestamp <= (this.times.lastKey ?? -1)
  }

  /** Sets the end offset, which may be after a gap. */
  endAt(offset: number): void {
    assert(offset >= this.#batchesEnd, 'a segment ends behind its batches')
    this.#endOffset = offset
  }

  /**
   * Restores the timestamps from the time index and the first batch's header. The caller then accounts for the batches
   * from the last index entry on.
   */
  trustIndexes(first: BatchHeader | undefined): void {
    this.#restoreMaxTimestamp()
    this.#firstTimestamp = first?.maxTimestamp
  }

  /**
   * Prepares for more entries in a trusted offset index. Each needs a time entry at or before it, so the later time entries are
   * dropped. The caller accounts for the batches from the last offset entry on again.
   */
  beginExtension(): void {
    this.times.truncate(this.times.floorOfValue(this.offsets.lastKey ?? -1) + 1)
    this.#restoreMaxTimestamp()
    this.#endOffset = this.baseOffset
    this.#batchesEnd = this.baseOffset
  }

  /** Finishes the segment by adding its largest timestamp to the time index. */
  finish(): void {
    this.#indexTime()
  }

  /**
   * A position at or before the start of the batch that holds `offset`, after any damage to earlier offsets, and the next position
   * that the index knows.
   */
  positionOf(offset: number): { readonly from: number; readonly until: number } {
    const entry = this.offsets.floor(offset)
    let from = this.offsets.valueAt(entry) ?? 0
    for (const { position, header } of this.damage) {
      if (header.lastOffset < offset) from = Math.max(from, position + header.sizeBytes)
    }
    return { from, until: Math.max(from, this.offsets.valueAt(entry + 1) ?? this.file.size) }
  }

  /** Truncates the file at a batch boundary. The caller must account for the remaining batches. */
  cut(bytes: number): void {
    if (bytes >= this.file.size) return
    this.#cuts++
    this.file.truncate(bytes)
  }

  /**
   * Truncates the segment before the batch at `position`, whose base offset is `endOffset`, and drops the later index
   * entries. `tail` has the remaining batches from the last remaining offset index entry, or from the start.
   */
  truncate(endOffset: number, position: number, tail: readonly BatchHeader[]): void {
    this.cut(position)
    this.damage = this.damage.filter(({ header }) => header.lastOffset < endOffset)
    this.#batchesEnd = (tail.at(-1)?.lastOffset ?? this.baseOffset - 1) + 1
    if (position === 0 && tail.length === 0) this.#firstTimestamp = undefined
    this.offsets.truncate(this.offsets.floor(endOffset - 1) + 1)
    let times = this.times.entries
    while (times > 0 && this.times.valueAt(times - 1)! >= this.#batchesEnd) times--
    this.times.truncate(times)
    this.#restoreMaxTimestamp()
    for (const header of tail) this.#note(header)
    this.#endOffset = endOffset
    assert(this.#batchesEnd <= endOffset, 'a segment is cut behind the batches that stay')
  }

  /**
   * Starts a rebuild of the indexes and all derived state. The caller accounts for every batch and then calls
   * `finishRebuild`. The arguments are the entries in the index files, if they are valid.
   */
  beginRebuild(offsets: IndexColumns | undefined, times: IndexColumns | undefined): void {
    this.offsets.beginRebuild(offsets)
    this.times.beginRebuild(times)
    this.damage = []
    this.#endOffset = this.baseOffset
    this.#batchesEnd = this.baseOffset
    this.#maxTimestamp = -1
    this.#maxTimestampOffset = -1
    this.#firstTimestamp = undefined
  }

  /** Ends a rebuild and drops any further entries from the index files. */
  finishRebuild(): void {
    this.offsets.finishRebuild()
    this.times.finishRebuild()
  }

  /**
   * Renames the segment's files in one synchronous step. A read in progress completes, and later reads use the reopened
   * file. @throws {DiskError} leaving some files renamed and none open.
   */
  rename(disk: Disk, suffix: SegmentSuffix): void {
    assert(!this.#closed, 'only an open segment is renamed')
    const kinds: SegmentFileKind[] = ['log', 'index', 'timeindex']
    if (this.transactions.file !== undefined) kinds.push('txnindex')
    const before = kinds.map((kind) => this.#pathOf(kind))
    this.close()
    this.#suffix = suffix
    for (const [index, kind] of kinds.entries()) disk.rename(before[index]!, this.#pathOf(kind))
    const [file, offsets, times, transactions] = kinds.map((kind) => disk.open(this.#pathOf(kind), { create: false }))
    this.#file = file!
    this.offsets.renamed(offsets!)
    this.times.renamed(times!)
    this.transactions.renamed(this.#pathOf('txnindex'), transactions)
    this.#closed = false
  }

  /** Gives the `.log` file a path that `remove` leaves alone. It stays readable. @throws {DiskError} */
  saveAs(disk: Disk, path: string): void {
    const before = this.#file.path
    this.#file.close()
    try {
      disk.rename(before, path)
      this.#isSaved = true
    } finally {
      this.#file = disk.open(this.#isSaved ? path : before, { create: false })
    }
  }

  close(): void {
    this.#closed = true
    for (const file of [this.file, ...this.indexFiles]) file.close()
  }

  /** Closes the segment and removes its files, except the producer snapshot at its base offset. */
  remove(disk: Disk): void {
    this.close()
    if (!this.#isSaved) disk.remove(this.file.path)
    for (const { path } of this.indexFiles) disk.remove(path)
  }

  /** Asserts that the offsets, timestamps and indexes of an open segment agree with its batches. */
  check(): void {
    const { baseOffset, batchesEnd, bytes, offsets, times, maxTimestamp, maxTimestampOffset } = this
    assert(!this.#closed, 'a segment in a log is open')
    assert(baseOffset <= batchesEnd && batchesEnd <= this.#endOffset, 'the batches of a segment are within its offsets')
    const isEmpty = bytes === 0 && this.damage.length === 0
    assert(isEmpty === (batchesEnd === baseOffset), 'a segment has bytes exactly if it has batches')
    assert(isEmpty === (this.#firstTimestamp === undefined), 'a segment has an age exactly if it has batches')
    const isWithin = maxTimestampOffset >= baseOffset && maxTimestampOffset < batchesEnd
    assert(maxTimestamp < 0 || isWithin, 'the largest timestamp of a segment belongs to one of its batches')
    offsets.check()
    assert((offsets.lastKey ?? -1) < batchesEnd, 'an indexed offset is in its segment')
    assert((offsets.lastValue ?? -1) < bytes, 'an indexed position is in its segment')
    times.check()
    assert((times.lastKey ?? -1) <= maxTimestamp, 'no indexed timestamp exceeds the largest one')
    assert((times.lastValue ?? -1) < batchesEnd, 'an indexed timestamp is in its segment')
    this.transactions.check(baseOffset, this.#endOffset)
  }

  #pathOf(kind: SegmentFileKind): string {
    return joinPath(this.directory, offsetFileName(this.baseOffset, kind) + this.#suffix)
  }

  /** Takes the largest timestamp from the time index. */
  #restoreMaxTimestamp(): void {
    this.#maxTimestamp = this.times.lastKey ?? -1
    this.#maxTimestampOffset = this.times.lastValue ?? -1
  }

  #note(header: BatchHeader): void {
    if (header.maxTimestamp > this.#maxTimestamp) {
      this.#maxTimestamp = header.maxTimestamp
      // A corrupt timestamp may come before the last entry of a trusted time index, whose offsets must not descend.
      this.#maxTimestampOffset = Math.max(this.#maxTimestampOffset, header.lastOffset)
    }
    this.#firstTimestamp ??= header.maxTimestamp
  }

  /** Adds the largest timestamp to the time index if needed. Returns false if the disk is full. */
  #indexTime(): boolean {
    return this.isFinished || this.times.append(this.#maxTimestamp, this.#maxTimestampOffset)
  }
}
