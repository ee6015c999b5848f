/**
 * Finds the one wrong byte of a batch from its checksum. That tells damage at rest from a write that a power loss has torn, which
 * leaves whole sectors zero. The result is only evidence: in a large batch, other damage can match by chance, so no corrected record
 * is ever stored or returned.
 */

import { BATCH_FIELD, batchCrc } from '../../../protocol/record-batch.ts'
import type { Codecs } from '../../../world/codecs.ts'

const SECTOR_BYTES = 512
/** CRC-32C, reflected. */
const POLYNOMIAL = 0x82f63b78

/** The index of a byte, and the bits of it that are wrong. */
export interface WrongByte {
  readonly index: number
  readonly bits: number
}

/** `batch` is exactly one batch with a wrong checksum, which begins at `position` of its file. Takes time linear in its size. */
export function findWrongByte(batch: Uint8Array, position: number, { crc32c }: Codecs): WrongByte | undefined {
  const candidates = explanationsOf(batch, crc32c(batch, BATCH_FIELD.attributes, batch.length) ^ batchCrc(batch, 0))
  const flip = candidates.find(({ bits }) => (bits & (bits - 1)) === 0)
  if (flip !== undefined) return isZeroSector(batch, position, flip.index) ? undefined : flip
  // A byte matches by chance 32 times as often as a bit.
  return candidates.length === 1 && !hasZeroSector(batch, position) ? candidates[0] : undefined
}

/** Whether these bytes, which begin at `position` of their file, are all zeros in some sector. */
export function hasZeroSector(bytes: Uint8Array, position: number): boolean {
  for (let index = 0; index < bytes.length; index = sectorStart(position + index) + SECTOR_BYTES - position) {
    if (isZeroSector(bytes, position, index)) return true
  }
  return false
}

/** Whether the batch has only zeros in the sector of this byte. */
export function isZeroSector(batch: Uint8Array, position: number, index: number): boolean {
  const start = sectorStart(position + index) - position
  return batch.subarray(Math.max(start, 0), start + SECTOR_BYTES).every((byte) => byte === 0)
}

export function sectorStart(position: number): number {
  return position - (position % SECTOR_BYTES)
}

/** A CRC is linear, so running it backwards on the difference of two checksums arrives at the difference of the bytes. */
function explanationsOf(batch: Uint8Array, difference: number): WrongByte[] {
  const found: WrongByte[] = []
  for (let byte = 0; byte < 4; byte++) {
    const shift = 24 - 8 * byte
    if ((difference & ~(0xff << shift)) === 0) found.push({ index: BATCH_FIELD.crc + byte, bits: difference >>> shift })
  }
  let state = difference
  for (let index = batch.length - 1; index >= BATCH_FIELD.attributes; index--) {
    for (let bit = 0; bit < 8; bit++) state = state < 0 ? ((state ^ POLYNOMIAL) << 1) | 1 : state << 1
    if (state >>> 8 === 0) found.push({ index, bits: state })
  }
  return found
}
