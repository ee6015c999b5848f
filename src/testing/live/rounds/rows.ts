/**
 * The rows that belong to each input, and how they differ from those of a healthy input from the same line of the sample.
 *
 * A row belongs to the inputs that it names, or else to those of a row that it refers to. A column is compared if all healthy
 * inputs of a line agree in it, apart from their numbers and from times. If they only agree that it is set, that is compared.
 */

import { counted } from '../../../render/figures.ts'
import { withoutTimes } from '../../../verdicts/outcome/input-names.ts'
import { type Item, itemOf, parsedOrText } from '../../../verdicts/outcome/outcome.ts'
import { getOrInsert, groupBy } from '../../../world/maps.ts'
import { type Input, type Ledger, mayBeRepeated, UUID } from './ledger.ts'

export interface Row {
  /** `db.orders`. */
  readonly table: string
  readonly json: string
  /** What other rows may refer to by a foreign key, and what it refers to. */
  readonly keys?: readonly string[]
  readonly references?: readonly string[]
}

export interface RowDifference {
  readonly verdict: 'lost' | 'duplicated' | 'wrong-value'
  readonly table: string
  /** Such as `order-1001002 has 0 instead of 1`. */
  readonly text: string
  /** The entry of `--ignore` that leaves it out. */
  readonly entry: string
  /** `unexpected`: a healthy input has no row in the table. `deleted`: an earlier read has found more rows. */
  readonly cause?: 'unexpected' | 'deleted' | undefined
}

type Shows = 'values' | 'whether-set'

interface ExpectedTable {
  readonly count: number
  /** The sorted values of each column that is ever set. Undefined if they are not compared. */
  readonly columns: ReadonlyMap<string, { readonly values: string; readonly shows: Shows } | undefined>
}

const NO_ROWS: ExpectedTable = { count: 0, columns: new Map() }
/** Faults rightly change these. */
const BOOKKEEPING =
  /(attempts?|retr(y|ies)|tries|version|offset|partition|error|instance|host|owner|lock(ed)?)(_?(count|by|id))?$/i
/** A column or a table that is empty without faults may rightly record one. */
const OF_FAILURES = /attempt|retr[yi]|error|exception|fail|reason|(?<!b)lock|(?<!re)lease|claim|dead|dl[qt]/i
/** As in `worker-4711`. The number of an input is none. */
const PROCESS_ID = new RegExp(`${UUID.source}|(?<=[a-z][-_@:#])(?!\\d{7}\\b)(?=[a-f]*\\d)[\\da-f]{4,}\\b`, 'gi')
const DATE = /\d{4}-\d\d-\d\d/g
const OWN_ID = /^\{(?:[^{]*,)?"id":"([^"]*)"/

export class Rows {
  /** The columns that differ between healthy inputs, as `db.orders.id`. */
  readonly masked = new Set<string>()
  /** The tables that have ever had a row of an input, including ignored ones. */
  readonly ofInputs = new Set<string>()
  /** The tables that now have a written row of no input, without ignored ones. */
  withStrays: ReadonlySet<string> = new Set()
  readonly #ledger: Ledger
  readonly #ignored: readonly string[]
  /** By line of the sample, and then by table. */
  readonly #expected = new Map<number, ReadonlyMap<string, ExpectedTable>>()
  #rows = new Map<Input, Row[]>()
  /** The most rows that one read has found for an input, by table. */
  readonly #countsMax = new Map<Input, Map<string, number>>()

  constructor(ledger: Ledger, ignored: readonly string[]) {
    this.#ledger = ledger
    this.#ignored = ignored
  }

