/** The result of a service's test as a page: the verdict, what led to it, and the timeline of every round. */

import { duration } from '../../../../render/figures.ts'
import { escapeHtml } from '../../../../render/html.ts'
import { folded, pageFrame } from '../../../../render/page-frame.ts'
import type { RoundResult, ServiceResult, TimelineEvent } from '../service-test.ts'
import { remarksOf, secondsOf, storyOf } from './result-text.ts'

const STYLE = `
td:not(:last-child) { white-space: nowrap; } td:last-child { width: 100%; overflow-wrap: anywhere; min-width: 12rem; }
.fault, .failed { color: var(--bad); font-weight: 600; } .fault { background: var(--card); } .passed td:nth-child(2) { color: var(--good); }
.line, .skipped { color: var(--soft); } .line td:last-child { font-family: ui-monospace, monospace; white-space: pre-wrap; }
.remarks { white-space: pre-wrap; overflow-wrap: anywhere; } mark { background: #fc04; color: inherit; }`

/** `command` is the command line of samsa. */
export function resultPage(result: ServiceResult, command: string): string {
  const { headline, verdict, rounds, keys } = result
  const story = storyOf(result)
  const played = rounds.filter(({ timeline }) => timeline.length > 0)
  const parts = [
    `<h1 class="${verdict === 'passed' ? 'fine' : 'broken'}">${escapeHtml(headline)}</h1>`,
    `<p class="remarks">${escapeHtml(remarksOf(result).join('\n'))}</p>`,
    `<pre class="command">${escapeHtml(command)}</pre>`,
    story.length === 0 ? '' : `<h2>What happened</h2>${timelineTable(story, keys)}`,
    `<h2>Rounds</h2><table><tbody>${rounds.map(roundRow).join('\n')}</tbody></table>`,
    ...played.map(({ name, timeline }) => folded(`Timeline of ${name}`, [timelineTable(timeline, keys)])),
  ]
  return pageFrame(`samsa: ${headline}`, parts, STYLE)
}

function roundRow({ name, outcome, summary, note, tookMs }: RoundResult): string {
  const text = escapeHtml(note === undefined ? summary : `${summary} (${note})`)
  const took = outcome === 'skipped' ? '' : duration(tookMs)
  return `<tr class="${outcome}"><td>${name}</td><td>${outcome}</td><td class="n">${took}</td><td>${text}</td></tr>`
}

function timelineTable(events: readonly (TimelineEvent | undefined)[], keys: readonly string[]): string {
  const marked = (word: string): string => (keys.includes(word) ? `<mark>${escapeHtml(word)}</mark>` : escapeHtml(word))
  const rows = events.map((event) => {
    if (event === undefined) return '<tr><td class="n">⋮</td><td></td><td></td></tr>'
    const text = event.text
      .split(/([\s,"'=])/)
      .map(marked)
      .join('')
    return `<tr class="${event.kind}"><td class="n">${secondsOf(event)}</td><td>${event.actor}</td><td>${text}</td></tr>`
  })
  return `<table><tbody>${rows.join('\n')}</tbody></table>`
}
