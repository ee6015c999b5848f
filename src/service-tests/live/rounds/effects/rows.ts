/** The rows that the test has written. A row belongs to the inputs that it names, or else to those of a row that it refers to. */

import { UUID } from '../../../../record-files/ids/id-forms.ts'
import { type Item, itemOf, parsedOrText } from '../../../judge/outcome/outcome.ts'
import { withoutTimes } from '../../../judge/outcome/times.ts'
import type { Effect } from '../../../judge/passes/pass.ts'
import type { Input, Ledger } from '../ledger.ts'

export interface Row {
  /** `db.orders`. */
  readonly table: string
  readonly json: string
  /** What other rows may refer to by a foreign key, and what it refers to. */
  readonly keys?: readonly string[]
  readonly references?: readonly string[]
}

export class Rows {
  effects: readonly Effect<Input>[] = []
  /** The tables that have ever had a row of an input. */
  readonly ofInputs = new Set<string>()
  readonly #ledger: Ledger
  readonly #serialsOf: (table: string) => readonly string[]
  /** By the text of their rows. */
  #items = new Map<string, Item>()
  /** By an input's number and a table: how many rows it has now, and the most that one read has found. */
  readonly #counts = new Map<string, { now: number; most: number }>()

  constructor(ledger: Ledger, serialsOf: (table: string) => readonly string[] = () => []) {
    this.#ledger = ledger
    this.#serialsOf = serialsOf
  }

  /** Takes all rows as they are now. Returns those that have come, gone, or changed in more than a time. */
  update(rows: readonly Row[]): readonly Effect<Input>[] {
    const ledger = this.#ledger
    const earlier = this.effects
    const known = this.#items
    this.#items = new Map(rows.map(({ json }) => [json, known.get(json) ?? itemOf(Object(parsedOrText(json)))]))
    const owned = rows.map((row) => {
      // A random UUID can have the digits of an input.
      const outside = ledger.namedIn(row.json.replace(UUID, ''))
      const inputs = outside.length > 0 ? outside : ledger.namedIn(row.json)
      const item = this.#items.get(row.json)!
      ledger.noteAlias(item.get('id') ?? '', inputs)
      return {
        row,
        inputs,
        item,
        place: { kind: 'table', name: row.table, serials: this.#serialsOf(row.table) } as const,
      }
    })
    for (const each of owned) if (each.inputs.length === 0) each.inputs = ledger.ownersOf([each.row.json])
    followReferences(owned)
    this.effects = owned
    this.#noteCounts()
    return changesBetween(earlier, owned)
  }

  /** Whether an earlier read has found more rows of the input in this table. */
  hadMore({ number }: Input, table: string): boolean {
    const { now = 0, most = 0 } = this.#counts.get(`${number} ${table}`) ?? {}
    return most > now
  }

  #noteCounts(): void {
    for (const counts of this.#counts.values()) counts.now = 0
    for (const { place, inputs } of this.effects) {
      for (const { number } of inputs) {
        const counts = this.#counts.getOrInsertComputed(`${number} ${place.name}`, () => ({ now: 0, most: 0 }))
        counts.most = Math.max(counts.most, ++counts.now)
        this.ofInputs.add(place.name)
      }
    }
  }
}

function changesBetween(...reads: readonly (readonly Effect<Input>[])[]): readonly Effect<Input>[] {
  const [earlier, later] = reads.map((all) =>
    Map.groupBy(all, ({ place, item }) => place.name + withoutTimes([...item].join())),
  )
  return [...earlier!, ...later!].flatMap(([state, all]) =>
    earlier!.get(state)?.length === later!.get(state)?.length ? [] : all,
  )
}

/** Gives each row without inputs those of a row that it refers to, over any number of steps. */
function followReferences(all: readonly { readonly row: Row; inputs: readonly Input[] }[]): void {
  const links = all.flatMap((child) => (child.row.references ?? []).map((key) => ({ key, child })))
  const children = Map.groupBy(links, ({ key }) => key)
  const parents = all.filter(({ inputs }) => inputs.length > 0)
  for (const { row, inputs } of parents) {
    for (const { child } of (row.keys ?? []).flatMap((key) => children.get(key) ?? [])) {
      if (child.inputs.length > 0) continue
      child.inputs = inputs
      parents.push(child)
    }
  }
}