  get compared(): readonly string[] {
    return [...new Set([...this.#expected.values()].flatMap((tables) => [...tables.keys()]))]
  }

  has(input: Input): boolean {
    return this.#rows.has(input)
  }

  /** Whether it has the rows of a healthy input in at least one table. */
  hasUsualRows(input: Input): boolean {
    const tables = this.has(input) ? [...(this.#expected.get(input.line) ?? [])] : []
    return tables.some(([table, expected]) => this.#differenceIn(table, expected, input) === undefined)
  }

  /** Takes all rows as they are now. Returns the inputs whose rows have changed in more than a time. */
  update(rows: readonly Row[]): readonly Input[] {
    const earlier = this.#rows
    this.#rows = new Map()
    const ledger = this.#ledger
    const named = rows.map((row) => {
      // A random UUID can have the digits of an input.
      const outside = ledger.namedIn(row.json.replace(UUID, ''))
      const inputs = outside.length > 0 ? outside : ledger.namedIn(row.json)
      ledger.noteAlias(OWN_ID.exec(row.json)?.[1] ?? '', inputs)
      return { row, inputs }
    })
    const owned = named.map(({ row, inputs }) => ({
      row,
      inputs: inputs.length > 0 ? inputs : ledger.aliasedIn(row.json),
    }))
    followReferences(owned)
    for (const { row, inputs } of owned) if (inputs.length > 0) this.ofInputs.add(row.table)
    const strays = owned.filter(({ row, inputs }) => inputs.length === 0 && !this.isIgnored(row.table))
    this.withStrays = new Set(strays.map(({ row }) => row.table))
    for (const { row, inputs } of owned.filter((each) => !this.isIgnored(each.row.table)))
      for (const input of inputs) getOrInsert(this.#rows, input, () => []).push(row)
    this.#noteCounts()
    const stateOf = (own: readonly Row[] = []) =>
      own
        .map(({ json }) => withoutTimes(json))
        .sort()
        .join()
    return this.#ledger.inputs.filter((input) => stateOf(earlier.get(input)) !== stateOf(this.#rows.get(input)))
  }

  /** Takes the rows of these inputs as the norm of their lines. Returns a clause if two inputs of a line contradict each other. */
  learn(inputs: readonly Input[]): string | undefined {
    for (const [line, ofLine] of groupBy(inputs, (input) => input.line)) {
      const expected = new Map<string, ExpectedTable>()
      for (const table of new Set(ofLine.flatMap((input) => this.#rows.get(input) ?? []).map((row) => row.table))) {
        const all = ofLine.map((input) => this.#itemsOf(input, table))
        const other = all.findIndex(({ length }) => length !== all[0]!.length)
        if (other >= 0) {
          const counts = [0, other].map((at) => `${counted(all[at]!.length, 'row')} for ${ofLine[at]!.name}`)
          return `left ${counts.join(' and ')} in ${table}`
        }
        const names = new Set(all.flat().flatMap((item) => [...item.keys()]))
        const columns = new Map([...names].map((column) => [column, this.#usualValues(table, column, ofLine, all)]))
        expected.set(table, { count: all[0]!.length, columns })
      }
      this.#expected.set(line, expected)
    }
    return undefined
  }

  /**
   * At most one for each table. An input whose round has passed can only get too many rows, because a service may delete old ones.
   * The same goes for a parked input, in the tables in which it should have rows.
   */
  differencesOf(input: Input): readonly RowDifference[] {
    const expected = this.#expected.get(input.line)
    if (expected === undefined || !mayBeRepeated(input)) return []
    const own = input.fate === undefined ? (this.#rows.get(input) ?? []) : []
    const others = own.flatMap(({ table }) => (OF_FAILURES.test(table.split('.').at(-1)!) ? [] : table))
    const tables = new Set([...expected.keys(), ...others])
    return [...tables].flatMap((table) => this.#differenceIn(table, expected.get(table) ?? NO_ROWS, input) ?? [])
  }

  #noteCounts(): void {
    for (const [input, rows] of this.#rows) {
      const counts = getOrInsert(this.#countsMax, input, () => new Map<string, number>())
      for (const [table, { length }] of groupBy(rows, (row) => row.table))
        counts.set(table, Math.max(length, counts.get(table) ?? 0))
    }
  }

  /** `items` has the rows of each of the inputs. */
  #usualValues(table: string, column: string, inputs: readonly Input[], items: readonly (readonly Item[])[]) {
    for (const shows of BOOKKEEPING.test(column) ? [] : (['values', 'whether-set'] as const)) {
      const [values, other] = new Set(inputs.map((input, at) => valuesOf(input, items[at]!, column, shows)))
      if (other === undefined) return { values: values!, shows }
      this.masked.add(`${table}.${column}`)
    }
    this.masked.add(`${table}.${column}`)
    return undefined
  }

  #differenceIn(table: string, { count, columns }: ExpectedTable, input: Input): RowDifference | undefined {
    const items = this.#itemsOf(input, table)
    const miscount = { table, text: `${input.name} has ${items.length} instead of ${count}`, entry: table }
    if (items.length > count)
      return { verdict: 'duplicated', ...miscount, cause: count === 0 ? 'unexpected' : undefined }
    if (input.hasPassed || input.fate === 'parked') return undefined
    const hadMore = items.length < (this.#countsMax.get(input)?.get(table) ?? 0)
    if (items.length < count) return { verdict: 'lost', ...miscount, cause: hadMore ? 'deleted' : undefined }
    const nulls = { values: items.map(() => 'null').join(', '), shows: 'values' } as const
    const unusual = items.flatMap((item) => [...item].flatMap((field) => (isUnusual(field, columns) ? field[0] : [])))
    for (const [column, expected] of [...columns, ...unusual.map((name) => [name, nulls] as const)]) {
      if (expected === undefined || this.isIgnored(`${table}.${column}`)) continue
      const actual = valuesOf(input, items, column, expected.shows)
      const text = `${column} of ${input.name} is ${actual} instead of ${expected.values}`
      const entry = `${table}.${column}`
      if (actual === expected.values) continue
      // The warm-up has only one process, so it cannot show which columns name that.
      if (actual.replace(PROCESS_ID, '#') === expected.values.replace(PROCESS_ID, '#')) this.masked.add(entry)
      else return { verdict: 'wrong-value', table, text, entry }
    }
    return undefined
  }

  #itemsOf(input: Input, table: string): readonly Item[] {
    const rows = this.#rows.get(input)?.filter((row) => row.table === table) ?? []
    return rows.map(({ json }) => itemOf(Object(parsedOrText(json))))
  }

  /** Whether `--ignore` leaves out this table or column. */
  isIgnored(path: string): boolean {
    return this.#ignored.some((entry) => `.${path}.`.includes(`.${entry}.`))
  }
}

/** Gives each row without inputs those of a row that it refers to, over any number of steps. */
function followReferences(all: readonly { readonly row: Row; inputs: readonly Input[] }[]): void {
  const links = all.flatMap((child) => (child.row.references ?? []).map((key) => ({ key, child })))
  const children = groupBy(links, ({ key }) => key)
  const parents = all.filter(({ inputs }) => inputs.length > 0)
  for (const { row, inputs } of parents) {
    for (const { child } of (row.keys ?? []).flatMap((key) => children.get(key) ?? [])) {
      if (child.inputs.length > 0) continue
      child.inputs = inputs
      parents.push(child)
    }
  }
}

/** Whether no healthy input has set this field. It may be part of a JSON value whose form varies anyway. */
function isUnusual([column, value]: readonly [string, string], columns: ExpectedTable['columns']): boolean {
  if (columns.has(column) || BOOKKEEPING.test(column) || OF_FAILURES.test(column)) return false
  const root = `${column.split('.')[0]}.`
  const varies = [...columns].some(([other, usual]) => usual === undefined && other.startsWith(root))
  return !varies && withoutTimes(value) === value
}

function valuesOf({ number }: Input, items: readonly Item[], column: string, shows: Shows): string {
  const shown = (value: string) =>
    shows === 'values' ? withoutTimes(value.replaceAll(String(number), '{n}')).replace(DATE, '<date>') : 'set'
  return items
    .map((item) => (item.has(column) ? shown(item.get(column)!) : 'null'))
    .sort()
    .join(', ')
}
