/**
 * The random choices of a generator. Each choice is keyed by its purpose and by the scopes around it, so adding a choice
 * changes no other. Two calls with the same purpose in the same scope use the same random number.
 */

import type { PlanDraw } from './plan-draw.ts'

export class Chooser {
  /** The same choices in the form that workloads and programs take. */
  readonly draw: PlanDraw

  constructor(draw: PlanDraw) {
    this.draw = draw
  }

  /** Returns a chooser whose choices are independent of this one's, and of those of every other scope. */
  within(scope: string | number): Chooser {
    return new Chooser((purpose, ordinal, below) => this.draw(`${scope}.${purpose}`, ordinal, below))
  }

  /** A uniform integer in `[min, max]`. */
  between(purpose: string, min: number, max: number): number {
    return min + this.draw(purpose, 0, max - min + 1)
  }

  /** An integer in `[1, max]`. Each order of magnitude is about as likely as any other, so small values are common. */
  upTo(purpose: string, max: number): number {
    const bits = this.between(`${purpose}.bits`, 1, Math.max(1, 32 - Math.clz32(max - 1)))
    return this.between(purpose, 1, Math.min(max, 1 << bits))
  }

  /** True in one of `count` cases. */
  oneIn(purpose: string, count: number): boolean {
    return this.draw(purpose, 0, count) === 0
  }

  /** One of the values, which must not be empty. */
  pick<const T>(purpose: string, values: readonly T[]): T {
    return values[this.draw(purpose, 0, values.length)]!
  }

  /** One of the values, with a probability in proportion to its weight. Weights are integers, and not all are 0. */
  weighted<T>(purpose: string, values: readonly T[], weightOf: (value: T) => number): T {
    const total = values.reduce((sum, value) => sum + weightOf(value), 0)
    let left = this.draw(purpose, 0, total)
    return values.find((value) => {
      left -= weightOf(value)
      return left < 0
    })!
  }

  /** The values in a random order. */
  shuffled<T>(purpose: string, values: readonly T[]): readonly T[] {
    const left = [...values]
    return values.map((_, index) => left.splice(this.draw(purpose, index, left.length), 1)[0]!)
  }

  /** Calls `make` between `min` and `max` times, each time with a scope of its own. */
  several<T>(purpose: string, min: number, max: number, make: (choose: Chooser, index: number) => T): readonly T[] {
    const length = this.between(purpose, min, max)
    return Array.from({ length }, (_, index) => make(this.within(`${purpose}.${index}`), index))
  }
}
