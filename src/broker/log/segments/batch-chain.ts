/**
 * Follows the batch headers of a loaded segment, and notices if they are damaged.
 *
 * No checksum covers a batch's length and base offset, and a reader that trusted them would stall or skip records. So each header
 * must fit the segment and follow the one before. The records are not verified: as in Kafka, that is left to whoever decodes them.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchLastOffsetDelta,
  batchMagic,
  batchRecordCount,
  MAGIC,
} from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import type { Codecs } from '../../../world/codecs.ts'
import { DiskError } from '../../../world/disk.ts'
import { type Scan, scanBatches } from './scan.ts'
import type { Segment } from './segment.ts'

/** It knows the segment as it was at its creation, so create it when the read begins. */
export class BatchChain {
  readonly #segment: Segment
  readonly #bytes: number
  readonly #batchesEnd: number
  readonly #cuts: number
  #position: number
  /** The offset after the last batch that was passed. It is unknown at an index entry. */
  #nextOffset: number | undefined
  #isAfterGap = false

  /** A batch must start at `position`. */
  constructor(segment: Segment, position: number) {
    this.#segment = segment
    this.#bytes = segment.bytes
    this.#batchesEnd = segment.batchesEnd
    this.#cuts = segment.cuts
    this.#position = position
    this.#nextOffset = position === 0 ? segment.baseOffset : undefined
  }

  /** Where the next batch starts. */
  get position(): number {
    return this.#position
  }

  /** Moves past the next batch, whose header is at `at`. Returns false, and stays, if that header cannot be right. */
  pass(bytes: Uint8Array, at: number): boolean {
    const size = batchBytes(bytes, at)
    const base = batchBaseOffset(bytes, at)
    const end = base + batchLastOffsetDelta(bytes, at) + 1
    const left = this.#bytes - this.#position - size
    const fits = left === 0 ? end === this.#batchesEnd : left >= BATCH_HEADER_BYTES && end < this.#batchesEnd
    const follows =
      base >= (this.#nextOffset ?? this.#segment.baseOffset) && end - base >= Math.max(batchRecordCount(bytes, at), 1)
    if (size < BATCH_HEADER_BYTES || batchMagic(bytes, at) !== MAGIC || !fits || !follows) return false
    this.#isAfterGap = base > (this.#nextOffset ?? base)
    this.#position += size
    this.#nextOffset = end
    return true
  }

  /**
   * Passes the batches in the first `count` bytes, and returns the size of those that can be trusted. A wrong length shows only in
   * what follows it, so a batch counts if the next header or the segment's end is in sight. If that header does not continue
   * the batch, the batch's checksum decides.
   */
  passAll(bytes: Uint8Array, count: number, codecs: Codecs): { readonly trusted: number; readonly isDamaged: boolean } {
    const from = this.#position
    let previous = 0
    for (let at = 0; at + BATCH_HEADER_BYTES <= count; at = this.#position - from) {
      const isValid = this.pass(bytes, at)
      if (at > 0 && (!isValid || this.#isAfterGap)) {
        // A base offset that is too high leaves a gap before its batch, and overlaps the next one.
        const isShifted = !isValid && this.#isAfterGap && batchBaseOffset(bytes, at) < this.#nextOffset!
        if (isShifted || checkBatchFrame(bytes, previous, at, codecs.crc32c))
          return { trusted: previous, isDamaged: true }
      }
      if (!isValid) return { trusted: at, isDamaged: true }
      previous = at
    }
    if (this.#position === this.#bytes && from + count === this.#bytes) return { trusted: count, isDamaged: false }
    // No batch spans an index entry. This keeps a wrong length from causing a huge read.
    const { offsets } = this.#segment
    const indexed = offsets.valueAt(offsets.floorOfValue(from + previous) + 1) ?? Infinity
    return { trusted: previous, isDamaged: this.#position > indexed || count < bytes.length }
  }

  /** Notes a damaged batch in its segment, and returns the error. Undefined if a truncation during the read explains the bytes. */
  damageAt(position: number): DiskError | undefined {
    const segment = this.#segment
    if (segment.cuts !== this.#cuts) return undefined
    const { offsets, file, endOffset } = segment
    const readable = offsets.keyAt(offsets.floorOfValue(position) + 1) ?? endOffset
    const message = `${file.path} is corrupt at byte ${position}: a batch has a wrong length or wrong offsets, and reading can resume at offset ${readable}`
    const error = new DiskError('CORRUPT', file.path, message)
    segment.noteReadFailure(error)
    return error
  }
}

/** Like `scanBatches`, up to the end of a loaded segment. It fails with `CORRUPT` if it meets a damaged header. */
export function scanSegment(
  segment: Segment,
  from: number,
  visit: (bytes: Uint8Array, at: number) => boolean,
  done: (error: DiskError | undefined, position: number) => void,
): void {
  const chain = new BatchChain(segment, from)
  const until = segment.bytes
  let goesOn = true
  const visitIntact: Scan['visit'] = (bytes, at) => {
    if (!chain.pass(bytes, at)) return false
    goesOn = visit(bytes, at)
    return goesOn
  }
  scanBatches({ source: segment, from, until, visit: visitIntact }, (error, position) =>
    done(error ?? (goesOn && position < until ? chain.damageAt(position) : undefined), position),
  )
}

/** The error code for a request whose read has failed. Clients retry a storage error, and report corruption. */
export function codeOfFailedRead({ code }: DiskError): ErrorCode {
  return code === 'CORRUPT' ? errorCode.CORRUPT_MESSAGE : errorCode.KAFKA_STORAGE_ERROR
}
