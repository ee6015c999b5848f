/**
 * Batches of a log that are located now and read when they are sent.
 *
 * The first batch is found as for any read. The range ends at an offset index entry just before the requested limits,
 * or at the end of the segment. If the segment is removed or truncated before the range has been sent, further reads
 * fail, because the bytes may have changed. A read also fails if its piece has a damaged header. The response has begun by then, so
 * the connection closes, and the client's next fetch takes the way of `readLog`.
 */

import { BATCH_HEADER_BYTES, batchRecordCount } from '../../../protocol/record-batch.ts'
import type { BufferPool } from '../../../world/buffer-pool.ts'
import { DiskError } from '../../../world/disk.ts'
import type { StoredBytes } from '../../../world/stored-bytes.ts'
import type { LogRules } from '../rules.ts'
import { BatchChain } from './batch-chain.ts'
import { findBatchStart } from './batch-start.ts'
import { segmentOf } from './log-read.ts'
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
  readonly #chain: BatchChain
  /** The next header, of which the pieces so far have had `#headerBytes`. */
  readonly #header = new Uint8Array(BATCH_HEADER_BYTES)
  #headerBytes = 0

  constructor(segment: Segment, from: number, end: Boundary) {
    this.length = end.position - from
    this.endOffset = end.offset
    this.#segment = segment
    this.#from = from
    this.#cuts = segment.cuts
    this.#chain = new BatchChain(segment, from)
  }

  read(position: number, into: Uint8Array, done: (error: DiskError | undefined) => void): void {
    const { file } = this.#segment
    file.read(this.#from + position, into, (error, count) => {
      if (error !== undefined) {
        if (error.code !== 'CLOSED') this.#segment.noteReadFailure(error)
        done(error)
      } else if (this.#segment.cuts !== this.#cuts) {
        done(new DiskError('CLOSED', file.path, `${file.path} was truncated while its records were being sent`))
      } else if (count < into.length || !this.#hasValidHeaders(into, this.#from + position)) {
        // Only `readLog` can tell which batch it is, because a wrong length shows in the next one.
        const damage = new DiskError('CORRUPT', file.path, `${file.path} has a corrupt batch`)
        this.#segment.noteReadFailure(damage)
        done(damage)
      } else done(undefined)
    })
  }

  /** Checks the headers in a piece that was read at `from`. Pieces are read in order, and may split a header. */
  #hasValidHeaders(piece: Uint8Array, from: number): boolean {
    const chain = this.#chain
    for (let at = chain.position + this.#headerBytes - from; at >= 0 && at < piece.length; at = chain.position - from) {
      const isSplit = this.#headerBytes > 0 || at + BATCH_HEADER_BYTES > piece.length
      if (isSplit) {
        const part = piece.subarray(at, at + BATCH_HEADER_BYTES - this.#headerBytes)
        this.#header.set(part, this.#headerBytes)
        this.#headerBytes = (this.#headerBytes + part.length) % BATCH_HEADER_BYTES
        if (this.#headerBytes > 0) break
      }
      const isValid = isSplit ? chain.pass(this.#header, 0) : chain.pass(piece, at)
      const left = this.#from + this.length - chain.position
      if (!isValid || (left !== 0 && left < BATCH_HEADER_BYTES)) return false
    }
    return true
  }
}

/**
 * Locates the batches. The result is undefined if there are too few bytes, if they may all be empty, or if a read has failed
 * in their segment; the caller then uses `readLog`, which skips empty batches and reports errors. `done` is called
 * asynchronously, unless the segment has failed before.
 */
export function findBatches(
  rules: LogRules,
  segments: readonly Segment[],
  search: BatchSearch,
  done: (found: StoredBatches | undefined) => void,
): void {
  const { offset, upTo, bytesMin, bytesMax, buffers } = search
  const segment = segmentOf(segments, offset)
  if (segment.readFailure !== undefined) return done(undefined)
  const { cuts } = segment
  findBatchStart({ segment, offset, buffers, checksHeader: true }, (start) => {
    if (start === undefined || segment.cuts !== cuts) return done(undefined)
    const end = boundaryBefore(segment, start + bytesMax, rules.shownEnd(upTo, segment.endOffset))
    if (end.position - start < bytesMin) return done(undefined)
    const found = new StoredBatches(segment, start, end)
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
