/**
 * Batches of a log that are located now and read when they are sent.
 *
 * The first batch is found as for any read. The range ends at an offset index entry just before the requested limits,
 * or at the end of the segment. If the segment is removed or truncated before the range has been sent, further reads
 * fail, because the bytes may have changed. A read also fails if its piece shows that a batch is damaged. The response has begun by
 * then, but is not complete, so the connection closes, and the client's next fetch takes the way of `readLog`.
 */

import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchCrc,
  batchLeaderEpoch,
  batchRecordCount,
} from '../../../protocol/record-batch.ts'
import type { BufferPool } from '../../../world/buffer-pool.ts'
import { DiskError } from '../../../world/disk.ts'
import type { StoredBytes } from '../../../world/stored-bytes.ts'
import { BatchChain } from './batch-chain.ts'
import { findBatchStart } from './batch-start.ts'
import { type LogSource, segmentOf } from './log-read.ts'
import type { Segment } from './segment.ts'

export interface BatchSearch {
  /** The first offset wanted; the batch that holds it is the first. */
  readonly offset: number
  /** No batch reaches past this offset (exclusive). */
  readonly upTo: number
  /** Smaller ranges are not worth streaming. At least 1. */
  readonly bytesMin: number
  readonly bytesMax: number
  /** Provides the buffers for locating the first batch. */
  readonly buffers: BufferPool
}

/** One or more consecutive whole batches in a segment. */
export class StoredBatches implements StoredBytes {
  readonly length: number
  /** All their offsets are below this. */
  readonly endOffset: number
  readonly #segment: Segment
  readonly #from: number
  readonly #cuts: number
  readonly #source: LogSource
  readonly #chain: BatchChain
  /** The next header, of which the pieces so far have had `#headerBytes`. */
  readonly #header = new Uint8Array(BATCH_HEADER_BYTES)
  #headerBytes = 0
  /** The checksum that the current batch must have, and that of its bytes before the position `#checkedUntil`. */
  #expectedCrc = 0
  #crc = 0
  #checkedUntil: number

  constructor(source: LogSource, segment: Segment, from: number, end: Boundary) {
    this.length = end.position - from
    this.endOffset = end.offset
    this.#source = source
    this.#segment = segment
    this.#from = from
    this.#cuts = segment.cuts
    this.#chain = new BatchChain(segment, from, source.epochs.entries)
    this.#checkedUntil = from
  }

