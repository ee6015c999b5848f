/**
 * The Huffman codes of a DEFLATE block. `src/compression/inflate.ts` describes the format.
 *
 * A code is a table for every value of its next `TABLE_BITS` bits. Longer codes are rare, and are searched bit by bit.
 * ```
 * code:  [entry u32 × 2^TABLE_BITS][count of each length u16 × 16][entry u32 for each symbol, by length]
 * entry: [code length plus extra bits u8][code length, 4 bits][flags, 4 bits][value u16]
 * ```
 */

import { bitsFrom, lowest } from '../bits'

export const IS_LITERAL: u32 = 0x1000
export const IS_END: u32 = 0x2000
export const IS_INVALID: u32 = 0x4000
/** The code is longer than the table's index. */
export const IS_LONG: u32 = 0x8000

const TABLE_BITS: u32 = 10
const COUNTS_AT: usize = 4 << TABLE_BITS
const SORTED_AT: usize = COUNTS_AT + 32

export const LITERAL_CODE = memory.data(4096 + 32 + 288 * 4, 16)
export const DISTANCE_CODE = memory.data(4096 + 32 + 32 * 4, 16)
const LENGTHS = memory.data(320 + 138)
const NEXT = memory.data(16 * 2, 2)
const LENGTH_ORDER = memory.data<u8>([16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15])

/** The entry of each symbol, without its code length. */
const LITERAL_SYMBOLS = memory.data(288 * 4, 4)
const DISTANCE_SYMBOLS = memory.data(32 * 4, 4)
for (let symbol: u32 = 0; symbol < 288; symbol++) {
  const entry = symbol < 256 ? (symbol << 16) | IS_LITERAL : symbol == 256 ? IS_END : IS_INVALID
  store<u32>(LITERAL_SYMBOLS + 4 * symbol, entry)
}
fillRanges(LITERAL_SYMBOLS + 4 * 257, 28, 3, 4)
store<u32>(LITERAL_SYMBOLS + 4 * 285, 258 << 16)
fillRanges(DISTANCE_SYMBOLS, 30, 1, 2)
store<u32>(DISTANCE_SYMBOLS + 4 * 30, IS_INVALID)
store<u32>(DISTANCE_SYMBOLS + 4 * 31, IS_INVALID)

/** The entry for the next bits, which may be `IS_LONG`. */
@inline
export function lookUp(code: usize, bits: u64): u32 {
  return load<u32>(code + (lowest(bits, TABLE_BITS) << 2))
}

/** The entry for a code of any length. */
export function search(code: usize, bits: u64): u32 {
  let value: u32 = 0
  let index: u32 = 0
  for (let length: u32 = 1; length < 16; length++) {
    const count: u32 = load<u16>(code + 2 * length, COUNTS_AT)
    value = (value << 1) | lowest(bits >> (length - 1), 1)
    if (value < count) return load<u32>(code + 4 * (index + value), SORTED_AT)
    value -= count
    index += count
  }
  return IS_INVALID
}

export function buildFixedCodes(): void {
  memory.fill(LENGTHS, 8, 288)
  memory.fill(LENGTHS + 144, 9, 112)
  memory.fill(LENGTHS + 256, 7, 24)
  memory.fill(LENGTHS + 288, 5, 32)
  build(LITERAL_CODE, LENGTHS, 288, LITERAL_SYMBOLS)
  build(DISTANCE_CODE, LENGTHS + 288, 32, DISTANCE_SYMBOLS)
}

