/** Tells which schemas are the same graph, so that an unchanged part is compatible whatever keywords it uses. */

import type { Spend } from './cases.ts'
import { child, type Schema } from './schema.ts'

/** Lives for one comparison. */
export class Identities {
  readonly #spend: Spend
  readonly #known = new Map<Schema, { readonly id: number; readonly shape: number }>()
  readonly #numbers = new Map<string, number>()
  readonly #verdicts = new Map<string, boolean>()

  constructor(spend: Spend) {
    this.#spend = spend
  }

  /** The same key for the same objects in the same order. */
  keyOf(schemas: readonly Schema[]): string {
    return schemas.map((schema) => this.#describe(schema).id).join()
  }

  /** Whether both have equal assertions at the end of every path. */
  areEqual(one: Schema, other: Schema): boolean {
    if (this.#describe(one).shape !== this.#describe(other).shape) return false
    const first = this.keyOf([one, other])
    const pairs = new Map([[first, [one, other] as const]])
    for (const [key, [a, b]] of pairs) {
      const verdict = this.#verdicts.get(key)
      if (verdict === true) continue
      if (verdict === false || this.#describe(a).shape !== this.#describe(b).shape) {
        this.#verdicts.set(first, false)
        return false
      }
      for (const [keyword, named] of a.children) {
        this.#spend(named.size)
        for (const [name, each] of named) {
          const pair = [each, child(b, keyword, name)!] as const
          pairs.set(this.keyOf(pair), pair)
        }
      }
    }
    for (const key of pairs.keys()) this.#verdicts.set(key, true)
    return true
  }

  /** Schemas of one shape have equal assertions, and children with the same names. */
  #describe(schema: Schema) {
    if (!this.#known.has(schema)) {
      const names = [...schema.children].map(([keyword, named]) => [keyword, [...named.keys()].sort()])
      const { opaque } = schema.assertions
      // The documents are long, and the same for many schemas.
      const short = opaque && { ...opaque, documents: this.#numberOf(opaque.documents) }
      const shape = this.#numberOf(JSON.stringify([{ ...schema.assertions, opaque: short }, names]))
      this.#known.set(schema, { id: this.#known.size, shape })
    }
    return this.#known.get(schema)!
  }

  #numberOf(text: string): number {
    if (!this.#numbers.has(text)) this.#numbers.set(text, this.#numbers.size)
    return this.#numbers.get(text)!
  }
}
