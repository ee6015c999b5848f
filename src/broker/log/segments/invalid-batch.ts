/**
 * Judges the bytes at a place of a segment where no valid batch is.
 *
 * They are _damage_ if they were flushed, if one wrong byte explains them, or if they are a complete batch in which no zeros look
 * like lost sectors. Otherwise they may be a torn write. No checksum covers a batch's base offset, length and magic, so those are
 * judged by the batches around it, and at the end of the file by its own records (`last-batch.ts`).
 */

import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchMagic,
  LOG_OVERHEAD,
  MAGIC,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import { writeInt32, writeInt64 } from '../../../protocol/record-batch-patch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { type Damage, unknownBatches } from './damage.ts'
import { countOffsets, looksLikeBatch } from './last-batch.ts'
import { isInReach } from './roll.ts'
import { markerIn } from './scan.ts'
import type { Segment } from './segment.ts'
import { findWrongByte, hasZeroSector, isZeroSector, sectorStart } from './wrong-byte.ts'

/** So many zeros at the end of a batch may be what an interrupted write has left out. */
const TORN_END_BYTES = 16
/** A multiple of the size of a sector. */
const ZERO_SEARCH_BYTES = 64 * 1024

/** A position in a segment, and the offset that belongs there. */
export interface Place {
  readonly position: number
  readonly offset: number
}

/** What is known about a segment, apart from its bytes. */
export interface KnownSegment {
  readonly world: World
  readonly segment: Pick<Segment, 'file' | 'bytes' | 'baseOffset' | 'readBytes'>
  /** The batches that begin below this offset were flushed. */
  readonly flushedEnd: number
  /** The base offset of the next segment, if there is one. */
  readonly nextBase?: number | undefined
  /** Whether the unflushed end of the file may be part of the longer batch that it announces. Default: always. */
  readonly isCutShort?: (bytes: Uint8Array) => boolean
  /** Whether this batch may follow a gap that begins at `gapFrom`. */
  readonly mayFollowGap: (header: BatchHeader, gapFrom: number) => boolean
}

/** The first valid batch after a place that has none. @throws {DiskError} on a read error. */
export function findBatchAfter(
  world: World,
  segment: KnownSegment['segment'],
  place: Place,
): Promise<Place | undefined> {
  const known = { world, segment, flushedEnd: 0, mayFollowGap: () => false }
  return new InvalidBatch(known, place, segment.bytes).nextBatch()
}

export class InvalidBatch {
  readonly #known: KnownSegment
  readonly #position: number
  readonly #offset: number
  readonly #until: number
  /** Whether its offsets overlap those of a neighbor. Either may have the wrong offset, and no power loss explains that. */
  readonly #isOverlapping: boolean

  /** The bytes from the position `until` on are ignored. */
  constructor(known: KnownSegment, { position, offset }: Place, until: number, isOverlapping = false) {
    this.#known = known
    this.#position = position
    this.#offset = offset
    this.#until = until
    this.#isOverlapping = isOverlapping
  }

