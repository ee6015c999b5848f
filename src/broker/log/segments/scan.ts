/**
 * Scans the batches of a `.log` file in order, one chunk at a time.
 *
 * Only each batch's size is checked; the visitor validates the rest. The scan ends when too few bytes remain for a
 * header, or a size is invalid or reaches past the end.
 */

import { type EndTxnMarker, readEndTxnMarker } from '../../../protocol/control-records.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
} from '../../../protocol/record-batch.ts'
import { DiskError, type DiskFile } from '../../../world/disk.ts'
import { asDiskError } from '../files.ts'

/** The size of one read if the file's owner does not choose one. */
const READ_BYTES = 64 * 1024

export interface Scan {
  /** The file's owner. It is asked for the file before each read, because renaming a segment reopens its file. */
  readonly source: { readonly file: DiskFile; readonly readBytes?: number; readonly baseOffset?: number }
  /** A position at which a batch starts. */
  readonly from: number
  /** The walk sees no byte at or past this position. */
  readonly until: number
  /**
   * Visits the batch at `[at, end)` of `bytes`, which is at `position` in the file. Returning false ends the scan
   * before it. If the batch does not continue the offsets of the one before, `bytes` also has the next header.
   */
  visit(bytes: Uint8Array, at: number, end: number, position: number): boolean
}

/** `done` gets the position of the first byte that no visited batch covers. */
export function scanBatches(scan: Scan, done: (error: DiskError | undefined, position: number) => void): void {
  new BatchScan(scan, done).readOn(scan.from)
}

/** The transaction marker in the batch, or undefined if it has none. */
export function markerIn(bytes: Uint8Array, at: number, header: BatchHeader): EndTxnMarker | undefined {
  return header.isControl && header.producerId >= 0 ? readEndTxnMarker(bytes, at) : undefined
}

class BatchScan {
  readonly #scan: Scan
  readonly #done: (error: DiskError | undefined, position: number) => void
  #buffer = new Uint8Array(0)
  #nextOffset: number | undefined

  constructor(scan: Scan, done: (error: DiskError | undefined, position: number) => void) {
    this.#scan = scan
    this.#done = done
    this.#nextOffset = scan.source.baseOffset
  }

  readOn(position: number, bytesMin = 0): void {
    const want = Math.max(bytesMin, this.#scan.source.readBytes ?? READ_BYTES)
    const bytes = Math.min(want, this.#scan.until - position)
    if (bytes < BATCH_HEADER_BYTES) return this.#done(undefined, position)
    if (this.#buffer.length < bytes) this.#buffer = new Uint8Array(bytes)
    this.#scan.source.file.read(position, this.#buffer.subarray(0, bytes), (error, count) => {
      if (error !== undefined) this.#done(error, position)
      else this.#walk(position, count, count < bytes)
    })
  }

  /** `isEnd` means that the read was short, so the file ends here whatever its reported size. */
  #walk(start: number, count: number, isEnd: boolean): void {
    const bytes = this.#buffer.subarray(0, count)
    let at = 0
    while (at + BATCH_HEADER_BYTES <= count) {
      const size = batchBytes(bytes, at)
      const position = start + at
      if (size < BATCH_HEADER_BYTES || position + size > this.#scan.until) return this.#done(undefined, position)
      const looksAhead = !isEnd && batchBaseOffset(bytes, at) !== this.#nextOffset
      const needed = Math.min(size + (looksAhead ? BATCH_HEADER_BYTES : 0), this.#scan.until - position)
      if (at + needed > count) return isEnd ? this.#done(undefined, position) : this.readOn(position, needed)
      this.#nextOffset = batchLastOffset(bytes, at) + 1
      const verdict = this.#visit(bytes, at, at + size, position)
      if (verdict instanceof DiskError) return this.#done(verdict, position)
      if (!verdict) return this.#done(undefined, position)
      at += size
    }
    if (at === 0 || isEnd) return this.#done(undefined, start + at)
    this.readOn(start + at)
  }

  /** A visitor that rebuilds an index writes to the disk, so it can throw a `DiskError`. */
  #visit(bytes: Uint8Array, at: number, end: number, position: number): boolean | DiskError {
    try {
      return this.#scan.visit(bytes, at, end, position)
    } catch (error) {
      return asDiskError(error)
    }
  }
}
