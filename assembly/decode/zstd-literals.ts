/** The literals of a zstd block. `src/compression/zstd-literals.ts` and `huffman.ts` describe the format. */

import { bitsBefore, highest, lowest, markerOf } from '../bits'
import { accuracyRead, readTable } from '../fse'
import { DECLINED } from '../output'

export const BLOCK_BYTES_MAX: usize = 128 * 1024
const FOUR_STREAMS_BYTES_MIN: usize = 6
const BITS_MAX: u32 = 11
const WEIGHT_CODE_COUNT: u32 = 13

const DECODED = memory.data(128 * 1024 + 64, 16)
/** For every value of the next `tableBits` bits: `[code length u8][symbol u8]`. */
const TABLE = memory.data(2048 * 2, 16)
const WEIGHTS = memory.data(260)
/** For each weight, where its next symbol goes in the table, as u32. */
const STARTS = memory.data(16 * 4, 4)
const WEIGHT_STATES = memory.data(64 * 8, 8)
const WEIGHT_CODES = memory.data(13 * 8, 8)
for (let weight: u32 = 0; weight < WEIGHT_CODE_COUNT; weight++) store<u32>(WEIGHT_CODES + 8 * weight, weight, 4)

/** 0 until the frame has a table. */
let tableBits: u32 = 0

/** The range of the literals that `readLiterals` read last. */
export let literalsStart: usize = 0
export let literalsEnd: usize = 0

/** Must be called before each frame. */
export function resetLiterals(): void {
  tableBits = 0
}

/** Reads the section at `start` of a block that ends at `end`. Returns the section's end or `DECLINED`. */
export function readLiterals(start: usize, end: usize): usize {
  const header = load<u64>(start)
  const kind = lowest(header, 2)
  const format = lowest(header >> 2, 2)
  if (kind < 2) {
    const at = start + (format & 1 ? 2 + (format >> 1) : 1)
    const size: usize = format & 1 ? lowest(header >> 4, format == 1 ? 12 : 20) : lowest(header >> 3, 5)
    const next = at + (kind == 0 ? size : 1)
    if (size > BLOCK_BYTES_MAX || next > end) return DECLINED
    if (kind == 1) memory.fill(DECODED, load<u8>(at), size)
    literalsStart = kind == 0 ? at : DECODED
    literalsEnd = literalsStart + size
    return next
  }
  const sizeBits: u32 = format < 2 ? 10 : 6 + 4 * format
  const size: usize = lowest(header >> 4, sizeBits)
  let at = start + (format < 2 ? 3 : format + 2)
  const next = at + lowest(header >> (4 + sizeBits), sizeBits)
  if (size > BLOCK_BYTES_MAX || next > end) return DECLINED
  if (kind == 2) at = readHuffmanTable(at, next)
  if (at == DECLINED || tableBits == 0) return DECLINED
  literalsStart = DECODED
  literalsEnd = DECODED + size
  const isValid = format == 0 ? finishStream(at, markerOf(at, next), DECODED, literalsEnd) : fourStreams(at, next, size)
  return isValid ? next : DECLINED
}

function readHuffmanTable(start: usize, end: usize): usize {
  const header: u32 = load<u8>(start)
  const next = start + 1 + (header < 128 ? header : (header - 126) >> 1)
  if (next > end) return DECLINED
  if (header < 128) return buildHuffmanTable(compressedWeights(start + 1, next)) ? next : DECLINED
  for (let index: u32 = 0; index < header - 127; index++) {
    store<u8>(WEIGHTS + index, (load<u8>(start + 1 + (index >> 1)) >> (index & 1 ? 0 : 4)) & 15)
  }
  return buildHuffmanTable(header - 127) ? next : DECLINED
}

/** Returns the number of weights, or 0 if they are invalid. */
function compressedWeights(start: usize, end: usize): u32 {
  const streamStart = readTable(WEIGHT_STATES, start, end, WEIGHT_CODES, WEIGHT_CODE_COUNT, 6)
  if (streamStart == DECLINED) return 0
  const first = <u32>(streamStart << 3)
  let position = markerOf(streamStart, end)
  if (position < first + 2 * accuracyRead) return 0
  let state = highest(bitsBefore(position), accuracyRead) << 3
  let other = highest(bitsBefore(position - accuracyRead), accuracyRead) << 3
  position -= 2 * accuracyRead
  for (let count: u32 = 0; count < 254; count++) {
    store<u8>(WEIGHTS + count, load<u32>(WEIGHT_STATES + state, 4))
    const bits: u32 = load<u8>(WEIGHT_STATES + state, 1)
    if (position - bits < first) {
      store<u8>(WEIGHTS + count, load<u32>(WEIGHT_STATES + other, 4), 1)
      return count + 2
    }
    const next = <u32>load<u16>(WEIGHT_STATES + state, 2) + (highest(bitsBefore(position), bits) << 3)
    position -= bits
    state = other
    other = next
  }
  return 0
}

