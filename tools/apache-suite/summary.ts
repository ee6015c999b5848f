/** The result of the suite as the documents give it. It is computed from the list and from `last-run.json`. */

import { readFileSync, writeFileSync } from 'node:fs'
import type { List, Reason } from './list.ts'

/** What a whole run adds to the list. */
export interface WholeRun {
  readonly methods: number
  /** The methods that neither passed nor were listed. This excuses none of them, but the documents must not count them as passed. */
  readonly unexplained: readonly string[]
}

const lastRun = new URL('last-run.json', import.meta.url)

export function readLastRun(): WholeRun {
  return JSON.parse(readFileSync(lastRun, 'utf8'))
}

export function recordRun(run: WholeRun): void {
  writeFileSync(lastRun, `${JSON.stringify(run, undefined, 2)}\n`)
}

const HEADINGS: Readonly<Record<Reason, string>> = {
  missing: 'need a missing feature',
  jvm: "need the JVM's objects",
  deliberate: 'test behaviour that samsa changes on purpose',
  apache: 'fail on Apache Kafka too',
}

export function totals({ methods, unexplained }: WholeRun, list: List): { all: string; passed: string } {
  const passed = methods - new Set([...list.keys(), ...unexplained]).size
  return { all: methods.toLocaleString('en-US'), passed: passed.toLocaleString('en-US') }
}

/** The rows of the table in `compatibility.md`: each outcome with its number of methods, and below it its causes. */
export function resultRows(run: WholeRun, list: List): string[][] {
  const { all, passed } = totals(run, list)
  const unexplained = run.unexplained.filter((method) => !list.has(method)).length
  const byReason = Object.entries(HEADINGS).flatMap(([reason, heading]) => {
    const entries = [...list.values()].filter((entry) => entry.reason === reason)
    const causes = entries.map(({ what, page }) => (page === undefined ? what : `[${what}](../${page})`))
    return [[`**${heading}**`, `**${entries.length}**`], ...counted(causes)]
  })
  const rest = unexplained === 0 ? [] : [['**fail for none of these reasons**', `**${unexplained}**`]]
  return [['**all**', `**${all}**`], ['**pass**', `**${passed}**`], ...byReason, ...rest]
}

/** A row for each cause, the most frequent first. */
function counted(causes: readonly string[]): string[][] {
  const counts = new Map<string, number>()
  for (const cause of causes) counts.set(cause, (counts.get(cause) ?? 0) + 1)
  return [...counts].sort(([, one], [, other]) => other - one).map(([cause, count]) => [cause, String(count)])
}
