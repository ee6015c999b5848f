/**
 * LZ4's block format: sequences of literals and a match.
 *
 * ```
 * sequence: [literals << 4 | match length - 4][more literals u8*][literals][offset u16][more match length u8*]
 * ```
 * A nibble of 15 is continued by bytes that are added up, to the first that is not 255. Offsets are little-endian. The last
 * sequence ends after its literals; the last five bytes are literals, and no match begins in the last twelve.
 * Source: lz4/lz4, `doc/lz4_Block_format.md`.
 */

import { MatchTable } from './match-table.ts'
import { copyBytes, malformed, type Output, repeatBytes } from './output.ts'

const LAST_LITERALS = 5
const MATCH_MARGIN = 12
/** The least that follows the literals of a match: its offset, a token and the last literals. */
const TAIL_BYTES = 3 + LAST_LITERALS
/** The reference decoder does not check a short sequence that begins more than this far from the end. */
const UNCHECKED_BYTES = 17
const OFFSET_MAX = 0xffff
/** Upper bounds on what a short sequence reads and writes, including the overrun of word copies. */
const SHORT_INPUT_BYTES = 288
const SHORT_OUTPUT_BYTES = 576

/** The maximum compressed size of `length` bytes. */
export function lz4BlockBound(length: number): number {
  return 16 + length + Math.floor(length / 255)
}

/** Compresses `[start, end)` as one independent block. */
export function compressLz4Block(input: Uint8Array, start: number, end: number, output: Output): void {
  output.reserve(lz4BlockBound(end - start))
  const bytes = output.bytes
  const table = new MatchTable(input.length)
  let to = output.length
  let at = start
  let literal = start
  let misses = 64
  while (at < end - MATCH_MARGIN) {
    const word = word32(input, at)
    const candidate = table.exchange(MatchTable.slotOf(Math.imul(word, 0x9e37_79b1)), at)
    if (candidate < 0 || at - candidate > OFFSET_MAX || word32(input, candidate) !== word) {
      at += misses++ >>> 6
      continue
    }
    let length = 4
    while (at + length < end - LAST_LITERALS && input[candidate + length] === input[at + length]) length++
    to = writeSequence(bytes, to, input, literal, at, at - candidate, length)
    at += length
    literal = at
    misses = 64
  }
  output.length = writeSequence(bytes, to, input, literal, end, 0, 0)
}

/** Decompresses the block `[start, end)` to at most `countMax` bytes. Throws `CompressionError`. */
export function decompressLz4Block(
  input: Uint8Array,
  start: number,
  end: number,
  output: Output,
  countMax: number,
): void {
  const from = output.length
  let at = start
  for (;;) {
    const toMax = Math.min(output.bytes.length, from + countMax) - SHORT_OUTPUT_BYTES
    if (at < end - SHORT_INPUT_BYTES && output.length < toMax) {
      at = addShortSequences(input.subarray(0, end), at, output, { from, toMax })
    }
    let { bytes, length: to } = output
    if (at >= end) throw malformed('an LZ4 block ends without its last literals')
    const tokenAt = at
    const token = input[at++]!
    let literals = token >>> 4
    if (literals === 15) {
      const more = lengthEnd(input, at, end)
      literals += lengthSum(input, at, more)
      at = more
    }
    if (literals > end - at) throw malformed('the literals of an LZ4 block are cut short')
    if (to - from + literals > countMax) throw malformed(`an LZ4 block holds more than ${countMax} bytes`)
    if (to + literals > bytes.length) bytes = withRoom(output, literals)
    copyBytes(input, at, at + literals, bytes, to)
    at += literals
    to += literals
    output.length = to
    if (at === end) return
    if (end - at < 2) throw malformed('an LZ4 block is cut short')
    if (end - at < TAIL_BYTES) noteLateMatch(output, literals < 15 && end - tokenAt > UNCHECKED_BYTES)
    const distance = input[at]! | (input[at + 1]! << 8)
    at += 2
    let length = (token & 15) + 4
    if (length === 19) {
      const more = lengthEnd(input, at, end)
      length += lengthSum(input, at, more)
      at = more
      if (end - at < LAST_LITERALS - 1) noteLateMatch(output, false)
    }
    if (to - from + length > countMax) throw malformed(`an LZ4 block holds more than ${countMax} bytes`)
    if (distance < 1 || distance > to - from) {
      throw malformed(`a match ${distance} bytes back, but only ${to - from} bytes precede it`)
    }
    if (to - from + Math.max(MATCH_MARGIN, length + LAST_LITERALS) > countMax) noteLateMatch(output, false)
    if (to + length > bytes.length) bytes = withRoom(output, length)
    repeatBytes(bytes, to, distance, length)
    output.length = to + length
  }
}

