/** A sequence of random choices that depends only on its seed, so that an operation chooses the same in every run. */

import { scramble } from '../../world/scramble.ts'

export class Dice {
  #state: number

  constructor(seed: number) {
    this.#state = scramble(seed)
  }

  /** An integer in `[0, bound)`. */
  below(bound: number): number {
    this.#state = (this.#state + 0x9e3779b9) >>> 0
    return scramble(this.#state) % bound
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0
  }

  /** `values` must not be empty. */
  pick<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!
  }

  /** The usual value, or one time in `count` one of the others. */
  mostly<T>(usual: T, others: readonly T[], count = 4): T {
    return this.oneIn(count) ? this.pick(others) : usual
  }

  /** One to `countMax` values. */
  several<T>(countMax: number, make: () => T): T[] {
    return Array.from({ length: 1 + this.below(countMax) }, make)
  }
}
