/** One xerial stream, or one bare block. `src/compression/xerial.ts` and `snappy-block.ts` describe the format. */

import { copy, DECLINED, FULL, hasStopped, repeat } from '../output'
import { beginStep, isStepOver, pause, pausedAt, pausedTo, stepEnd } from '../pause'

/** `82 "SNAPPY" 00`, read as a little-endian number. */
const MAGIC: u64 = 0x00595050414e5382
const HEADER_BYTES: usize = 16

/**
 * For each tag: `[length u8][unused u8][high bits of the distance u16][mask of the distance's further bytes u32]`.
 * Tags that need the general path have the length `LONG`.
 */
const TAGS = memory.data(256 * 8, 8)
const LONG: u32 = 255
for (let tag: u32 = 0; tag < 256; tag++) {
  const kind = tag & 3
  const length = kind == 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1
  store<u8>(TAGS + tag * 8, kind == 3 || length > 32 ? LONG : length)
  store<u16>(TAGS + tag * 8, kind == 1 ? (tag >> 5) << 8 : 0, 2)
  store<u32>(TAGS + tag * 8, (1 << (8 * kind)) - 1, 4)
}

/** The block that is being decoded: the end of its input, and the range of its output. */
let blockEnd: usize = 0
let blockFrom: usize = 0
let blockTo: usize = 0

export function snappy(start: usize, end: usize, from: usize, toMax: usize, isResumed: bool): usize {
  beginStep(isResumed ? pausedTo : from)
  let to = from
  if (isResumed) to = elements(pausedAt, pausedTo)
  else if (end - start < HEADER_BYTES || load<u64>(start) != MAGIC) to = block(start, end, from, toMax)
  else blockEnd = start + HEADER_BYTES
  while (!hasStopped(to) && blockEnd < end) {
    if (to > from && isStepOver(to)) return pause(blockEnd, to)
    const size: usize = bswap(load<u32>(blockEnd))
    const at = blockEnd + 4
    if (at > end || size > end - at) return DECLINED
    const next = block(at, at + size, to, toMax)
    to = next == to ? DECLINED : next
  }
  return to
}

function block(start: usize, end: usize, from: usize, toMax: usize): usize {
  let at = start
  let size: usize = 0
  for (let shift: usize = 0; ; shift += 7) {
    if (shift > 21) return DECLINED
    const byte: usize = load<u8>(at++)
    size |= (byte & 0x7f) << shift
    if (byte < 0x80) break
  }
  blockEnd = end
  blockFrom = from
  blockTo = from + size
  return size > toMax - from ? FULL : elements(at, from)
}

/** Literals and copies alternate unpredictably, so the short ones of both kinds share one path without a branch. */
function elements(start: usize, toStart: usize): usize {
  const end = blockEnd
  const from = blockFrom
  const toEnd = blockTo
  const stop = min(toEnd, stepEnd)
  let at = start
  let to = toStart
  while (at < end && to < stop) {
    const tag: usize = load<u8>(at)
    const kind = tag & 3
    const next: usize = load<u32>(at, 1)
    const length: usize = load<u8>(tag << 3, TAGS)
    const distance: usize = (next & load<u32>(tag << 3, TAGS + 4)) + load<u16>(tag << 3, TAGS + 2)
    // All ones for a literal, whose distance is 0.
    const literal = <usize>((<isize>kind - 1) >> 31)
    if (length != LONG && distance <= to - from && (distance | literal) >= length) {
      const source = to - distance + ((at + 1 - to) & literal)
      const second = v128.load(source, 16)
      v128.store(to, v128.load(source))
      v128.store(to, second, 16)
      at += 1 + kind + (((tag >> 2) + 1) & literal)
      to += length
    } else if (kind == 0) {
      const extra = max<usize>(tag >> 2, 59) - 59
      if (extra == 4) return DECLINED
      const count = (extra == 0 ? tag >> 2 : next & ((1 << (8 * extra)) - 1)) + 1
      at += 1 + extra
      if (at + count > end || to + count > toEnd) return DECLINED
      copy(to, at, count)
      at += count
      to += count
    } else {
      const count = kind == 1 ? length : (tag >> 2) + 1
      const back = kind == 3 ? next : distance
      if (back - 1 >= to - from || to + count > toEnd) return DECLINED
      repeat(to, back, count)
      at += kind == 3 ? 5 : 1 + kind
      to += count
    }
  }
  if (at < end && to < toEnd) return pause(at, to)
  return at == end && to == toEnd ? to : DECLINED
}
