/**
 * Integer hashing with the multiplications and shifts of MurmurHash3 (Austin Appleby, public domain), which are
 * bijections on 32 bits.
 */

import { scramble } from '../../world/scramble.ts'

/** Mixes one word into a state. It is a bijection in either argument if the other is fixed. */
function absorb(state: number, word: number): number {
  let k = Math.imul(word, 0xcc9e2d51)
  k = (k << 15) | (k >>> 17)
  let h = state ^ Math.imul(k, 0x1b873593)
  h = (h << 13) | (h >>> 19)
  return (Math.imul(h, 5) + 0xe6546b64) | 0
}

/** Mixes a safe integer, possibly negative, into a state. */
export function absorbInteger(state: number, value: number): number {
  return absorb(absorb(state, value | 0), Math.floor(value / 0x1_0000_0000) | 0)
}

/** A 32-bit hash of a string, identical on every platform. */
export function hashText(text: string): number {
  let state = text.length
  for (let index = 0; index < text.length; index++) state = absorb(state, text.charCodeAt(index))
  return scramble(state)
}
