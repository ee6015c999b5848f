/** One zstd frame. `src/compression/zstd-frame.ts` and `zstd-sequences.ts` describe the format. */

import { bitsBefore, highest, markerOf } from '../bits'
import { copy, DECLINED, FULL, hasStopped, repeat } from '../output'
import { beginStep, isStepOver, pause, pausedAt, pausedTo } from '../pause'
import { xxhash64 } from '../xxhash64'
import { BLOCK_BYTES_MAX, literalsEnd, literalsStart, readLiterals, resetLiterals } from './zstd-literals'
import {
  LITERAL_STATES,
  literalAccuracy,
  MATCH_STATES,
  matchAccuracy,
  OFFSET_STATES,
  offsetAccuracy,
  readTables,
  resetTables,
} from './zstd-tables'

const MAGIC: u32 = 0xfd2fb528
const IS_SINGLE_SEGMENT: u32 = 0x20
const HAS_CHECKSUM: u32 = 0x04
const RESERVED_OR_DICTIONARY: u32 = 0x0b
const WINDOW_BYTES_MAX: u64 = 1 << 27
const STORED: u32 = 0
const CONSTANT: u32 = 1
const COMPRESSED: u32 = 2

/** The last three offsets, latest first, as u32. */
const RECENT = memory.data(3 * 4, 4)
let frameStart: usize = 0
let frameWindow: usize = 0

export function zstd(start: usize, end: usize, from: usize, toMax: usize, isResumed: bool): usize {
  const descriptor: u32 = load<u8>(start, 4)
  if (load<u32>(start) != MAGIC || descriptor & RESERVED_OR_DICTIONARY) return DECLINED
  const isSingle = (descriptor & IS_SINGLE_SEGMENT) != 0
  const sizeAt = start + (isSingle ? 5 : 6)
  const sizeBytes: u32 = descriptor >> 6 ? 1 << (descriptor >> 6) : <u32>isSingle
  const size = (load<u64>(sizeAt) & (<u64>-1 >> (64 - 8 * sizeBytes))) + (sizeBytes == 2 ? 256 : 0)
  if (sizeBytes > 0 && size > <u64>(toMax - from)) return FULL
  const window: u64 = load<u8>(start, 5)
  const windowBytes = isSingle ? size : (8 + (window & 7)) << (7 + (window >> 3))
  if (windowBytes > WINDOW_BYTES_MAX) return DECLINED
  if (!isResumed) beginFrame(from, <usize>windowBytes)
  const blocksEnd = end - (descriptor & HAS_CHECKSUM ? 4 : 0)
  const to = blocks(isResumed ? pausedAt : sizeAt + sizeBytes, blocksEnd, isResumed ? pausedTo : from, toMax)
  if (hasStopped(to)) return to
  if (sizeBytes > 0 && size != <u64>(to - from)) return DECLINED
  return descriptor & HAS_CHECKSUM && <u32>xxhash64(from, to) != load<u32>(blocksEnd) ? DECLINED : to
}

function beginFrame(from: usize, windowBytes: usize): void {
  frameStart = from
  frameWindow = windowBytes
  store<u32>(RECENT, 1)
  store<u32>(RECENT, 4, 4)
  store<u32>(RECENT, 8, 8)
  resetLiterals()
  resetTables()
}

function blocks(start: usize, end: usize, from: usize, toMax: usize): usize {
  const sizeMax = min(frameWindow, BLOCK_BYTES_MAX)
  beginStep(from)
  let at = start
  let to = from
  for (let header: u32 = 0; (header & 1) == 0; ) {
    if (isStepOver(to)) return pause(at, to)
    header = load<u32>(at) & 0xffffff
    const kind = (header >> 1) & 3
    const size: usize = header >> 3
    at += 3
    const next = at + (kind == CONSTANT ? 1 : size)
    if (kind > COMPRESSED || size > sizeMax || next > end) return DECLINED
    if (kind == COMPRESSED) {
      const blockEnd = to + sizeMax
      to = compressedBlock(at, next, to, min(toMax, blockEnd))
      if (hasStopped(to)) return blockEnd > toMax ? to : DECLINED
    } else {
      if (to + size > toMax) return FULL
      if (kind == STORED) copy(to, at, size)
      else memory.fill(to, load<u8>(at), size)
      to += size
    }
    at = next
  }
  return at == end ? to : DECLINED
}