function buildHuffmanTable(count: u32): bool {
  memory.fill(STARTS, 0, 16 * 4)
  let sum: u32 = 0
  for (let symbol: u32 = 0; symbol < count; symbol++) {
    const weight: u32 = load<u8>(WEIGHTS + symbol)
    if (weight == 0) continue
    sum += 1 << (weight - 1)
    store<u32>(STARTS + 4 * weight, load<u32>(STARTS + 4 * weight) + (1 << weight))
  }
  const bits: u32 = 32 - clz(sum)
  const rest: u32 = (1 << bits) - sum
  if (sum == 0 || bits > BITS_MAX || popcnt(rest) != 1) return false
  const lastWeight: u32 = 32 - clz(rest)
  store<u8>(WEIGHTS + count, lastWeight)
  store<u32>(STARTS + 4 * lastWeight, load<u32>(STARTS + 4 * lastWeight) + (1 << lastWeight))
  if (load<u32>(STARTS, 4) == 0) return false
  for (let weight: u32 = 1, at = <u32>TABLE; weight <= bits; weight++) {
    const bytes = load<u32>(STARTS + 4 * weight)
    store<u32>(STARTS + 4 * weight, at)
    at += bytes
  }
  for (let symbol: u32 = 0; symbol <= count; symbol++) {
    const weight: u32 = load<u8>(WEIGHTS + symbol)
    if (weight == 0) continue
    const entry = (symbol << 8) | (bits + 1 - weight)
    let at = load<u32>(STARTS + 4 * weight)
    const end = at + (1 << weight)
    store<u32>(STARTS + 4 * weight, end)
    if (weight < 4) for (; at < end; at += 2) store<u16>(at, entry)
    else for (; at < end; at += 16) v128.store(at, i16x8.splat(<i16>entry))
  }
  tableBits = bits
  return true
}

/** Decodes the streams in turns, so that the processor works on four lookups at a time. */
function fourStreams(start: usize, end: usize, size: usize): bool {
  const part = (size + 3) >> 2
  const startA = start + 6
  const startB = startA + load<u16>(start)
  const startC = startB + load<u16>(start, 2)
  const startD = startC + load<u16>(start, 4)
  if (size < FOUR_STREAMS_BYTES_MIN || startD >= end) return false
  let a = markerOf(startA, startB)
  let b = markerOf(startB, startC)
  let c = markerOf(startC, startD)
  let d = markerOf(startD, end)
  const first = <u32>(start << 3)
  const shift: u64 = 64 - tableBits
  let to = DECODED
  for (const last = DECODED + size - 3 * part; to + 5 <= last; to += 5) {
    if (min(min(a, b), min(c, d)) < first) return false
    a = fiveSymbols(a, to, shift)
    b = fiveSymbols(b, to + part, shift)
    c = fiveSymbols(c, to + 2 * part, shift)
    d = fiveSymbols(d, to + 3 * part, shift)
  }
  return (
    finishStream(startA, a, to, DECODED + part) &&
    finishStream(startB, b, to + part, DECODED + 2 * part) &&
    finishStream(startC, c, to + 2 * part, DECODED + 3 * part) &&
    finishStream(startD, d, to + 3 * part, DECODED + size)
  )
}

/** Returns the position after them. The lowest bit is set, and its final place tells how many bits were used. */
@inline
function fiveSymbols(position: u32, to: usize, shift: u64): u32 {
  let bits = oneSymbol(bitsBefore(position) | 1, to, shift)
  bits = oneSymbol(bits, to + 1, shift)
  bits = oneSymbol(bits, to + 2, shift)
  bits = oneSymbol(bits, to + 3, shift)
  return position - <u32>ctz(oneSymbol(bits, to + 4, shift))
}

@inline
function oneSymbol(bits: u64, to: usize, shift: u64): u64 {
  const entry: u64 = load<u16>(<usize>(bits >> shift) << 1, TABLE)
  store<u8>(to, entry >> 8)
  return bits << entry
}

/** Decodes into `[from, toEnd)`, and returns whether that uses up the stream exactly. */
function finishStream(start: usize, marker: u32, from: usize, toEnd: usize): bool {
  const first = <u32>(start << 3)
  const shift: u64 = 64 - tableBits
  let position = marker
  let to = from
  for (; to + 5 <= toEnd && position >= first; to += 5) position = fiveSymbols(position, to, shift)
  for (; to < toEnd && position >= first; to++) position -= <u32>ctz(oneSymbol(bitsBefore(position) | 1, to, shift))
  return position == first
}
