/** The recorded run of a user's application as a page, with one column for each process. It has no script. */

import { counted } from '../../render/figures.ts'
import { escapeHtml } from '../../render/html.ts'
import { folded, pageFrame } from '../../render/page-frame.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import { regressionLine, seconds } from '../../sim/report/application-story.ts'
import { sentence } from '../../sim/report/story.ts'
import { timelineLines } from '../../sim/report/timeline.ts'
import type { TimelineEntry, Violation } from '../../sim/run/verdict.ts'
import { processEntries, selectProcessEntries } from '../../sim/story/process-story.ts'

export interface Trace {
  readonly timeline: readonly TimelineEntry[]
  /** Undefined if the run passed. */
  readonly violation: Violation | undefined
}

/** A browser takes long to lay out a larger table. */
const ROWS_MAX = 3000

export function tracePage(plan: Plan, { timeline, violation }: Trace): string {
  const entries = processEntries(timeline, violation).slice(-ROWS_MAX)
  const title = violation === undefined ? 'Every check held' : `Check failed: ${violation.invariant}`
  const run = `Seed ${plan.seed} of ${plan.application?.file}, with ${counted(plan.faults.length, 'fault')}.`
  const all = lanes(entries, violation)
  return pageFrame(`samsa: ${title}`, [
    `<style>${STYLE}</style>`,
    `<h1 class="${violation === undefined ? 'fine' : 'broken'}">${escapeHtml(title)}</h1>`,
    `<p class="soft">${escapeHtml(violation === undefined ? run : `${sentence(violation.message)} ${run}`)}</p>`,
    violation === undefined ? all : `<h2>What led to it</h2>${lanes(selectProcessEntries(entries), violation)}`,
    `<h2>Keep it as a test</h2><pre class="command">${escapeHtml(regressionLine(plan))}</pre>`,
    violation === undefined ? '' : folded(`Every step and log line of the processes (${entries.length})`, [all]),
    folded('The timeline with the brokers', [`<pre>${escapeHtml(timelineLines(timeline).join('\n'))}</pre>`]),
    folded('The plan', [`<pre>${escapeHtml(JSON.stringify(plan, null, 2))}</pre>`]),
  ])
}

function lanes(entries: readonly TimelineEntry[], violation: Violation | undefined): string {
  const names = [...new Set(entries.map(({ who }) => who))].filter((who) => who !== 'fault').sort()
  const row = (atUs: number, cells: string) => `<tr><td class="n soft">${seconds(atUs)}</td>${cells}</tr>`
  const across = (style: string, text: string) =>
    `<td colspan="${names.length || 1}"><div class="${style}">${escapeHtml(text)}</div></td>`
  const rows = entries.map(({ atUs, who, what, type = 'Exit' }) => {
    if (who === 'fault') return row(atUs, across('Fault', `Fault: ${what}`))
    const cell = `<td><div class="${escapeHtml(type)}">${escapeHtml(what)}</div></td>`
    return row(atUs, names.map((name) => (name === who ? cell : '<td></td>')).join(''))
  })
  const end =
    violation === undefined ? '' : row(violation.atUs, across('Fault', `Check failed: ${violation.invariant}`))
  const heads = names.map((name) => `<th>${escapeHtml(name)}</th>`).join('')
  const style = `min-width: ${6 + 12 * names.length}rem`
  return `<div class="lanes"><table style="${style}"><thead><tr><th class="n">time</th>${heads}</tr></thead><tbody>${rows.join('\n')}${end}</tbody></table></div>`
}

const STYLE = `
.lanes { overflow-x: auto; } .lanes table { display: table; table-layout: fixed; width: 100%; } .lanes th.n { width: 6rem; }
.lanes td { border-bottom: 0; padding: .12rem .5rem; overflow-wrap: anywhere; } .lanes th { padding: .3rem .5rem; } .lanes td + td { border-left: 1px solid var(--line); }
.lanes td div { padding: .15rem .5rem; border-left: 3px solid var(--line); background: var(--card); }
.lanes td .Effect { border-color: #d97706; font-weight: 600; } .lanes td .Commit { border-color: var(--good); } .lanes td .Send, .lanes td .Receive { border-color: #3b82f6; }
.lanes td .Rebalance { border-color: #8b5cf6; } .lanes td .Exit { border-color: var(--ink); } .lanes td .Log { color: var(--soft); background: none; }
.lanes td .Fault { border-color: var(--bad); color: var(--bad); font-weight: 600; }`
