/**
 * zstd's finite state entropy tables. `src/compression/fse.ts` describes the format.
 *
 * ```
 * state: [extra bits of the value u8][bits of the next state u8][base of the next state, times 8, u16][value u32]
 * code:  [extra bits u8][unused u24][value u32]
 * ```
 */

import { bitsFrom, lowest } from './bits'
import { DECLINED } from './output'

/** The normalized count of each symbol, as i16. -1 means less than one. */
const SHARES = memory.data(64 * 2, 2)
const RANKS = memory.data(64 * 2, 2)
const SYMBOLS = memory.data(512)

/** The accuracy of the table that `readTable` read last. */
export let accuracyRead: u32 = 0

/**
 * Reads the description at `start` into `table`, and returns its end or `DECLINED`. `codes` has one code for each
 * symbol.
 */
export function readTable(table: usize, start: usize, end: usize, codes: usize, codeCount: u32, logMax: u32): usize {
  let position = <u32>(start << 3) + 4
  const accuracy = lowest(load<u8>(start), 4) + 5
  if (accuracy > logMax) return DECLINED
  let remaining: i32 = 1 << accuracy
  let count: u32 = 0
  while (remaining > 0) {
    if (count >= codeCount || position > <u32>(end << 3)) return DECLINED
    const width: u32 = 32 - clz(remaining + 1)
    const spare: u32 = (1 << width) - 2 - remaining
    const bits = bitsFrom(position)
    let value = lowest(bits, width - 1)
    position += width - 1
    if (value >= spare) {
      value = lowest(bits, width)
      position++
      if (value >> (width - 1)) value -= spare
    }
    store<i16>(SHARES + 2 * count++, value - 1)
    remaining -= abs(<i32>value - 1)
    for (let zeros: u32 = value == 1 ? 3 : 0; zeros == 3; position += 2) {
      zeros = lowest(bitsFrom(position), 2)
      store<u64>(SHARES + 2 * count, 0)
      count += zeros
      if (count > codeCount) return DECLINED
    }
  }
  if (remaining < 0 || position > <u32>(end << 3)) return DECLINED
  buildTable(table, SHARES, count, accuracy, codes)
  accuracyRead = accuracy
  return (position + 7) >> 3
}

/** Builds the table for `count` shares that add up to `2^accuracy`. */
export function buildTable(table: usize, shares: usize, count: u32, accuracy: u32, codes: usize): void {
  const size: u32 = 1 << accuracy
  let high = size - 1
  for (let symbol: u32 = 0; symbol < count; symbol++) {
    const share: i32 = load<i16>(shares + 2 * symbol)
    store<u16>(RANKS + 2 * symbol, abs(share))
    if (share < 0) store<u8>(SYMBOLS + high--, symbol)
  }
  const step = (size >> 1) + (size >> 3) + 3
  let position: u32 = 0
  for (let symbol: u32 = 0; symbol < count; symbol++) {
    for (let left: i32 = load<i16>(shares + 2 * symbol); left > 0; left--) {
      store<u8>(SYMBOLS + position, symbol)
      do position = (position + step) & (size - 1)
      while (position > high)
    }
  }
  for (let state: u32 = 0; state < size; state++) {
    const symbol: u32 = load<u8>(SYMBOLS + state)
    const rank: u32 = load<u16>(RANKS + 2 * symbol)
    store<u16>(RANKS + 2 * symbol, rank + 1)
    const bits = accuracy + clz(rank) - 31
    store<u64>(table + 8 * state, load<u64>(codes + 8 * symbol) | (bits << 8) | (((rank << bits) - size) << 19))
  }
}