function compressedBlock(start: usize, end: usize, to: usize, toMax: usize): usize {
  let at = readLiterals(start, end)
  if (at == DECLINED) return DECLINED
  let count: u32 = load<u8>(at)
  if (count == 255) {
    count = <u32>load<u16>(at, 1) + 0x7f00
    at += 2
  } else if (count >= 128) {
    count = ((count - 128) << 8) + load<u8>(++at)
    if (count == 0) return DECLINED
  }
  at++
  if (count == 0) return at == end ? lastLiterals(literalsStart, to, toMax) : DECLINED
  at = at < end ? readTables(at, end) : DECLINED
  if (at == DECLINED || markerOf(at, end) < <u32>(at << 3) + literalAccuracy + offsetAccuracy + matchAccuracy) {
    return DECLINED
  }
  return sequences(<u32>(at << 3), markerOf(at, end), count, to, toMax)
}

/** Decodes and executes `count` sequences from the bits `[first, marker)`. */
function sequences(first: u32, marker: u32, count: u32, from: usize, toMax: usize): usize {
  let position = marker - literalAccuracy - offsetAccuracy - matchAccuracy
  let literalState = highest(bitsBefore(marker), literalAccuracy) << 3
  let offsetState = highest(bitsBefore(marker - literalAccuracy), offsetAccuracy) << 3
  let matchState = highest(bitsBefore(position + matchAccuracy), matchAccuracy) << 3
  const start = frameStart
  const window = frameWindow
  let literal = literalsStart
  let to = from
  for (let left = count; ; ) {
    let bits = bitsBefore(position)
    const offsetBits: u32 = load<u8>(offsetState, OFFSET_STATES)
    const matchBits: u32 = load<u8>(matchState, MATCH_STATES)
    const literalBits: u32 = load<u8>(literalState, LITERAL_STATES)
    const offsetValue = load<u32>(offsetState, OFFSET_STATES + 4) + highest(bits, offsetBits)
    let length: usize = load<u32>(matchState, MATCH_STATES + 4)
    let literals: usize = load<u32>(literalState, LITERAL_STATES + 4)
    position -= offsetBits
    bits <<= offsetBits
    if (matchBits + literalBits > 0) {
      bits = bitsBefore(position)
      length += highest(bits, matchBits)
      literals += highest(bits << matchBits, literalBits)
      position -= matchBits + literalBits
      bits = bitsBefore(position)
    }
    const offset = nextOffset(offsetValue, literals == 0)
    if (position < first || literal + literals > literalsEnd) return DECLINED
    if (to + literals + length > toMax) return FULL
    copy(to, literal, literals)
    literal += literals
    to += literals
    if (offset - 1 >= to - start || offset > window) return DECLINED
    repeat(to, offset, length)
    to += length
    if (--left == 0) break
    // At most 31 bits were used, and the three states need at most 26.
    const forLiteral: u32 = load<u8>(literalState, LITERAL_STATES + 1)
    literalState = <u32>load<u16>(literalState, LITERAL_STATES + 2) + (highest(bits, forLiteral) << 3)
    bits <<= forLiteral
    const forMatch: u32 = load<u8>(matchState, MATCH_STATES + 1)
    matchState = <u32>load<u16>(matchState, MATCH_STATES + 2) + (highest(bits, forMatch) << 3)
    bits <<= forMatch
    const forOffset: u32 = load<u8>(offsetState, OFFSET_STATES + 1)
    offsetState = <u32>load<u16>(offsetState, OFFSET_STATES + 2) + (highest(bits, forOffset) << 3)
    position -= forLiteral + forMatch + forOffset
  }
  return position == first ? lastLiterals(literal, to, toMax) : DECLINED
}

/** Resolves an offset value and updates the recent offsets. */
@inline
function nextOffset(value: u32, isWithoutLiterals: bool): usize {
  const latest = load<u32>(RECENT)
  let offset = value - 3
  if (value > 3) store<u32>(RECENT, load<u32>(RECENT, 4), 8)
  else {
    const place = value - 1 + <u32>isWithoutLiterals
    if (place == 0) return latest
    offset = place == 3 ? latest - 1 : load<u32>(RECENT + 4 * place)
    if (place > 1) store<u32>(RECENT, load<u32>(RECENT, 4), 8)
  }
  store<u32>(RECENT, latest, 4)
  store<u32>(RECENT, offset)
  return offset
}

function lastLiterals(start: usize, to: usize, toMax: usize): usize {
  const count = literalsEnd - start
  if (to + count > toMax) return FULL
  copy(to, start, count)
  return to + count
}
