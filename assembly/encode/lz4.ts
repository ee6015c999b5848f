/**
 * Writes an LZ4 frame as Kafka's producer does. `src/compression/lz4-frame.ts` and `lz4-block.ts` describe the format.
 */

import { copy } from '../output'
import {
  distanceOf,
  findMatches,
  lengthOf,
  literalsOf,
  resetMatches,
  SEQUENCE_BYTES,
  SEQUENCES,
  sequencesEnd,
} from './matches'

/** The magic, independent blocks of 64 KiB, and the header's checksum, as a little-endian number. */
const HEADER: u64 = 0x824060184d2204
const HEADER_BYTES: usize = 7
const BLOCK_BYTES: usize = 64 * 1024
const IS_STORED: u32 = 0x80000000

export function lz4(start: usize, end: usize, from: usize): usize {
  resetMatches(end - start, 12)
  store<u64>(from, HEADER)
  let to = from + HEADER_BYTES
  for (let at = start; at < end; at += BLOCK_BYTES) {
    const size = min(BLOCK_BYTES, end - at)
    const written = block(at, at + size, to + 4) - to - 4
    if (written >= size) copy(to + 4, at, size)
    store<u32>(to, written >= size ? <u32>size | IS_STORED : <u32>written)
    to += 4 + min(written, size)
  }
  store<u32>(to, 0)
  return to + 4
}

function block(start: usize, end: usize, from: usize): usize {
  findMatches(start, end, start, false)
  let at = start
  let to = from
  for (let sequence = SEQUENCES; sequence < sequencesEnd; sequence += SEQUENCE_BYTES) {
    const length = lengthOf(sequence)
    to = putLiterals(to, at, literalsOf(sequence), min<u32>(length - 4, 15))
    store<u16>(to, distanceOf(sequence))
    to = putLength(to + 2, length - 4)
    at += literalsOf(sequence) + length
  }
  return putLiterals(to, at, <u32>(end - at), 0)
}

@inline
function putLiterals(tokenAt: usize, start: usize, count: u32, matchNibble: u32): usize {
  store<u8>(tokenAt, (min<u32>(count, 15) << 4) | matchNibble)
  const to = putLength(tokenAt + 1, count)
  copy(to, start, count)
  return to + count
}

/** Writes the part of a length that does not fit in its token. */
@inline
function putLength(from: usize, length: u32): usize {
  let to = from
  for (let rest = <i32>length - 15; rest >= 0; rest -= 255) store<u8>(to++, min(rest, 255))
  return to
}
