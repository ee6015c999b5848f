/** One LZ4 frame of independent blocks. `src/compression/lz4-frame.ts` and `lz4-block.ts` describe the format. */

import { copy, DECLINED, FULL, hasStopped, repeat } from '../output'
import { beginStep, isStepOver, pause, pausedAt, pausedTo } from '../pause'
import { xxhash32 } from '../xxhash32'

const MAGIC: u32 = 0x184d2204
const HAS_BLOCK_CHECKSUMS: u32 = 0x10
const HAS_CONTENT_SIZE: u32 = 0x08
const HAS_CONTENT_CHECKSUM: u32 = 0x04
/** Version 1, independent blocks, no dictionary. */
const REQUIRED_FLAGS: u32 = 0x60
const IS_STORED: u32 = 0x80000000
const LAST_LITERALS: usize = 5
const MATCH_MARGIN: usize = 12
/** The least that follows the literals of a match: its offset, a token and the last literals. */
const TAIL_BYTES: usize = 8

export function lz4(start: usize, end: usize, from: usize, toMax: usize, isResumed: bool): usize {
  const flags: u32 = load<u8>(start, 4)
  const descriptor: u32 = load<u8>(start, 5)
  if (load<u32>(start) != MAGIC || (descriptor & 0xcf) != 0x40) return DECLINED
  if ((flags & ~(HAS_BLOCK_CHECKSUMS | HAS_CONTENT_SIZE | HAS_CONTENT_CHECKSUM)) != REQUIRED_FLAGS) return DECLINED
  const blockBytesMax: usize = 1 << (8 + 2 * (descriptor >> 4))
  let at = start + (flags & HAS_CONTENT_SIZE ? 14 : 6)
  if (<u8>(xxhash32(start + 4, at) >> 8) != load<u8>(at)) return DECLINED
  at = isResumed ? pausedAt : at + 1
  let to = isResumed ? pausedTo : from
  beginStep(to)
  while (true) {
    if (isStepOver(to)) return pause(at, to)
    const word = load<u32>(at)
    at += 4
    if (word == 0) break
    const size: usize = word & ~IS_STORED
    if (size == 0 || size > blockBytesMax || at + size > end) return DECLINED
    if (word & IS_STORED) {
      if (to + size > toMax) return FULL
      copy(to, at, size)
      to += size
    } else {
      const blockEnd = to + blockBytesMax
      to = block(at, at + size, to, toMax, blockEnd)
      if (hasStopped(to)) return blockEnd > toMax ? to : DECLINED
    }
    at += size
    if (flags & HAS_BLOCK_CHECKSUMS) {
      if (xxhash32(at - size, at) != load<u32>(at)) return DECLINED
      at += 4
    }
  }
  if (flags & HAS_CONTENT_SIZE && load<u64>(start, 6) != <u64>(to - from)) return DECLINED
  if (flags & HAS_CONTENT_CHECKSUM) {
    if (xxhash32(from, to) != load<u32>(at)) return DECLINED
    at += 4
  }
  return at == end ? to : DECLINED
}

/** `blockEnd` is where the output of the largest possible block would end. */
function block(start: usize, end: usize, from: usize, roomEnd: usize, blockEnd: usize): usize {
  const toMax = min(roomEnd, blockEnd)
  let matchAt = from
  let matchEnd = from
  let at = start
  let to = from
  while (true) {
    const token: usize = load<u8>(at++)
    let literals = token >> 4
    if (literals < 15) v128.store(to, v128.load(at))
    else {
      const last = lastLengthByte(at, end)
      literals += (last - at) * 255 + load<u8>(last)
      at = last + 1
      if (at > end || literals > end - at) return DECLINED
      if (to + literals > toMax) return FULL
      copy(to, at, literals)
    }
    at += literals
    to += literals
    if (at + TAIL_BYTES > end) break
    const distance: usize = load<u16>(at)
    at += 2
    let length = (token & 15) + 4
    if (length == 19) {
      const last = lastLengthByte(at, end)
      length += (last - at) * 255 + load<u8>(last)
      at = last + 1
      if (at + LAST_LITERALS - 1 > end) return DECLINED
    }
    if (distance - 1 >= to - from) return DECLINED
    if (to + length > toMax) return FULL
    repeat(to, distance, length)
    matchAt = to
    to += length
    matchEnd = to
  }
  if (at != end || to == from || matchAt + MATCH_MARGIN > blockEnd || matchEnd + LAST_LITERALS > blockEnd) return DECLINED
  return to > toMax ? FULL : to
}

/** The position of the first byte that is not 255, or one at or after `end`. */
@inline
function lastLengthByte(start: usize, end: usize): usize {
  let at = start
  while (load<u8>(at) == 255 && at < end) at++
  return at
}
