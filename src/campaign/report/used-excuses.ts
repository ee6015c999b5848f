/** How often each excuse kept a check from failing in a campaign. A pass is weaker evidence wherever one applies often. */

import { counted, grouped } from '../../render/figures.ts'
import { escapeHtml } from '../../render/html.ts'
import { folded } from '../../render/page-frame.ts'
import { type Excuse, excuses } from '../../sim/model/excuses.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { excuseCounter, runsCounter } from '../../sim/run/counters.ts'

type Counts = Pick<ChaosReport, 'coverage'>

const NAMES_SHOWN_MAX = 3

/** Every excuse, with how often it applied and in how many runs. The one with the most runs comes first. */
function usesOf({ coverage }: Counts): readonly { name: Excuse; times: number; runs: number }[] {
  const uses = excuses.map((name) => {
    const counter = excuseCounter(name)
    return { name, times: coverage.get(counter) ?? 0, runs: coverage.get(runsCounter(counter)) ?? 0 }
  })
  return uses.sort((one, other) => other.runs - one.runs || other.times - one.times)
}

/** One line for a terminal, or none if no excuse applied. */
export function excuseLines(counts: Counts): readonly string[] {
  const used = usesOf(counts).filter(({ runs }) => runs > 0)
  if (used.length === 0) return []
  const shown = used.slice(0, NAMES_SHOWN_MAX).map(({ name, runs }) => `${name} (${counted(runs, 'run')})`)
  const others = used.length > shown.length ? [`and ${used.length - shown.length} more`] : []
  return [`Excused because Kafka allows it: ${[...shown, ...others].join('; ')}.`]
}

/** The counts by name, including those of the excuses that never applied. */
export function excusesJson(counts: Counts): object {
  return Object.fromEntries(usesOf(counts).map(({ name, ...uses }) => [name, uses]))
}

/** A folded table for the campaign's page. */
export function excusesSection(counts: Counts): string {
  const uses = usesOf(counts)
  const rows = uses.map(({ name, times, runs }) => {
    return `<tr><td>${escapeHtml(name)}</td><td class="n">${grouped(runs)}</td><td class="n">${grouped(times)}</td></tr>`
  })
  const head = '<tr><td></td><th class="n">runs</th><th class="n">checks</th></tr>'
  return folded(`What was excused (${uses.filter(({ runs }) => runs > 0).length} of ${uses.length})`, [
    '<p class="soft">A correct Kafka may lose, repeat or delay these. The table counts the checks that would have failed otherwise.</p>',
    `<table tabindex="0"><thead>${head}</thead><tbody>${rows.join('')}</tbody></table>`,
  ])
}
