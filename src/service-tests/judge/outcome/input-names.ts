/** Gives each input a name, and finds the inputs that a value mentions. Inputs with one key share their name. */

import { type Item, isIdField } from './outcome.ts'
import { withoutTimes } from './times.ts'

/** The number that replaces `{n}` in a sample. */
const NUMBER = /(?<!\d)\d{7}(?!\d)/g
const NAME_LENGTH_MAX = 80

export class InputNames {
  /** The first of these fields that an input has is its name. */
  readonly #fields: readonly string[]
  /** The names for each text that only the inputs of one name have, and for the number of each entity. */
  readonly #marks = new Map<string, readonly string[]>()

  constructor(inputs: readonly Item[]) {
    const values = new Map<string, Set<string>>()
    for (const [field, value] of inputs.flatMap((input) => [...input])) values.getOrInsert(field, new Set()).add(value)
    const rank = (field: string) => (field === 'key' ? 0 : isIdField(field) ? 1 : 2)
    const varying = [...values].filter(([, all]) => all.size > 1)
    this.#fields = (varying.length > 0 ? varying : [...values])
      .sort(([a, ofA], [b, ofB]) => rank(a) - rank(b) || ofB.size - ofA.size)
      .map(([field]) => field)
    const candidates = inputs.flatMap((input) => {
      const name = this.nameOf(input)
      return this.#marksOf(input).map((mark) => ({ mark, name }))
    })
    const nameCount = new Set(candidates.map(({ name }) => name)).size
    for (const [mark, owners] of Map.groupBy(candidates, ({ mark }) => mark)) {
      const names = [...new Set(owners.map(({ name }) => name))]
      if (names.length === 1) this.#marks.set(mark, names)
      else if (/^\d{7}$/.test(mark) && names.length <= nameCount / 2) this.#marks.set(mark, names)
    }
  }

  nameOf(input: Item): string {
    const field = this.#fields.find((each) => input.has(each))
    return field === undefined ? 'without a name' : input.get(field)!.slice(0, NAME_LENGTH_MAX)
  }

  /** How many of these inputs have each name. */
  counts(inputs: readonly Item[]): ReadonlyMap<string, number> {
    return new Map([...Map.groupBy(inputs, (input) => this.nameOf(input))].map(([name, all]) => [name, all.length]))
  }

  /** The value with `<time>` for each time, unless it names an input. */
  withoutTimes(value: string): string {
    return this.#marks.has(value) ? value : withoutTimes(value)
  }

  /** The names of the inputs that the value mentions, sorted. */
  in(value: string): readonly string[] {
    if (this.#marks.size === 0) return []
    const text = this.withoutTimes(value)
    const parts = [text].concat(text.match(/[\w-]+/g) ?? [], text.match(NUMBER) ?? [])
    return [...new Set(parts.flatMap((part) => this.#marks.get(part) ?? []))].sort()
  }

  #marksOf(input: Item): readonly string[] {
    const ids = [...input].flatMap(([field, value]) => (isIdField(field) && !/^\d{1,4}$/.test(value) ? value : []))
    const numbers = [...input.values()].flatMap((value) => value.match(NUMBER) ?? [])
    return this.#fields.some((field) => input.has(field)) ? [this.nameOf(input), ...ids, ...numbers] : []
  }
}
