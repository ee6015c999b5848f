/**
 * Sorts the items of the healthy runs into classes that agree in all fields so far. A further field costs only as much as the items
 * that have it, because a large record has thousands of fields that no other item has.
 */

import type { Item } from '../../outcome/outcome.ts'

/** The value of a field in the item at this position of this run. */
export interface Occurrence {
  readonly run: number
  readonly at: number
  readonly value: string
}

/** How many items a class has in each run. */
type Counts = number[]

export class ItemClasses {
  /** The class of each item of each run. */
  readonly #classes: Counts[][]
  /** If the runs differ in size, they need only have the same classes. */
  readonly #isCounted: boolean

  constructor(runs: readonly (readonly Item[])[]) {
    const all = runs.map(({ length }) => length)
    this.#classes = runs.map((items) => items.map(() => all))
    this.#isCounted = all.every((count) => count === all[0])
  }

  /** Splits the classes by this view of a field if the runs still agree then, and returns whether they do. */
  split(occurrences: readonly Occurrence[], viewOf: (value: string) => string): boolean {
    const splits = new Map<Counts, { readonly rest: Counts; readonly parts: Map<string, Counts> }>()
    const targets = occurrences.map(({ run, at, value }) => {
      const whole = this.#classes[run]![at]!
      const { rest, parts } = splits.getOrInsertComputed(whole, () => ({
        rest: [...whole],
        parts: new Map<string, Counts>(),
      }))
      const part = parts.getOrInsertComputed(viewOf(value), () => whole.map(() => 0))
      rest[run]!--
      part[run]!++
      return part
    })
    if (!targets.every(this.#isEven) || ![...splits.values()].every(({ rest }) => this.#isEven(rest))) return false
    for (const [whole, { rest }] of splits) whole.splice(0, whole.length, ...rest)
    for (const [index, { run, at }] of occurrences.entries()) this.#classes[run]![at] = targets[index]!
    return true
  }

  readonly #isEven = (counts: Counts): boolean =>
    counts.every((count) => (this.#isCounted ? count === counts[0] : (count === 0) === (counts[0] === 0)))
}