  /** Undefined if it may be a torn write. @throws {DiskError} on a read error. */
  async damage(): Promise<Damage | undefined> {
    const position = this.#position
    const header = readBatchHeader(await this.#read(position, BATCH_HEADER_BYTES), 0)
    const isFlushed = this.#offset < this.#known.flushedEnd
    const ofSize = await this.#withOneWrongByte(header, isFlushed)
    if (ofSize !== undefined) return ofSize
    if (!isFlushed && header.magic !== MAGIC && (await this.#hasZeroSector(header, position + BATCH_HEADER_BYTES)))
      return undefined
    const next = await this.nextBatch()
    const ofLength = await this.#withWrongLength(header, (next?.position ?? this.#until) - position)
    if (ofLength !== undefined) return ofLength
    const end = isFlushed ? next : await this.#endUnlessTorn(header, next)
    return end && unknownBatches(position, end.position, this.#offset, end.offset)
  }

  /**
   * The end of unflushed bytes that are wrong, unless a power loss explains them. That cuts a file short or leaves zeros in it. A valid
   * batch at the wrong offset may follow a gap whose marker was lost.
   */
  async #endUnlessTorn(header: BatchHeader, next: Place | undefined): Promise<Place | undefined> {
    if (this.#fits(header) && this.#isValid(await this.#read(this.#position, header.sizeBytes))) return undefined
    for (const end of next === undefined ? await this.#endsOfLast(header) : [next]) {
      const last = await this.#read(Math.max(end.position - TORN_END_BYTES, 0), TORN_END_BYTES)
      if (last.some((byte) => byte !== 0) && !(await this.#hasZeroSector(header, end.position))) return end
    }
    return undefined
  }

  /** Where a batch may end if no valid one follows it, with the likelier place first. There is none in a cut batch or in garbage. */
  async #endsOfLast(header: BatchHeader): Promise<Place[]> {
    const { world, segment, nextBase = 0, isCutShort } = this.#known
    const rest = await this.#read(this.#position, this.#until - this.#position)
    const isInPlace = header.baseOffset >= this.#offset && isInReach(segment.baseOffset, header.baseOffset)
    if (!isInPlace && !looksLikeBatch(rest)) return []
    const isWhole = world.codecs.crc32c(rest, BATCH_FIELD.attributes, rest.length) === header.crc
    if (header.sizeBytes > rest.length && !isWhole && isCutShort?.(rest) !== false) return []
    const offset = nextBase > this.#offset ? nextBase : this.#offset + countOffsets(rest)
    const ofFile = { position: this.#until, offset }
    if (!this.#fits(header) || header.sizeBytes === rest.length) return [ofFile]
    const position = this.#position + header.sizeBytes
    const own = { position, offset: this.#offset + countOffsets(rest.subarray(0, header.sizeBytes)) }
    const after = await this.#headerAt(position)
    return after !== undefined && (this.#mayBeLater(after, 0) || looksLikeBatch(after)) ? [own] : [ofFile, own]
  }

  /** Whether a batch of this size can be here. */
  #fits({ sizeBytes }: BatchHeader): boolean {
    return sizeBytes >= BATCH_HEADER_BYTES && this.#position + sizeBytes <= this.#until
  }

  /** Whether the bytes from here to `end` are all zeros in some sector that has more than a right base offset. */
  async #hasZeroSector({ baseOffset }: BatchHeader, end: number): Promise<boolean> {
    const step = ZERO_SEARCH_BYTES
    const skipped = baseOffset === this.#offset ? BATCH_FIELD.batchLength : 0
    const start = Math.max(this.#position, sectorStart(this.#position + skipped))
    for (let from = start; from < end; from += step - (from % step)) {
      if (hasZeroSector(await this.#read(from, Math.min(end - from, step - (from % step))), from)) return true
    }
    return false
  }

  /** The batch, if its length is right and another byte is wrong. */
  async #withOneWrongByte(header: BatchHeader, isFlushed: boolean): Promise<Damage | undefined> {
    const position = this.#position
    const end = position + header.sizeBytes
    if (!this.#fits(header)) return undefined
    const after = await this.#headerAt(end)
    if (after !== undefined && !this.#mayBeLater(after, 0)) return undefined
    const { codecs } = this.#known.world
    const batch = await this.#read(position, header.sizeBytes)
    if (codecs.crc32c(batch, BATCH_FIELD.attributes, batch.length) !== header.crc) {
      const wrong = findWrongByte(batch, position, codecs)
      if (wrong === undefined) return undefined
      batch[wrong.index]! ^= wrong.bits
      if (after !== undefined && batchBaseOffset(after, 0) <= batchLastOffset(batch, 0)) return undefined
    } else if (!isFlushed && isZeroSector(batch, position, 0)) {
      return undefined
    } else if (header.magic !== MAGIC) {
      batch[BATCH_FIELD.magic] = MAGIC
    } else {
      writeInt64(batch, BATCH_FIELD.baseOffset, this.#offset)
      const next = after === undefined ? this.#known.nextBase : batchBaseOffset(after, 0)
      // The offset may be right, after a gap whose marker a power loss has taken.
      const isGap = header.baseOffset > this.#offset && isInReach(this.#known.segment.baseOffset, header.baseOffset)
      const mayBeRight = !isFlushed && isGap && !this.#isOverlapping
      const isWrong =
        next === undefined ? differInOneBit(header.baseOffset, this.#offset) : next === batchLastOffset(batch, 0) + 1
      if (mayBeRight && !isWrong) return undefined
      // In a compacted log, its records may have been anywhere before the next batch.
      if (next !== undefined && next > batchLastOffset(batch, 0) + 1 && !header.isControl)
        return unknownBatches(position, end, this.#offset, next)
    }
    return this.#damageOf(batch)
  }

  /** The batch, if it is valid with this size, and only one byte of its length says otherwise. */
  async #withWrongLength(header: BatchHeader, sizeBytes: number): Promise<Damage | undefined> {
    const difference = (header.sizeBytes - LOG_OVERHEAD) ^ (sizeBytes - LOG_OVERHEAD)
    const isOneByte = difference !== 0 && [0, 8, 16, 24].some((shift) => (difference & ~(0xff << shift)) === 0)
    if (!isOneByte || sizeBytes < BATCH_HEADER_BYTES) return undefined
    const batch = await this.#read(this.#position, sizeBytes)
    if (isZeroSector(batch, this.#position, 0)) return undefined
    writeInt32(batch, BATCH_FIELD.batchLength, sizeBytes - LOG_OVERHEAD)
    return this.#damageOf(batch)
  }

  #damageOf(corrected: Uint8Array): Damage | undefined {
    const header = readBatchHeader(corrected, 0)
    const { segment, mayFollowGap } = this.#known
    // The base offset may be wrong as well, and no checksum covers it.
    const follows =
      header.baseOffset === this.#offset || (header.baseOffset > this.#offset && mayFollowGap(header, this.#offset))
    const fits = follows && isInReach(segment.baseOffset, header.lastOffset)
    if (!fits || !this.#isValid(corrected)) return undefined
    return { position: this.#position, header, marker: markerIn(corrected, 0, header) }
  }

  /** The first valid batch after this one. */
  async nextBatch(): Promise<Place | undefined> {
    const { readBytes } = this.#known.segment
    for (let from = this.#position + 1; from + BATCH_HEADER_BYTES <= this.#until; from += readBytes) {
      const bytes = await this.#read(from, Math.min(readBytes + BATCH_HEADER_BYTES - 1, this.#until - from))
      for (let at = 0; at + BATCH_HEADER_BYTES <= bytes.length; at++) {
        if (!this.#mayBeLater(bytes, at) || !(await this.#isBatchAt(from + at, batchBytes(bytes, at)))) continue
        return { position: from + at, offset: batchBaseOffset(bytes, at) }
      }
    }
    return undefined
  }

  /** A record's value may contain a batch. That one is followed by the rest of its record, and not by another header. */
  async #isBatchAt(position: number, sizeBytes: number): Promise<boolean> {
    const end = position + sizeBytes
    const after = await this.#headerAt(end)
    if (after === undefined ? end !== this.#until : !this.#mayBeLater(after, 0)) return false
    return this.#isValid(await this.#read(position, sizeBytes))
  }

  /** Whether this may be the header of a batch after this one. */
  #mayBeLater(bytes: Uint8Array, at: number): boolean {
    if (batchMagic(bytes, at) !== MAGIC || batchBytes(bytes, at) < BATCH_HEADER_BYTES) return false
    const offset = batchBaseOffset(bytes, at)
    return offset > this.#offset && isInReach(this.#known.segment.baseOffset, offset)
  }

  async #headerAt(position: number): Promise<Uint8Array | undefined> {
    return position + BATCH_HEADER_BYTES <= this.#until ? this.#read(position, BATCH_HEADER_BYTES) : undefined
  }

  #isValid(batch: Uint8Array): boolean {
    return checkBatchFrame(batch, 0, batch.length, this.#known.world.codecs.crc32c) === undefined
  }

  /** If the file is shorter than its size says, the rest is zero. */
  async #read(position: number, count: number): Promise<Uint8Array> {
    const { world, segment } = this.#known
    const bytes = new Uint8Array(count)
    await promised<number>(world.promises, (done) => segment.file.read(position, bytes, done))
    return bytes
  }
}

function differInOneBit(one: number, other: number): boolean {
  const difference = BigInt(one) ^ BigInt(other)
  return (difference & (difference - 1n)) === 0n
}