  read(position: number, into: Uint8Array, done: (error: DiskError | undefined) => void): void {
    const from = this.#from + position
    const end = this.#from + this.length
    const check = (): boolean => this.#isIntact(into, from)
    this.#read(from, into, check, (error) => {
      if (error !== undefined || from + into.length < end || this.#chain.position > end || !this.#chain.isAfterGap)
        return done(error)
      this.#read(end, this.#header, () => this.#chain.pass(this.#header, 0), done)
    })
  }

  #read(from: number, into: Uint8Array, check: () => boolean, done: (error: DiskError | undefined) => void): void {
    const { file } = this.#segment
    file.read(from, into, (error, count) => {
      if (error !== undefined) {
        if (error.code !== 'CLOSED') this.#segment.noteFailedRead(error)
        done(error)
      } else if (this.#segment.cuts !== this.#cuts) {
        done(new DiskError('CLOSED', file.path, `${file.path} was truncated while its records were being sent`))
      } else done(count === into.length && check() ? undefined : this.#chain.failureAt(from))
    })
  }

  /** Checks a piece that was read at `from`. Pieces are read in order. They may split a header, and repeat what was checked. */
  #isIntact(piece: Uint8Array, from: number): boolean {
    const chain = this.#chain
    for (let at = this.#checkedUntil - from; at >= 0 && at < piece.length; at = this.#checkedUntil - from) {
      if (this.#checkedUntil >= chain.position) {
        const part = piece.subarray(at, at + BATCH_HEADER_BYTES - this.#headerBytes)
        this.#checkedUntil += part.length
        if (part.length === BATCH_HEADER_BYTES) {
          if (!this.#begin(piece, at)) return false
          // One call takes the header and the records together.
          this.#checkedUntil = from + at + BATCH_FIELD.attributes
          continue
        }
        this.#header.set(part, this.#headerBytes)
        this.#headerBytes = (this.#headerBytes + part.length) % BATCH_HEADER_BYTES
        if (this.#headerBytes > 0) break
        if (!this.#begin(this.#header, 0) || !this.#add(this.#header, BATCH_FIELD.attributes, BATCH_HEADER_BYTES))
          return false
      } else {
        const end = Math.min(chain.position - from, piece.length)
        this.#checkedUntil = from + end
        if (!this.#add(piece, at, end)) return false
      }
    }
    return true
  }

  /** Begins the batch with this header, and returns whether it can be right. `readLog` would correct a wrong epoch. */
  #begin(bytes: Uint8Array, at: number): boolean {
    const chain = this.#chain
    this.#expectedCrc = batchCrc(bytes, at)
    this.#crc = 0
    if (!chain.pass(bytes, at) || chain.epochOf(bytes, at) !== batchLeaderEpoch(bytes, at)) return false
    const left = this.#from + this.length - chain.position
    return left === 0 || left >= BATCH_HEADER_BYTES
  }

  /** Adds bytes to the checksum. Returns false if they complete the batch, and it does not match. */
  #add(bytes: Uint8Array, start: number, end: number): boolean {
    const { rules, codecs } = this.#source
    if (!rules.verifiesReads) return true
    this.#crc = codecs.crc32c(bytes, start, end, this.#crc)
    return this.#checkedUntil < this.#chain.position || this.#crc === this.#expectedCrc
  }
}

/**
 * Locates the batches. The result is undefined if there are too few bytes, if they may all be empty, or if a read has failed
 * in their segment; the caller then uses `readLog`, which skips empty batches and reports errors. `done` is called
 * asynchronously, unless the segment has failed before.
 */
export function findBatches(
  source: LogSource,
  search: BatchSearch,
  done: (found: StoredBatches | undefined) => void,
): void {
  const { rules, codecs, segments } = source
  const { offset, upTo, bytesMin, bytesMax, buffers } = search
  const segment = segmentOf(segments, offset)
  if (segment.hasFailedRead) return done(undefined)
  const { cuts } = segment
  findBatchStart({ segment, codecs, offset, buffers, checksHeader: true }, (start) => {
    if (start === undefined || segment.cuts !== cuts) return done(undefined)
    const end = boundaryBefore(segment, start + bytesMax, rules.shownEnd(upTo, segment.endOffset))
    if (end.position - start < bytesMin) return done(undefined)
    const found = new StoredBatches(source, segment, start, end)
    mayLackRecords(found, (mayLack) => done(mayLack ? undefined : found))
  })
}

/** Whether compaction may have emptied all of the batches. An empty batch is a bare header, so the length usually decides. */
function mayLackRecords(batches: StoredBatches, done: (mayLack: boolean) => void): void {
  if (batches.length % BATCH_HEADER_BYTES !== 0) return done(false)
  const header = new Uint8Array(BATCH_HEADER_BYTES)
  batches.read(0, header, (error) => done(error !== undefined || batchRecordCount(header, 0) === 0))
}

/** A position where a batch starts, or the segment ends. */
interface Boundary {
  readonly position: number
  /** All offsets before the position are below this. */
  readonly offset: number
}

/** The last known boundary at or before `position` with only offsets below `upTo` before it. */
function boundaryBefore(segment: Segment, position: number, upTo: number): Boundary {
  const { offsets, bytes, endOffset, baseOffset } = segment
  if (bytes <= position && endOffset <= upTo) return { position: bytes, offset: endOffset }
  const entry = Math.min(offsets.floor(upTo), offsets.floorOfValue(position))
  return { position: offsets.valueAt(entry) ?? 0, offset: offsets.keyAt(entry) ?? baseOffset }
}
