/**
 * Encodes symbols with zstd's finite state entropy. A coder is the inverse of a decoder's table.
 *
 * ```
 * coder: [accuracy u32]([share u16][index of its first state u16] × 64)[state u16 × 2^accuracy, by symbol]
 * ```
 */

import { lowest } from '../bits'
import { buildTable } from '../fse'
import { beginBits, endBits, putBits } from './bit-writer'

const STATES_AT: usize = 4 + 64 * 4

/** The result of `normalize`, as i16. */
export const SHARES = memory.data(64 * 2, 2)
const DECODER = memory.data(512 * 8, 8)
const NEXT = memory.data(64 * 2, 2)
const SYMBOL_CODES = memory.data(64 * 8, 8)
for (let symbol: u32 = 0; symbol < 64; symbol++) store<u32>(SYMBOL_CODES + 8 * symbol, symbol, 4)

/** Scales `used` counts (u32) that add up to `total` into shares of `2^accuracy`. Each symbol that occurs gets one. */
export function normalize(counts: usize, used: u32, total: u32, accuracy: u32): void {
  let rest: i32 = 1 << accuracy
  for (let symbol: u32 = 0; symbol < used; symbol++) {
    const count = load<u32>(counts + 4 * symbol)
    const share: u32 = count == 0 ? 0 : max<u32>(((count << accuracy) + (total >> 1)) / total, 1)
    store<i16>(SHARES + 2 * symbol, share)
    rest -= share
  }
  while (rest != 0) {
    let largest = SHARES
    for (let at = SHARES; at < SHARES + 2 * used; at += 2) if (load<i16>(at) > load<i16>(largest)) largest = at
    const change: i32 = rest > 0 ? rest : -1
    store<i16>(largest, load<i16>(largest) + change)
    rest -= change
  }
}

/** Writes the description of `SHARES`, whose last one is not 0, and returns its end. */
export function describe(to: usize, used: u32, accuracy: u32): usize {
  beginBits(to)
  putBits(accuracy - 5, 4)
  let remaining: u32 = 1 << accuracy
  for (let symbol: u32 = 0; symbol < used; ) {
    const value = <u32>load<i16>(SHARES + 2 * symbol++) + 1
    const width: u32 = 32 - clz(remaining + 1)
    const spare: u32 = (1 << width) - 2 - remaining
    if (value < spare) putBits(value, width - 1)
    else putBits(value >> (width - 1) ? value + spare : value, width)
    remaining -= value - 1
    for (let zeros: u32 = value == 1 ? 3 : 0; zeros == 3; ) {
      for (zeros = 0; zeros < 3 && load<i16>(SHARES + 2 * symbol) == 0; symbol++) zeros++
      putBits(zeros, 2)
    }
  }
  return endBits()
}

export function buildCoder(coder: usize, shares: usize, used: u32, accuracy: u32): void {
  store<u32>(coder, accuracy)
  for (let symbol: u32 = 0, index: u32 = 0; symbol < used; symbol++) {
    const share = <u32>abs<i32>(load<i16>(shares + 2 * symbol))
    store<u32>(coder + 4 * symbol, share | (index << 16), 4)
    store<u16>(NEXT + 2 * symbol, index)
    index += share
  }
  buildTable(DECODER, shares, used, accuracy, SYMBOL_CODES)
  for (let state: u32 = 0; state >> accuracy == 0; state++) {
    const next = NEXT + 2 * load<u32>(DECODER + 8 * state, 4)
    store<u16>(coder + 2 * <usize>load<u16>(next), state, STATES_AT)
    store<u16>(next, load<u16>(next) + 1)
  }
}

@inline
export function accuracyOf(coder: usize): u32 {
  return load<u32>(coder)
}

/** The state of `symbol` after which a decoder reads the most bits. */
export function firstState(coder: usize, symbol: u32): u32 {
  return load<u16>(coder + 2 * <usize>load<u16>(coder + 4 * symbol, 6), STATES_AT)
}

/** Returns the state of `symbol` that leads to `next`, and writes the bits of that transition. */
@inline
export function transit(coder: usize, symbol: u32, next: u32): u32 {
  const share: u32 = load<u16>(coder + 4 * symbol, 4)
  const value: u32 = next + (1 << accuracyOf(coder))
  let bits: u32 = accuracyOf(coder) + clz(share) - 31
  bits -= <u32>(value >> bits < share)
  putBits(lowest(value, bits), bits)
  return load<u16>(coder + 2 * (<u32>load<u16>(coder + 4 * symbol, 6) + (value >> bits) - share), STATES_AT)
}
