/** A set of integers from 0 that arrive roughly in order. It keeps a bitmap only for the blocks that have holes. */

const BLOCK = 65_536
const FULL = { bits: new Uint8Array(BLOCK / 8).fill(0xff), size: BLOCK }

export class NumberSet {
  size = 0
  readonly #blocks = new Map<number, typeof FULL>()

  /** Returns false if the set already has the number. */
  add(number: number): boolean {
    const index = Math.floor(number / BLOCK)
    const at = number % BLOCK
    const block = this.#blocks.get(index) ?? { bits: new Uint8Array(BLOCK / 8), size: 0 }
    if (isSet(block.bits, at)) return false
    if (block.size === 0) this.#blocks.set(index, block)
    block.bits[at >> 3]! |= 1 << (at & 7)
    if (++block.size === BLOCK) this.#blocks.set(index, FULL)
    this.size++
    return true
  }

  /** How many of its numbers the other set lacks. */
  countMissingFrom(other: NumberSet): number {
    let missing = 0
    for (const [index, { bits, size }] of this.#blocks) {
      const theirs = other.#blocks.get(index)
      if (theirs === undefined) missing += size
      else if (theirs !== FULL) {
        for (let at = 0; at < BLOCK; at++) if (isSet(bits, at) && !isSet(theirs.bits, at)) missing++
      }
    }
    return missing
  }
}

function isSet(bits: Uint8Array, at: number): boolean {
  return (bits[at >> 3]! & (1 << (at & 7))) !== 0
}
