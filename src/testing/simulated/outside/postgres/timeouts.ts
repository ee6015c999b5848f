/** The timeouts of one session. The server stores them under other names, so that SET LOCAL and rollbacks work as usual. */

import type { Backend } from './protocol/backend.ts'
import { type Timeout, timeouts, timerSettings } from './sql/rewrite.ts'
import type { Sql } from './sql/sql.ts'

const unitsUs: Readonly<Record<string, number>> = { us: 1, ms: 1e3, s: 1e6, min: 6e7, h: 3.6e9, d: 8.64e10 }
const SETTING = new RegExp(`\\b(${timerSettings.join('|').replaceAll('_', '[_-]')})\\b`, 'gi')

/** Gives the timeouts in a startup parameter their other names. */
export function withStoredTimeouts(text: string): string {
  return text.replace(SETTING, 'samsa.$1')
}

export class Timeouts {
  readonly #backend: Backend
  readonly #values: Map<string, string>
  /** Those that a statement has mentioned. A later one can reset them without naming them. */
  readonly #changed = new Set<string>()
  #isStale = false

  constructor(backend: Backend) {
    const values = backend.column(`SELECT current_setting(unnest('{${withStoredTimeouts(timeouts.join())}}'::text[]))`)
    this.#backend = backend
    this.#values = new Map(timeouts.map((name, index) => [name, values[index]!]))
  }

  /** Returns 0 for none. */
  us(name: Timeout): number {
    const [, number = 0, unit = 'ms'] = /^\s*([\d.]+)\s*([a-z]+)?\s*$/.exec(this.#values.get(name)!) ?? []
    return Math.round(Number(number) * (unitsUs[unit] ?? 0))
  }

  /** A session that waits cannot be asked, so a value that the same request sets is taken from its text. */
  expect(sql: Sql): void {
    this.#isStale ||= sql.timeouts.size > 0 || sql.statements.some(({ step }) => step === undefined)
    for (const [name, value] of sql.timeouts) {
      this.#changed.add(name)
      if (value !== undefined) this.#values.set(name, value)
    }
  }

  /** The session must be ready for a query. SHOW takes no snapshot, so SET TRANSACTION may still follow it. */
  refresh(): void {
    if (this.#isStale)
      for (const name of this.#changed) this.#values.set(name, this.#backend.column(`SHOW samsa.${name}`)[0]!)
    this.#isStale = false
  }
}
