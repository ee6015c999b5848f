/**
 * The fast path of record validation. It accepts only valid records whose varints have at most three bytes, and explains
 * nothing. `src/protocol/record-batch-validation.ts` examines every other batch, and `src/protocol/records.ts` has the format.
 * It is in this module because a world's threads run it too.
 *
 * Varints stay in zigzag form: 1 is the length of null, another odd number is negative, and an even one is twice its value.
 * A byte past the end reads as undefined, which the position checks then refuse.
 */

import type { Steps } from './steps.ts'

/** The earliest and the latest timestamp of a batch's records, relative to its base timestamp. */
export interface TimestampDeltas {
  readonly min: number
  readonly max: number
}

export interface OrdinaryRecords extends TimestampDeltas {
  /** Whether every record has a key. */
  readonly hasKeys: boolean
}

/** A scan that has reached the record with this index, at this position. */
interface Scan {
  index: number
  at: number
  min: number
  max: number
  hasKeys: boolean
}

const STEP_BYTES = 512 * 1024
/** The smallest varint of four bytes. */
const LONG = 0x20_0000
const NULL = 1

/** Returns undefined unless `records` is exactly `count` ordinary records, with the offset deltas 0, 1, 2 and so on. */
export function* scanOrdinaryRecords(records: Uint8Array, count: number): Steps<OrdinaryRecords | undefined> {
  const scan = { index: 0, at: 0, min: LONG, max: -LONG, hasKeys: true }
  while (scanStep(records, count, scan)) {
    if (scan.index >= count) return scan.at === records.length ? scan : undefined
    yield
  }
  return undefined
}

/** Returns false at a record that is not ordinary. */
function scanStep(records: Uint8Array, count: number, scan: Scan): boolean {
  let { index, at, min, max } = scan
  for (const stepEnd = at + STEP_BYTES; index < count && at < stepEnd; index++) {
    // Each varint is decoded in place, because the engine inlines too few calls. That makes the loop twice as fast.
    let length = records[at++]!
    if (length > 0x7f) length = (length & 0x7f) | (records[at++]! << 7)
    if (length > 0x3fff) length = (length & 0x3fff) | (records[at++]! << 14)
    const end = at + (length >> 1)
    // The attributes are unused.
    at++
    let time = records[at++]!
    if (time > 0x7f) time = (time & 0x7f) | (records[at++]! << 7)
    if (time > 0x3fff) time = (time & 0x3fff) | (records[at++]! << 14)
    let delta = records[at++]!
    if (delta > 0x7f) delta = (delta & 0x7f) | (records[at++]! << 7)
    if (delta > 0x3fff) delta = (delta & 0x3fff) | (records[at++]! << 14)
    if ((length | time | delta) >= LONG || (length & 1) === 1 || delta !== 2 * index) return false
    if (records[at] === NULL) scan.hasKeys = false
    at = afterField(records, afterField(records, at))
    at = records[at] === 0 ? at + 1 : afterHeaders(records, at)
    // Positions only ascend, so this also shows that everything was read within the record.
    if (at !== end || end > records.length) return false
    time = (time >> 1) ^ -(time & 1)
    if (time < min) min = time
    if (time > max) max = time
  }
  scan.index = index
  scan.at = at
  scan.min = min
  scan.max = max
  return true
}

/** Returns the end of a length and its bytes, or a position after the records if they are not ordinary. */
function afterField(records: Uint8Array, start: number): number {
  let at = start
  let length = records[at++]!
  if (length === NULL) return at
  if (length > 0x7f) length = (length & 0x7f) | (records[at++]! << 7)
  if (length > 0x3fff) length = (length & 0x3fff) | (records[at++]! << 14)
  return length >= LONG || (length & 1) === 1 ? records.length + 1 : at + (length >> 1)
}

/** Returns the end of up to 63 headers and their count, or a position after the records if they are not ordinary. */
export function afterHeaders(records: Uint8Array, start: number): number {
  const count = records[start]!
  if ((count & 0x81) !== 0) return records.length + 1
  let at = start + 1
  for (let left = count >> 1; left > 0; left--) {
    if (records[at] === NULL) return records.length + 1
    at = afterField(records, afterField(records, at))
  }
  return at
}
