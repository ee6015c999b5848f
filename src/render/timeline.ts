/** The entries of a timeline, as text and as HTML. Each product selects the entries that it shows. */

import { escapeHtml } from './html.ts'

export interface TimelineEntry {
  /** Since the start of the run. */
  readonly atUs: number
  /** The node or process that acts. It is `fault` for a fault whose text names its victim, and empty if nobody acts. */
  readonly who: string
  /** One clause, whose subject is `who`. For the type `Output`, it is a line that `who` has printed. */
  readonly what: string
  /** What sort of event it is, such as `Commit`. */
  readonly type?: string
  /** Set for an injected fault, to its kind if that is known. */
  readonly fault?: string | true
  /** Set if it reports a problem. An `unusual` line of output may report one, because no line before it was alike. */
  readonly severity?: 'error' | 'warning' | 'unusual'
  /** Set if a failure rests on it, so that it stays in a story that is shortened. */
  readonly isDecisive?: true
  /** It is the same for all repeats of a problem. */
  readonly pattern?: string
  /** The further lines of a problem. */
  readonly details?: readonly string[]
}

/** One aligned line for each entry: its time, who acts, and what happens. A mark stands for entries of `all` that are left out. */
export function timelineLines<Entry extends TimelineEntry>(
  shown: readonly Entry[],
  all = shown,
  timeOf = ({ atUs }: Entry): string => seconds(atUs).padStart(11),
): readonly string[] {
  const timeWidth = widest(shown.map(timeOf))
  const whoWidth = widest(shown.map(({ who }) => who))
  return withGaps(shown, all, '        ⋮', (entry) => {
    const { who, what, type, fault, details = [] } = entry
    const name = fault !== undefined && who === 'fault' ? 'FAULT' : who
    const mark = fault !== undefined && who !== 'fault' ? 'FAULT: ' : type === 'Output' ? '| ' : ''
    const start = `${timeOf(entry).padStart(timeWidth)}  ${whoWidth === 0 ? '' : name.padEnd(whoWidth + 2)}`
    return [start + mark + what, ...details.map((line) => `${' '.repeat(start.length)}| ${line}`)]
  })
}

/** A table with one column for each actor, in which the `marked` words are highlighted. Its page needs `TIMELINE_STYLE`. */
export function timelineTable(shown: readonly TimelineEntry[], all = shown, marked: readonly string[] = []): string {
  const names = [...new Set(shown.map(({ who }) => who))].filter((who) => who !== 'fault').sort()
  const wordOf = (word: string) => (marked.includes(word) ? `<mark>${escapeHtml(word)}</mark>` : escapeHtml(word))
  const row = (time: string, cells: string) => `<tr><td class="n soft">${time}</td>${cells}</tr>`
  const inLane = (who: string, html: string) => names.map((name) => `<td>${name === who ? html : ''}</td>`).join('')
  const rows = withGaps(shown, all, row('⋮', inLane('', '')), (entry) => {
    const { atUs, who, what, type = 'Step', fault, severity, details = [] } = entry
    const style = fault !== undefined ? 'Fault' : severity === 'error' ? 'Error' : escapeHtml(type)
    const words = [fault === undefined ? what : `Fault: ${what}`, ...details]
      .join('\n')
      .split(/([\s,"'=])/)
      .map(wordOf)
    const html = `<div class="${style}">${words.join('')}</div>`
    return row(seconds(atUs), who === 'fault' ? `<td colspan="${names.length || 1}">${html}</td>` : inLane(who, html))
  })
  const heads = names.map((name) => `<th>${escapeHtml(name)}</th>`).join('')
  const style = `min-width: ${6 + 12 * names.length}rem`
  return `<div class="lanes" tabindex="0"><table style="${style}"><thead><tr><th class="n">time</th>${heads}</tr></thead><tbody>${rows.join('\n')}</tbody></table></div>`
}

function withGaps<T>(
  shown: readonly T[],
  all: readonly T[],
  gap: string,
  render: (entry: T) => string | string[],
): string[] {
  const before = new Map(all.map((entry, at) => [entry, all[at - 1]]))
  return shown.flatMap((entry, at) =>
    before.get(entry) === shown[at - 1] ? render(entry) : [gap, render(entry)].flat(),
  )
}

function seconds(us: number): string {
  return `${(Math.floor(us / 1000) / 1000).toFixed(3)} s`
}

function widest(texts: readonly string[]): number {
  return texts.reduce((width, text) => Math.max(width, text.length), 0)
}

export const TIMELINE_STYLE = `
.lanes { overflow-x: auto; } .lanes table { display: table; table-layout: fixed; width: 100%; } .lanes th.n { width: 6rem; }
.lanes td { border-bottom: 0; padding: .12rem .5rem; overflow-wrap: anywhere; } .lanes th { padding: .3rem .5rem; } .lanes td + td { border-left: 1px solid var(--line); }
.lanes td .Error { border-color: var(--bad); } .lanes td div { white-space: pre-wrap; padding: .15rem .5rem; border-left: 3px solid var(--line); background: var(--card); }
.lanes td .Effect { border-color: #d97706; font-weight: 600; } .lanes td .Commit { border-color: var(--good); } .lanes td .Send, .lanes td .Receive { border-color: #3b82f6; }
.lanes td .Rebalance { border-color: #8b5cf6; } .lanes td .Exit, .lanes td .Step { border-color: var(--ink); } .lanes td .Log, .lanes td .Output { color: var(--soft); background: none; }
.lanes td .Fault, .lanes td .Verdict { border-color: var(--bad); color: var(--bad); font-weight: 600; } mark { background: #fc04; color: inherit; }`
