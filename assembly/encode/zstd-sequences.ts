/** Writes the sequences of a zstd block. `src/compression/zstd-sequences.ts` describes the format. */

import {
  CONSTANT,
  DESCRIBED,
  LITERAL_CODES,
  LITERAL_CODE_COUNT,
  LITERAL_SHARES,
  MATCH_CODES,
  MATCH_CODE_COUNT,
  MATCH_SHARES,
  OFFSET_CODES,
  OFFSET_CODE_COUNT,
  OFFSET_SHARES,
  PREDEFINED,
} from '../zstd-codes'
import { beginBits, endBackwardBits, putBits } from './bit-writer'
import { accuracyOf, buildCoder, describe, firstState, normalize, SHARES, transit } from './fse'
import { distanceOf, lengthOf, literalsOf, SEQUENCE_BYTES, SEQUENCES, sequencesEnd } from './matches'

const LITERAL_CODER = memory.data(2048, 4)
const OFFSET_CODER = memory.data(2048, 4)
const MATCH_CODER = memory.data(2048, 4)
/** How often each code occurs, as u32. */
const LITERAL_COUNTS = memory.data(3 * 256, 4)
const OFFSET_COUNTS = LITERAL_COUNTS + 256
const MATCH_COUNTS = LITERAL_COUNTS + 512

/** The codes of the lengths below 128. */
const SHORT_LITERALS = memory.data(128)
const SHORT_MATCHES = memory.data(128)
fillShortCodes(SHORT_LITERALS, LITERAL_CODES, 0)
fillShortCodes(SHORT_MATCHES, MATCH_CODES, 3)

/** With fewer sequences, the description of a table costs more than it saves. */
const DESCRIBED_SEQUENCES_MIN: u32 = 24

/** Where the next table's description goes. */
let at: usize = 0

/** Writes the section for the sequences that were found last, and returns its end. */
export function writeSequences(to: usize): usize {
  const count = <u32>((sequencesEnd - SEQUENCES) / SEQUENCE_BYTES)
  if (count < 128) store<u8>(to, count)
  else if (count < 0x7f00) store<u16>(to, bswap(<u16>(count + 0x8000)))
  else store<u32>(to, 255 | ((count - 0x7f00) << 8))
  const modesAt = to + (count < 128 ? 1 : count < 0x7f00 ? 2 : 3)
  if (count == 0) return modesAt
  memory.fill(LITERAL_COUNTS, 0, 3 * 256)
  for (let sequence = SEQUENCES; sequence < sequencesEnd; sequence += SEQUENCE_BYTES) {
    addOne(LITERAL_COUNTS, literalCode(literalsOf(sequence)))
    addOne(OFFSET_COUNTS, 31 - clz(offsetValue(sequence)))
    addOne(MATCH_COUNTS, matchCode(lengthOf(sequence)))
  }
  at = modesAt + 1
  const literals = table(LITERAL_CODER, LITERAL_COUNTS, count, LITERAL_CODE_COUNT, 9)
  if (literals == PREDEFINED) buildCoder(LITERAL_CODER, LITERAL_SHARES, 36, 6)
  const offsets = table(OFFSET_CODER, OFFSET_COUNTS, count, OFFSET_CODE_COUNT, 8)
  if (offsets == PREDEFINED) buildCoder(OFFSET_CODER, OFFSET_SHARES, 29, 5)
  const matches = table(MATCH_CODER, MATCH_COUNTS, count, MATCH_CODE_COUNT, 9)
  if (matches == PREDEFINED) buildCoder(MATCH_CODER, MATCH_SHARES, 53, 6)
  store<u8>(modesAt, (literals << 6) | (offsets << 4) | (matches << 2))
  return writeStream(at)
}

/** Returns the table's mode. Unless it is predefined, writes its description and builds its coder. */
function table(coder: usize, counts: usize, total: u32, codeCount: u32, accuracyMax: u32): u32 {
  if (total < DESCRIBED_SEQUENCES_MIN) return PREDEFINED
  let used = codeCount
  while (load<u32>(counts + 4 * (used - 1)) == 0) used--
  const isConstant = load<u32>(counts + 4 * (used - 1)) == total
  const accuracy: u32 = isConstant ? 0 : min<u32>(max<u32>(30 - clz(total), 6), accuracyMax)
  normalize(counts, used, total, accuracy)
  buildCoder(coder, SHARES, used, accuracy)
  if (isConstant) store<u8>(at++, used - 1)
  else at = describe(at, used, accuracy)
  return isConstant ? CONSTANT : DESCRIBED
}

/** Writes the stream in reverse reading order: the last sequence first, and its fields backwards. */
function writeStream(to: usize): usize {
  const last = sequencesEnd - SEQUENCE_BYTES
  let literalState = firstState(LITERAL_CODER, literalCode(literalsOf(last)))
  let offsetState = firstState(OFFSET_CODER, 31 - clz(offsetValue(last)))
  let matchState = firstState(MATCH_CODER, matchCode(lengthOf(last)))
  beginBits(to)
  for (let sequence = last; sequence >= SEQUENCES; sequence -= SEQUENCE_BYTES) {
    const offset = offsetValue(sequence)
    const forOffset: u32 = 31 - clz(offset)
    const forMatch = matchCode(lengthOf(sequence))
    const forLiterals = literalCode(literalsOf(sequence))
    if (sequence < last) {
      offsetState = transit(OFFSET_CODER, forOffset, offsetState)
      matchState = transit(MATCH_CODER, forMatch, matchState)
      literalState = transit(LITERAL_CODER, forLiterals, literalState)
    }
    putExtraBits(LITERAL_CODES + 8 * forLiterals, literalsOf(sequence))
    putExtraBits(MATCH_CODES + 8 * forMatch, lengthOf(sequence))
    putExtraBits(OFFSET_CODES + 8 * forOffset, offset)
  }
  putBits(matchState, accuracyOf(MATCH_CODER))
  putBits(offsetState, accuracyOf(OFFSET_CODER))
  putBits(literalState, accuracyOf(LITERAL_CODER))
  return endBackwardBits()
}

/** Only the latest offset is repeated, and only within a block, so a block that is stored changes nothing. */
@inline
function offsetValue(sequence: usize): u32 {
  const distance = distanceOf(sequence)
  const isRepeated = sequence > SEQUENCES && distance == distanceOf(sequence - SEQUENCE_BYTES)
  return isRepeated && literalsOf(sequence) > 0 ? 1 : distance + 3
}

@inline
function literalCode(length: u32): u32 {
  return length < 128 ? <u32>load<u8>(SHORT_LITERALS + length) : 50 - clz(length)
}

@inline
function matchCode(length: u32): u32 {
  return length - 3 < 128 ? <u32>load<u8>(SHORT_MATCHES + length - 3) : 67 - clz(length - 3)
}

@inline
function putExtraBits(code: usize, value: u32): void {
  putBits(value - load<u32>(code, 4), load<u8>(code))
}

@inline
function addOne(counts: usize, code: u32): void {
  store<u32>(counts + 4 * code, load<u32>(counts + 4 * code) + 1)
}

function fillShortCodes(table: usize, codes: usize, first: u32): void {
  for (let index: u32 = 0, code: u32 = 0; index < 128; index++) {
    if (load<u32>(codes + 8 * (code + 1), 4) == first + index) code++
    store<u8>(table + index, code)
  }
}
