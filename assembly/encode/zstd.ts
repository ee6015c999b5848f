/**
 * Writes a zstd frame with a content size. `src/compression/zstd-frame.ts` and `zstd-literals.ts` describe the format.
 */

import { copy, DECLINED } from '../output'
import { beginBits, endBackwardBits, putBits } from './bit-writer'
import { CODES, writeHuffmanTable } from './huffman'
import { findMatches, lengthOf, literalsOf, resetMatches, SEQUENCE_BYTES, SEQUENCES, sequencesEnd } from './matches'
import { writeSequences } from './zstd-sequences'

/** The magic, a content size of four bytes, and a window of 2 MiB, as a little-endian number. */
const HEADER: u64 = 0x5880fd2fb528
const WINDOW_BYTES: usize = 2 * 1024 * 1024
const BLOCK_BYTES: usize = 128 * 1024
const COMPRESSED: u32 = 2
/** Fewer literals do not pay for a Huffman table. */
const CODED_LITERALS_MIN: usize = 64

const LITERALS = memory.data(128 * 1024 + 64, 16)

export function zstd(start: usize, end: usize, from: usize): usize {
  resetMatches(end - start, 16)
  store<u64>(from, HEADER)
  store<u32>(from, end - start, 6)
  let at = start
  let to = from + 10
  do {
    const size = min(BLOCK_BYTES, end - at)
    const oldest = at + size - min(at + size - start, WINDOW_BYTES)
    const written = block(at, at + size, oldest, to + 3) - to - 3
    if (written >= size) copy(to + 3, at, size)
    at += size
    putUint24(to, <u32>(at == end) | (written < size ? COMPRESSED << 1 : 0) | (<u32>min(written, size) << 3))
    to += 3 + min(written, size)
  } while (at < end)
  return to
}

function block(start: usize, end: usize, oldest: usize, to: usize): usize {
  findMatches(start, end, oldest, true)
  let at = start
  let literal = LITERALS
  for (let sequence = SEQUENCES; sequence < sequencesEnd; sequence += SEQUENCE_BYTES) {
    copy(literal, at, literalsOf(sequence))
    literal += literalsOf(sequence)
    at += literalsOf(sequence) + lengthOf(sequence)
  }
  copy(literal, at, end - at)
  const count = literal + end - at - LITERALS
  const coded = count < CODED_LITERALS_MIN ? DECLINED : codedLiterals(to, count)
  if (coded != DECLINED && coded - to < count) return writeSequences(coded)
  putUint24(to, (3 << 2) | (<u32>count << 4))
  copy(to + 3, LITERALS, count)
  return writeSequences(to + 3 + count)
}

/** Writes the literals in four streams. The result is valid only if it is shorter than they are. */
function codedLiterals(from: usize, count: usize): usize {
  const format: u32 = count < 1024 ? 1 : count < 16384 ? 2 : 3
  const start = from + 2 + format
  const sizesAt = writeHuffmanTable(LITERALS, LITERALS + count, start)
  if (sizesAt == DECLINED) return DECLINED
  const part = (count + 3) >> 2
  let to = sizesAt + 6
  for (let stream: usize = 0; stream < 4; stream++) {
    const next = writeStream(LITERALS + stream * part, LITERALS + min((stream + 1) * part, count), to)
    if (stream < 3) store<u16>(sizesAt + 2 * stream, next - to)
    to = next
  }
  const header = <u64>(COMPRESSED | (format << 2) | (<u32>count << 4)) | (<u64>(to - start) << (10 + 4 * format))
  for (let at = from; at < start; at++) store<u8>(at, header >> (8 * (at - from)))
  return to
}

function writeStream(start: usize, end: usize, to: usize): usize {
  beginBits(to)
  for (let at = end; at > start; ) {
    let bits: u64 = 0
    let count: u32 = 0
    for (const stop = max(at - 5, start); at > stop; ) {
      const code = load<u32>(<usize>load<u8>(--at) << 2, CODES)
      bits |= <u64>(code & 0xffff) << count
      count += code >> 16
    }
    putBits(bits, count)
  }
  return endBackwardBits()
}

function putUint24(to: usize, value: u32): void {
  store<u16>(to, value)
  store<u8>(to, value >> 16, 2)
}
