/**
 * Keyed random numbers. Each draw is a function of (seed, purpose, actor, item, ordinal), not the next value of a
 * stream. Adding or removing an item of a plan therefore changes no other item's draws, which makes shrinking possible.
 *
 * The purpose is a string such as `network.latency`. The actor is a node or a pair of nodes. The item is a plan item, a
 * connection or a file. The ordinal counts the draws within the item.
 */

import { assert } from '../../world/assert.ts'
import { scramble } from '../../world/scramble.ts'
import { exponential } from './exponential.ts'
import { absorbInteger, hashText } from './mixing.ts'

const MILLION = 1_000_000

/** All draws of one (seed, purpose, actor, item): uniform words, one for each ordinal. */
export class DrawKey {
  readonly #a: number
  readonly #b: number

  /** `a` and `b` are a hash of the whole key except the ordinal. */
  constructor(a: number, b: number) {
    this.#a = a
    this.#b = b
  }

  /** A uniform integer in [0, 2^32). `ordinal` is an integer in [0, 2^32). */
  u32(ordinal: number): number {
    return scramble(scramble(this.#a ^ Math.imul(ordinal, 0x9e3779b1)) + this.#b)
  }

  /** A uniform integer in `[0, n)`; `n` in [1, 2^32]. */
  below(n: number, ordinal: number): number {
    assert(n >= 1 && n <= 0x1_0000_0000, 'the bound of a draw is in [1, 2^32]')
    // Rejection sampling avoids bias. Every attempt is derived from the same key.
    const limit = 0x1_0000_0000 - (0x1_0000_0000 % n)
    let drawn = this.u32(ordinal)
    for (let attempt = 1; drawn >= limit; attempt++) drawn = scramble(drawn + Math.imul(attempt, 0x7feb352d))
    return drawn % n
  }

  /** A uniform integer in `[low, high]`, both included. */
  between(low: number, high: number, ordinal: number): number {
    return low + this.below(high - low + 1, ordinal)
  }

  /** Returns true with a probability of `perMillion` / 1 000 000. */
  chance(perMillion: number, ordinal: number): boolean {
    if (perMillion <= 0) return false
    return perMillion >= MILLION || this.below(MILLION, ordinal) < perMillion
  }

  /** An exponentially distributed integer >= 0 of mean `meanUs`, in [0, 2^31). */
  exponentialUs(meanUs: number, ordinal: number): number {
    return meanUs === 0 ? 0 : exponential(meanUs, this.u32(ordinal))
  }
}

export class KeyedDraws {
  readonly seed: number
  readonly #a: number
  readonly #b: number
  /** A cache of `hashText` for the purposes used so far. */
  readonly #purposes = new Map<string, number>()

  /** `seed` is a safe integer >= 0. */
  constructor(seed: number) {
    assert(Number.isSafeInteger(seed) && seed >= 0, 'a seed is a safe integer >= 0')
    this.seed = seed
    this.#a = absorbInteger(0x243f6a88, seed)
    this.#b = absorbInteger(0x13198a2e, seed)
  }

  /** The draws for an item of an actor; `actor` and `item` are safe integers. */
  of(purpose: string, actor: number, item: number): DrawKey {
    const word = this.#purposeWord(purpose)
    const a = absorbInteger(absorbInteger(this.#a ^ word, actor), item)
    const b = absorbInteger(absorbInteger(Math.imul(this.#b, word | 1), item), actor)
    return new DrawKey(a, b)
  }

  /** One uniform integer in [0, 2^32): `of(purpose, actor, item).u32(ordinal)`. */
  u32(purpose: string, actor: number, item: number, ordinal: number): number {
    return this.of(purpose, actor, item).u32(ordinal)
  }

  #purposeWord(purpose: string): number {
    let word = this.#purposes.get(purpose)
    if (word === undefined) {
      word = hashText(purpose)
      this.#purposes.set(purpose, word)
    }
    return word
  }
}
