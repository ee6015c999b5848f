/**
 * Writes a xerial stream as Kafka's producer does. `src/compression/xerial.ts` and `snappy-block.ts` describe the
 * format.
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

/** `82 "SNAPPY" 00`, and twice the version 1, as little-endian numbers. */
const MAGIC: u64 = 0x00595050414e5382
const VERSIONS: u64 = 0x0100000001000000
const BLOCK_BYTES: usize = 32 * 1024

export function snappy(start: usize, end: usize, from: usize): usize {
  resetMatches(end - start, 12)
  store<u64>(from, MAGIC)
  store<u64>(from, VERSIONS, 8)
  let to = from + 16
  for (let at = start; at < end; at += BLOCK_BYTES) {
    const next = block(at, min(at + BLOCK_BYTES, end), to + 4)
    store<u32>(to, bswap(<u32>(next - to - 4)))
    to = next
  }
  return to
}

function block(start: usize, end: usize, from: usize): usize {
  let to = from
  let size = end - start
  for (; size > 0x7f; size >>= 7) store<u8>(to++, size | 0x80)
  store<u8>(to++, size)
  findMatches(start, end, start, false)
  let at = start
  for (let sequence = SEQUENCES; sequence < sequencesEnd; sequence += SEQUENCE_BYTES) {
    if (literalsOf(sequence) > 0) to = putLiterals(to, at, literalsOf(sequence))
    to = putCopies(to, distanceOf(sequence), lengthOf(sequence))
    at += literalsOf(sequence) + lengthOf(sequence)
  }
  return putLiterals(to, at, <u32>(end - at))
}

@inline
function putLiterals(tagAt: usize, start: usize, count: u32): usize {
  const extra: u32 = count <= 60 ? 0 : count <= 256 ? 1 : 2
  store<u32>(tagAt, ((extra == 0 ? count - 1 : 59 + extra) << 2) | ((count - 1) << 8))
  copy(tagAt + 1 + extra, start, count)
  return tagAt + 1 + extra + count
}

@inline
function putCopies(from: usize, distance: u32, length: u32): usize {
  if (length < 12 && distance < 2048) {
    store<u16>(from, 1 | ((length - 4) << 2) | ((distance >> 8) << 5) | (distance << 8))
    return from + 2
  }
  let to = from
  for (let rest = <i32>length; rest > 0; rest -= 64, to += 3) {
    store<u32>(to, 2 | ((min(rest, 64) - 1) << 2) | (distance << 8))
  }
  return to
}
