/**
 * Reads what is left of an invalid batch at the end of a segment, where no later batch shows how it has ended. Its header, and the lengths
 * of its records unless they are compressed, must then confirm each other.
 */

import {
  BATCH_HEADER_BYTES,
  batchBytes,
  batchCompression,
  batchLastOffsetDelta,
  batchMagic,
  batchRecordCount,
  MAGIC,
} from '../../../protocol/record-batch.ts'
import { numberOf, shortVarint, sizeOf, TOO_LONG } from '../../../protocol/short-varint.ts'

/** Whether a batch that is longer than these bytes may be a valid one whose end is missing. Otherwise its length is wrong. */
export function isCutShort(bytes: Uint8Array): boolean {
  const recordCount = batchRecordCount(bytes, 0)
  const compression = batchCompression(bytes, 0)
  if (batchMagic(bytes, 0) !== MAGIC || compression === undefined) return false
  if (recordCount < 1 || recordCount > batchLastOffsetDelta(bytes, 0) + 1) return false
  if (compression !== 'none') return true
  const { count, end } = walkRecords(bytes)
  return end !== undefined && end <= batchBytes(bytes, 0) && count < recordCount
}

/** Whether the header's two counts agree, or the records fill the bytes exactly. Random bytes hardly ever do either. */
export function looksLikeBatch(bytes: Uint8Array): boolean {
  const { inHeader, walked } = countsOf(bytes)
  return walked > 0 || (inHeader[0] > 0 && inHeader[0] === inHeader[1])
}

/**
 * How many offsets the batch in exactly these bytes has had. If no two counts agree, it is the largest one that is possible, because
 * followers would truncate what a smaller one leaves out.
 */
export function countOffsets(bytes: Uint8Array): number {
  const { inHeader, walked } = countsOf(bytes)
  const counts = [...inHeader, walked].filter((count) => count > 0)
  const confirmed = counts.find((count, at) => counts.includes(count, at + 1))
  return confirmed ?? Math.max(1, ...counts.filter((count) => count <= bytes.length))
}

/** `walked` is 0 unless the records end where the bytes do. */
function countsOf(bytes: Uint8Array): { readonly inHeader: readonly [number, number]; readonly walked: number } {
  const { count, end } = walkRecords(bytes)
  const walked = end === bytes.length ? count : 0
  return { inHeader: [batchRecordCount(bytes, 0), batchLastOffsetDelta(bytes, 0) + 1], walked }
}

/**
 * Counts the whole records by their lengths. `end` is where the last one that begins in the bytes ends at the earliest, or undefined
 * after a length that no record has.
 */
function walkRecords(bytes: Uint8Array): { readonly count: number; readonly end: number | undefined } {
  let count = 0
  for (let at = BATCH_HEADER_BYTES; at < bytes.length; count++) {
    const length = shortVarint(bytes, at)
    if (length === TOO_LONG || at + sizeOf(length) > bytes.length) return { count, end: bytes.length + 1 }
    if (numberOf(length) <= 0) return { count, end: undefined }
    at += sizeOf(length) + numberOf(length)
    if (at > bytes.length) return { count, end: at }
  }
  return { count, end: bytes.length }
}
