/**
 * Computes the right end state of a service from its inputs, and compares the real one with it. It imports nothing from `src`.
 *
 * A topic may repeat a record, and requests with one idempotency key are one. In both, the events of an order must first occur in
 * the order of their inputs, so a late repeat by a former owner is no damage. Times, generated ids and attempts are not read.
 */

import { type Design, type OrderEvent, PRICE, type Step } from './services/design.ts'
import { Sql } from './services/sql.ts'
import { isStatement, kindOf, type Pair } from './services/steps.ts'

export interface EndState {
  /** As JSON, in the order of each key. */
  readonly inputs: readonly string[]
  /** The result of `rowsQuery`. */
  readonly rows: readonly { readonly place: string; readonly ref: string; readonly value: string }[]
  /** By topic: the values, in the order of each key. */
  readonly records: Readonly<Record<string, readonly string[]>>
  readonly requests: readonly BankRequest[]
}

export interface BankRequest {
  readonly path: string
  readonly key: string | null
  readonly body: string
}

export interface Damage {
  readonly place: string
  readonly what: string
}

const SHOWN_MAX = 3

/** Reads all tables at once. It is empty for a service without any. */
export function rowsQuery({ steps }: Design): string {
  return steps
    .filter(isStatement)
    .map((step) =>
      new Sql(step).spell(
        `SELECT '${step.place}' AS place, ref, VALUE::text AS value FROM TABLE WHERE ${kindOf(step).where ?? true}`,
      ),
    )
    .join(' UNION ALL ')
}

export function damageIn(state: EndState, { steps, asksPrice }: Design): readonly Damage[] {
  const events = [...new Set(state.inputs)]
    .map((json) => JSON.parse(json) as OrderEvent)
    .map((event) => ({ ...event, amount: event.amount * (asksPrice ? PRICE : 1) }))
  return steps.flatMap((step) => {
    const { right, target, isRelayed, mayWait } = kindOf(step)
    const real = contentOf(step, state)
    const differences = right(events).map((pairs) => differenceOf(real, pairs))
    const what =
      (differences.includes(undefined) ? undefined : differences[0]) ??
      (target === 'table' ? undefined : disorderIn(real, events)) ??
      (isRelayed && !mayWait ? differenceOf(rowsOf(step, state), []) : undefined)
    return what === undefined ? [] : { place: step.place, what }
  })
}

function rowsOf(step: Step, { rows }: EndState): readonly Pair[] {
  return rows.filter(({ place }) => place === step.place).map(({ ref, value }) => [ref, value])
}

/** Without the repeats that are allowed. A repeat with another value is none. */
function contentOf(step: Step, state: EndState): readonly Pair[] {
  const { target, mayWait } = kindOf(step)
  if (target === 'table') return rowsOf(step, state)
  const messages =
    target === 'topic'
      ? state.records[step.place]!.map((body) => ({ key: '', body }))
      : state.requests.filter(({ path }) => path === `/${step.place}`)
  const entries = messages.map(({ key, body }, index): [string, Pair] => {
    const { ref, [step.column]: value } = JSON.parse(body)
    return [JSON.stringify([key ?? index, ref, value]), [ref, value]]
  })
  const sent = [...new Map(entries).values()]
  const waiting = mayWait ? rowsOf(step, state).filter(([ref]) => !sent.some(([other]) => other === ref)) : []
  return [...sent, ...waiting]
}

function differenceOf(real: readonly Pair[], right: readonly Pair[]): string | undefined {
  const surplus = new Map<string, number>()
  const add = (pair: Pair, count: number) => surplus.set(pair.join(' = '), (surplus.get(pair.join(' = ')) ?? 0) + count)
  for (const pair of real) add(pair, 1)
  for (const pair of right) add(pair, -1)
  const wrong = [...surplus].filter(([, count]) => count !== 0).slice(0, SHOWN_MAX)
  return wrong.map(([pair, count]) => `${count < 0 ? 'lacks' : 'has an extra'} ${pair}`).join(', ') || undefined
}

/** `real` has each event once. */
function disorderIn(real: readonly Pair[], events: readonly OrderEvent[]): string | undefined {
  const positions = new Map(real.map(([ref], position) => [ref, position]))
  const lastIds = new Map<string, string>()
  for (const { id, order } of events) {
    const last = lastIds.get(order)
    if (last !== undefined && positions.get(id)! < positions.get(last)!) return `has ${id} before ${last}`
    lastIds.set(order, id)
  }
  return undefined
}
