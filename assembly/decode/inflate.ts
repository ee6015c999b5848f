/** One DEFLATE stream, without gzip's header and trailer. `src/compression/inflate.ts` describes the format. */

import { bitsFrom, lowest } from '../bits'
import {
  buildFixedCodes,
  DISTANCE_CODE,
  IS_END,
  IS_INVALID,
  IS_LITERAL,
  IS_LONG,
  LITERAL_CODE,
  lookUp,
  readCodes,
  search,
} from './inflate-codes'
import { copy, DECLINED, FULL, hasStopped, repeat } from '../output'
import { beginStep, isStepOver, pause, pausedAt, pausedTo, stepEnd } from '../pause'

const STORED: u32 = 0
const FIXED: u32 = 1
const DYNAMIC: u32 = 2

/** The position of the next block, or of the next symbol during a pause within a block. */
let next: u32 = 0
/** The three bits with which the current block begins. */
let header: u32 = 0
/** Where a pause is. */
const BETWEEN_BLOCKS: usize = 0
const WITHIN_BLOCK: usize = 1

export function inflate(start: usize, end: usize, from: usize, toMax: usize, isResumed: bool): usize {
  const last = <u32>(end << 3)
  let to = isResumed ? pausedTo : from
  beginStep(to)
  if (!isResumed) {
    next = <u32>(start << 3)
    header = 0
  } else if (pausedAt == WITHIN_BLOCK) to = codedBlock(last, from, to, toMax)
  while (!hasStopped(to) && (header & 1) == 0) {
    if (isStepOver(to)) return pause(BETWEEN_BLOCKS, to)
    if (next > last) return DECLINED
    header = lowest(bitsFrom(next), 3)
    next += 3
    const kind = header >> 1
    if (kind == FIXED) buildFixedCodes()
    else if (kind == DYNAMIC) next = readCodes(next, last)
    if (kind > DYNAMIC || next == 0) return DECLINED
    to = kind == STORED ? storedBlock(end, to, toMax) : codedBlock(last, from, to, toMax)
  }
  return hasStopped(to) || <usize>(next + 7) >> 3 == end ? to : DECLINED
}

function storedBlock(end: usize, to: usize, toMax: usize): usize {
  const at: usize = ((next + 7) >> 3) + 4
  const size: usize = load<u16>(at - 4)
  if ((size ^ load<u16>(at - 2)) != 0xffff || at + size > end) return DECLINED
  if (to + size > toMax) return FULL
  copy(to, at, size)
  next = <u32>(at + size) << 3
  return to + size
}

function codedBlock(last: u32, streamStart: usize, from: usize, toMax: usize): usize {
  const stop = min(toMax, stepEnd)
  let position = next
  let to = from
  while (true) {
    if (position > last) return DECLINED
    if (to > stop) {
      next = position
      return to > toMax ? FULL : pause(WITHIN_BLOCK, to)
    }
    let bits = bitsFrom(position)
    let entry = lookUp(LITERAL_CODE, bits)
    if (entry & IS_LITERAL) {
      // The bits suffice for four literals from the table and one more lookup.
      const toEnd = to + 4
      do {
        store<u8>(to++, entry >> 16)
        bits >>= entry
        position += entry & 0xff
        entry = lookUp(LITERAL_CODE, bits)
      } while (entry & IS_LITERAL && to < toEnd)
      if (entry & IS_LITERAL) continue
      bits = bitsFrom(position)
    }
    if (entry & (IS_LONG | IS_END | IS_INVALID)) {
      if (entry & IS_LONG) entry = search(LITERAL_CODE, bits)
      if (entry & IS_INVALID) return DECLINED
      if (entry & IS_END) {
        next = position + (entry & 0xff)
        return to > toMax ? FULL : to
      }
      if (entry & IS_LITERAL) {
        store<u8>(to++, entry >> 16)
        position += entry & 0xff
        continue
      }
    }
    const length = valueOf(entry, bits)
    position += entry & 0xff
    bits >>= entry
    entry = lookUp(DISTANCE_CODE, bits)
    if (entry & IS_LONG) entry = search(DISTANCE_CODE, bits)
    const distance = valueOf(entry, bits)
    position += entry & 0xff
    // The distance of an invalid symbol is 0.
    if (distance - 1 >= to - streamStart) return DECLINED
    if (to + length > toMax) return FULL
    repeat(to, distance, length)
    to += length
  }
}

/** The entry's value plus the extra bits after its code. */
@inline
function valueOf(entry: u32, bits: u64): usize {
  return (entry >> 16) + (lowest(bits, entry) >> ((entry >> 8) & 15))
}