/** A match is too close to the end of its block. The reference decoder refuses that, unless it overlooks it. */
function noteLateMatch(output: Output, isOverlooked: boolean): void {
  if (isOverlooked) output.isUnusual = true
  else output.flaw ??= 'an LZ4 block has a match in its last bytes'
}

/**
 * The fast path: decodes sequences whose lengths need at most one extra byte, while input and output are far from their
 * ends. It copies four-byte words and may overrun; the next sequence overwrites the excess. Returns the position of the
 * first sequence that it did not handle, which may be invalid. The block's output starts at `from`, and no sequence may
 * start at or after `toMax`.
 */
function addShortSequences(
  input: Uint8Array,
  start: number,
  output: Output,
  { from, toMax }: { readonly from: number; readonly toMax: number },
): number {
  const { bytes } = output
  const source = new DataView(input.buffer, input.byteOffset, input.length)
  const target = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const atMax = input.length - SHORT_INPUT_BYTES
  let at = start
  let to = output.length
  while (at < atMax && to < toMax) {
    const token = source.getUint8(at)
    let next = at + 1
    let literals = token >>> 4
    if (literals === 15) literals += source.getUint8(next++)
    copyByWords(source, next, target, to, literals)
    next += literals
    const match = to + literals
    const distance = source.getUint16(next, true)
    next += 2
    let length = (token & 15) + 4
    if (length === 19) length += source.getUint8(next++)
    if (literals === 15 + 255 || length === 19 + 255 || distance < 1 || distance > match - from) break
    if (distance < 4) repeatBytes(bytes, match, distance, length)
    else copyByWords(target, match - distance, target, match, length)
    at = next
    to = match + length
  }
  output.length = to
  return at
}

/** Copies `count` bytes, and up to eight more. */
function copyByWords(source: DataView, from: number, target: DataView, to: number, count: number): void {
  let done = 0
  do {
    target.setInt32(to + done, source.getInt32(from + done, true), true)
    target.setInt32(to + done + 4, source.getInt32(from + done + 4, true), true)
    done += 8
  } while (done < count)
}

/** Reserves `count` more bytes and returns the output's array. Throws `TOO_LARGE`. */
function withRoom(output: Output, count: number): Uint8Array {
  output.reserve(count)
  return output.bytes
}

/** Returns the position after the extra bytes of a length. */
function lengthEnd(input: Uint8Array, start: number, end: number): number {
  let at = start
  while (at < end && input[at] === 255) at++
  if (at >= end) throw malformed('a length of an LZ4 block is cut short')
  return at + 1
}

function lengthSum(input: Uint8Array, start: number, end: number): number {
  return (end - start - 1) * 255 + input[end - 1]!
}

/** Writes a sequence. A `length` of 0 means the last one, which has no match. */
function writeSequence(
  bytes: Uint8Array,
  start: number,
  input: Uint8Array,
  from: number,
  end: number,
  distance: number,
  length: number,
): number {
  const literals = end - from
  const matched = length === 0 ? 0 : length - 4
  bytes[start] = (Math.min(literals, 15) << 4) | Math.min(matched, 15)
  let to = writeLength(bytes, start + 1, literals)
  bytes.set(input.subarray(from, end), to)
  to += literals
  if (length === 0) return to
  bytes[to++] = distance
  bytes[to++] = distance >>> 8
  return writeLength(bytes, to, matched)
}

function writeLength(bytes: Uint8Array, start: number, length: number): number {
  let to = start
  if (length < 15) return to
  let rest = length - 15
  for (; rest >= 255; rest -= 255) bytes[to++] = 255
  bytes[to++] = rest
  return to
}

function word32(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
}
