/**
 * Follows the batches of a loaded segment, and notices if they are damaged. It ends at the first damage that is already known.
 *
 * No checksum covers a batch's length and base offset, and a reader that trusted them would stall or skip records. So each header
 * must fit the segment and its index, and follow the one before. Nothing covers the leader epoch either, but the log knows it.
 */

import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  batchRecordCount,
  MAGIC,
} from '../../../protocol/record-batch.ts'
import { writeInt32 } from '../../../protocol/record-batch-patch.ts'
import type { Codecs } from '../../../world/codecs.ts'
import { DiskError } from '../../../world/disk.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import { epochIn } from '../leader-epochs.ts'
import { type Damage, describeDamage } from './damage.ts'
import { type Scan, scanBatches } from './scan.ts'
import type { Segment } from './segment.ts'

/** It knows the segment as it was at its creation, so create it when the read begins. */
export class BatchChain {
  /** The position at which the chain ends, and the damage there, unless that is the end of the segment. */
  readonly until: number
  readonly damage: Damage | undefined
  readonly #segment: Segment
  readonly #epochs: readonly EpochEntry[]
  readonly #endOffset: number
  readonly #cuts: number
  #position: number
  /** The offset after the last batch that was passed. It is unknown inside the segment until then. */
  #nextOffset: number | undefined
  /** The last offset of the first batch, if the index has it. */
  #indexedOffset: number | undefined
  #isAfterGap = false

  /** A batch must start at `position`. Without `epochs`, the leader epochs of the batches are not looked at. */
  constructor(segment: Segment, position: number, epochs: readonly EpochEntry[] = []) {
    const { offsets } = segment
    const entry = offsets.floorOfValue(position)
    this.damage = segment.damageFrom(position)
    this.until = this.damage?.position ?? segment.bytes
    this.#segment = segment
    this.#epochs = epochs
    this.#endOffset = this.damage?.header.baseOffset ?? segment.batchesEnd
    this.#cuts = segment.cuts
    this.#position = position
    this.#nextOffset = position === 0 ? segment.baseOffset : undefined
    this.#indexedOffset = offsets.valueAt(entry) === position ? offsets.keyAt(entry) : undefined
  }

  /** Where the next batch starts. */
  get position(): number {
    return this.#position
  }

  /** Whether only the next header can show that the base offset of the last batch is not too high. */
  get isAfterGap(): boolean {
    return this.#isAfterGap && this.#position < this.until
  }

  /** Moves past the next batch, whose header is at `at`. Returns false, and stays, if that header cannot be right. */
  pass(bytes: Uint8Array, at: number): boolean {
    const size = batchBytes(bytes, at)
    const base = batchBaseOffset(bytes, at)
    const end = base + batchLastOffsetDelta(bytes, at) + 1
    const left = this.until - this.#position - size
    const isLast = this.damage === undefined ? end === this.#endOffset : end <= this.#endOffset
    const fits = left === 0 ? isLast : left >= BATCH_HEADER_BYTES && end < this.#endOffset
    const follows =
      base >= (this.#nextOffset ?? this.#segment.baseOffset) && end - base >= Math.max(batchRecordCount(bytes, at), 1)
    const isIndexed = (this.#indexedOffset ?? end - 1) === end - 1
    if (size < BATCH_HEADER_BYTES || batchMagic(bytes, at) !== MAGIC || !fits || !follows || !isIndexed) return false
    this.#isAfterGap = base !== this.#nextOffset && this.#indexedOffset === undefined
    this.#position += size
    this.#nextOffset = end
    this.#indexedOffset = undefined
    return true
  }

  /** The leader epoch that the batch at `at` must have. */
  epochOf(bytes: Uint8Array, at: number): number {
    const epoch = epochIn(this.#epochs, batchBaseOffset(bytes, at))
    return epoch < 0 ? batchLeaderEpoch(bytes, at) : epoch
  }

  /**
   * Passes the batches in the first `count` bytes, and returns the size of those that can be trusted. A wrong length or offset may show
   * only in what follows, so a batch counts if the next header or the end is in sight. With `codecs`, its checksum must match too. A
   * wrong leader epoch is corrected in the bytes.
   */
  passAll(
    bytes: Uint8Array,
    count: number,
    codecs: Codecs | undefined,
  ): { readonly trusted: number; readonly isDamaged: boolean } {
    const from = this.#position
    let previous = 0
    for (let at = 0; at + BATCH_HEADER_BYTES <= count; at = this.#position - from) {
      if (!this.pass(bytes, at)) return { trusted: previous, isDamaged: true }
      const end = this.#position - from
      if (end <= count && codecs !== undefined && !hasChecksum(bytes, at, end, codecs))
        return { trusted: at, isDamaged: true }
      writeInt32(bytes, at + BATCH_FIELD.leaderEpoch, this.epochOf(bytes, at))
      previous = at
    }
    if (this.#position === this.until && from + count === this.until) return { trusted: count, isDamaged: false }
    // No batch spans an index entry. This keeps a wrong length from causing a huge read.
    const { offsets } = this.#segment
    const indexed = offsets.valueAt(offsets.floorOfValue(from + previous) + 1) ?? Infinity
    return { trusted: previous, isDamaged: this.#position > indexed || count < bytes.length }
  }

  /**
   * The error of a read that cannot go on at this position. Damage that is not known yet makes an inspection of the segment due.
   * Undefined if a truncation during the read explains the bytes.
   */
  failureAt(position: number): DiskError | undefined {
    const segment = this.#segment
    const { path } = segment.file
    if (segment.cuts !== this.#cuts) return undefined
    if (position === this.damage?.position) return new DiskError('CORRUPT', path, describeDamage(path, this.damage))
    const error = new DiskError('CORRUPT', path, `${path} has a corrupt batch at or after byte ${position}`)
    segment.noteFailedRead(error)
    return error
  }
}

function hasChecksum(bytes: Uint8Array, at: number, end: number, { crc32c }: Codecs): boolean {
  return crc32c(bytes, at + BATCH_FIELD.attributes, end) === batchCrc(bytes, at)
}

export interface SegmentScan {
  readonly segment: Segment
  readonly from: number
  readonly codecs: Codecs
}

/** Like `scanBatches`, up to the end of a loaded segment. It verifies each batch, and fails with `CORRUPT` at damage. */
export function scanSegment(
  { segment, from, codecs }: SegmentScan,
  visit: (bytes: Uint8Array, at: number) => boolean,
  done: (error: DiskError | undefined, position: number) => void,
): void {
  const chain = new BatchChain(segment, from)
  const { until, damage } = chain
  let goesOn = true
  const visitIntact: Scan['visit'] = (bytes, at, end) => {
    if (!chain.pass(bytes, at) || !hasChecksum(bytes, at, end, codecs)) return false
    const lastOffset = batchBaseOffset(bytes, at) + batchLastOffsetDelta(bytes, at)
    if (chain.isAfterGap && end + BATCH_HEADER_BYTES <= bytes.length && batchBaseOffset(bytes, end) <= lastOffset)
      return false
    goesOn = visit(bytes, at)
    return goesOn
  }
  scanBatches({ source: segment, from, until, visit: visitIntact }, (error, position) => {
    const isStuck = goesOn && (position < until || damage !== undefined)
    done(error ?? (isStuck ? chain.failureAt(position) : undefined), position)
  })
}