/** Reads the codes of a dynamic block. Returns the position after them, or 0 unless they are valid. */
export function readCodes(start: u32, end: u32): u32 {
  const header = bitsFrom(start)
  const literals = lowest(header, 5) + 257
  const distances = lowest(header >> 5, 5) + 1
  if (literals > 286 || distances > 30) return 0
  let position = start + 14
  memory.fill(LENGTHS, 0, 19)
  for (let index: u32 = 0; index < lowest(header >> 10, 4) + 4; index++, position += 3) {
    store<u8>(LENGTHS + load<u8>(LENGTH_ORDER + index), lowest(bitsFrom(position), 3))
  }
  if (!build(DISTANCE_CODE, LENGTHS, 19, LITERAL_SYMBOLS)) return 0
  let count: u32 = 0
  while (count < literals + distances) {
    if (position > end) return 0
    const entry = lookUp(DISTANCE_CODE, bitsFrom(position))
    const symbol = entry >> 16
    position += entry & 0xff
    if (symbol < 16) store<u8>(LENGTHS + count++, symbol)
    else {
      if (symbol == 16 && count == 0) return 0
      const extra: u32 = symbol == 18 ? 7 : symbol - 14
      const times = lowest(bitsFrom(position), extra) + (symbol == 18 ? 11 : 3)
      const length = symbol == 16 ? load<u8>(LENGTHS + count - 1) : 0
      for (const last = count + times; count < last; count++) store<u8>(LENGTHS + count, length)
      position += extra
    }
  }
  if (count > literals + distances || load<u8>(LENGTHS, 256) == 0) return 0
  if (!build(LITERAL_CODE, LENGTHS, literals, LITERAL_SYMBOLS)) return 0
  return build(DISTANCE_CODE, LENGTHS + literals, distances, DISTANCE_SYMBOLS) ? position : 0
}

/** Returns false unless the lengths make a complete code, or a code of distances with at most one symbol, of one bit. */
function build(code: usize, lengths: usize, count: u32, symbols: usize): bool {
  v128.store(code, i32x4.splat(0), COUNTS_AT)
  v128.store(code, i32x4.splat(0), COUNTS_AT + 16)
  for (let symbol: u32 = 0; symbol < count; symbol++) {
    const at = code + 2 * <usize>load<u8>(lengths + symbol)
    if (at > code) store<u16>(at, load<u16>(at, COUNTS_AT) + 1, COUNTS_AT)
  }
  let unused: i32 = 1
  for (let length: u32 = 1, index: u32 = 0; length < 16; length++) {
    const ofLength: u32 = load<u16>(code + 2 * length, COUNTS_AT)
    store<u16>(NEXT + 2 * length, index)
    index += ofLength
    unused = 2 * unused - ofLength
  }
  const isSingle = unused == 0x8000 - 0x4000 * <i32>load<u16>(code + 2, COUNTS_AT) && unused > 0
  if (unused != 0 && !(isSingle && symbols == DISTANCE_SYMBOLS)) return false
  for (let symbol: u32 = 0; symbol < count; symbol++) {
    const length: u32 = load<u8>(lengths + symbol)
    if (length == 0) continue
    const index: u32 = load<u16>(NEXT + 2 * length)
    store<u16>(NEXT + 2 * length, index + 1)
    store<u32>(code + 4 * index, load<u32>(symbols + 4 * symbol) + length * 0x101, SORTED_AT)
  }
  fillTable(code)
  return true
}

/** Doubles the table for each length, and then enters that length's codes, whose bits are reversed in the stream. */
function fillTable(code: usize): void {
  v128.store(code, i32x4.splat(IS_LONG))
  let reversed: u32 = 0
  let sorted = code + SORTED_AT
  for (let length: u32 = 1; length <= TABLE_BITS; length++) {
    const half: usize = 2 << length
    if (length == 2) store<u64>(code, load<u64>(code), 8)
    else if (length > 2) for (let at = code; at < code + half; at += 16) v128.store(at + half, v128.load(at))
    for (let left: u32 = load<u16>(code + 2 * length, COUNTS_AT); left > 0; left--, sorted += 4) {
      store<u32>(code + 4 * reversed, load<u32>(sorted))
      // Adds one, with the carry going downwards.
      const bit: u32 = 0x80000000 >>> clz(reversed ^ ((1 << length) - 1))
      reversed = (reversed & (bit - 1)) | bit
    }
  }
}

/** Lengths and distances come in groups of symbols with the same number of extra bits. */
function fillRanges(symbols: usize, count: u32, first: u32, group: u32): void {
  for (let symbol: u32 = 0, value = first; symbol < count; symbol++) {
    const extra = max<u32>(symbol / group, 1) - 1
    store<u32>(symbols + 4 * symbol, (value << 16) | extra)
    value += 1 << extra
  }
}
