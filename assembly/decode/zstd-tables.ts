/** The three tables of a zstd block's sequences. `src/compression/zstd-sequences.ts` describes the format. */

import { accuracyRead, buildTable, readTable } from '../fse'
import { DECLINED } from '../output'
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

export const LITERAL_STATES = memory.data(512 * 8, 8)
export const OFFSET_STATES = memory.data(256 * 8, 8)
export const MATCH_STATES = memory.data(512 * 8, 8)

/** The accuracy of each table, or `NO_TABLE`. */
export let literalAccuracy: u32 = 0
export let offsetAccuracy: u32 = 0
export let matchAccuracy: u32 = 0
const NO_TABLE: u32 = 255

/** Where the next table's description starts, or `DECLINED`. */
let at: usize = 0

/** Must be called before each frame. */
export function resetTables(): void {
  literalAccuracy = offsetAccuracy = matchAccuracy = NO_TABLE
}

/** Reads the modes at `start` and the tables after them. Returns their end or `DECLINED`. */
export function readTables(start: usize, end: usize): usize {
  const modes: u32 = load<u8>(start)
  if (modes & 3) return DECLINED
  at = start + 1
  if (modes >> 6 == PREDEFINED) buildTable(LITERAL_STATES, LITERAL_SHARES, 36, (literalAccuracy = 6), LITERAL_CODES)
  else literalAccuracy = table(modes >> 6, LITERAL_STATES, end, LITERAL_CODES, LITERAL_CODE_COUNT, 9, literalAccuracy)
  if ((modes >> 4 & 3) == PREDEFINED) buildTable(OFFSET_STATES, OFFSET_SHARES, 29, (offsetAccuracy = 5), OFFSET_CODES)
  else offsetAccuracy = table(modes >> 4 & 3, OFFSET_STATES, end, OFFSET_CODES, OFFSET_CODE_COUNT, 8, offsetAccuracy)
  if ((modes >> 2 & 3) == PREDEFINED) buildTable(MATCH_STATES, MATCH_SHARES, 53, (matchAccuracy = 6), MATCH_CODES)
  else matchAccuracy = table(modes >> 2 & 3, MATCH_STATES, end, MATCH_CODES, MATCH_CODE_COUNT, 9, matchAccuracy)
  return max(literalAccuracy, max(offsetAccuracy, matchAccuracy)) == NO_TABLE ? DECLINED : at
}

/** Reads a table that is not predefined, and returns its accuracy or `NO_TABLE`. */
function table(mode: u32, states: usize, end: usize, codes: usize, count: u32, accuracyMax: u32, previous: u32): u32 {
  if (at == DECLINED) return NO_TABLE
  if (mode == DESCRIBED) {
    at = readTable(states, at, end, codes, count, accuracyMax)
    return accuracyRead
  }
  if (mode != CONSTANT) return previous
  const symbol: u32 = load<u8>(at++)
  if (symbol >= count) return NO_TABLE
  store<u64>(states, load<u64>(codes + 8 * symbol))
  return 0
}
