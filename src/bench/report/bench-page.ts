/**
 * The page of a benchmark: the finding and the advice, then each question with its answer and its chart, then how far the
 * figures can be trusted. The method and the tables of all results are collapsed.
 */

import { thingClass } from '../../render/chart-style.ts'
import { escapeHtml, prose as plainProse } from '../../render/html.ts'
import { folded, pageFrame } from '../../render/page-frame.ts'
import type { DrawValues } from '../../render/value-chart.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import { adviceSentence } from './advice.ts'
import { adviceMethod, adviceNote, adviceTables } from './advice-tables.ts'
import { benchVerdict, questionsOf } from './findings.ts'
import { limitations, methodCard, setupSentence } from './method.ts'
import { list, table } from './page-parts.ts'
import { chartOf, legendOf, type Question } from './questions/question.ts'
import { precisionOf, reliabilityOf, warningsOf } from './reliability.ts'
import { benchTables, TABLE_KEY } from './tables.ts'

/** Returns the HTML. */
export function benchPage(benchmark: ClusterBenchmark, draw: DrawValues): string {
  const finding = benchVerdict(benchmark).headline
  const advice = adviceSentence(benchmark)
  const warnings = list(warningsOf(benchmark))
  const reliability = list(reliabilityOf(benchmark))
  const tables = benchTables(benchmark).map(({ title, titles, rows }) => table(title, titles, rows))
  const parts = [
    `<h1>${prose(finding)}${advice === undefined ? '' : ` <span>${prose(advice)}</span>`}</h1>`,
    warnings === '' ? '' : `<aside>${warnings}</aside>`,
    `<p class="soft">${prose([setupSentence(benchmark), ...precisionOf(benchmark)].join(' '))}</p>`,
    `<div class="questions">${[adviceSection(benchmark), ...questionsOf(benchmark).map((each) => section(each, draw))].join('\n')}</div>`,
    reliability === ''
      ? ''
      : `<section class="trust"><h2>How far can these figures be trusted?</h2>${reliability}</section>`,
    folded('Method and machine', [methodCard(benchmark)]),
    folded('Limitations', [limitations(benchmark)], benchmark.failures.length > 0),
    folded('All results', [`<p class="soft">${TABLE_KEY}</p>`, ...tables]),
  ]
  return pageFrame(`samsa bench: ${finding}`, parts, STYLE + ADVICE_STYLE)
}

function adviceSection(benchmark: ClusterBenchmark): string {
  const clients = adviceTables(benchmark).map(({ title, titles, rows, remarks, snippets }) => {
    const blocks = snippets.map(
      ({ gain, lines }) =>
        `<figure><pre tabindex="0">${escapeHtml(lines.join('\n'))}</pre><figcaption>${prose(gain)}</figcaption></figure>`,
    )
    return `${table(title, titles, rows, 'h3')}${list(remarks)}<div class="snippets">${blocks.join('')}</div>`
  })
  if (clients.length === 0) return ''
  const title = `<h2>${prose(`Which producer settings suit this traffic on ${benchmark.targets[0]}?`)}</h2>`
  const method = `<p class="answer">${prose(adviceMethod(benchmark))}</p>`
  return `<section class="full advice">${title}${method}${clients.join('\n')}<p class="note">${prose(adviceNote(benchmark))}</p></section>`
}

const ADVICE_STYLE = `.advice h3 { margin-top: 1rem; } .advice .figures th { width: 11%; white-space: normal; vertical-align: bottom; } .advice .figures td:first-child { white-space: normal; min-width: 9rem; } .advice li { max-width: none; }
.snippets { display: grid; grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr)); gap: .6rem 1rem; margin-bottom: 1rem; } .snippets pre { margin: 0; user-select: all; }
`

/** The width of a section on a wide page, in the units of its charts. */
const WIDTHS = { full: 1_160, half: 570 } as const
const PANEL_WIDTH_MAX = 400

export function section(question: Question, draw: DrawValues): string {
  const { title, answer, size } = question
  const chart = question.panels.length === 0 ? '' : figure(question, draw)
  return `<section class="${size}"><h2>${prose(title)}</h2><p class="answer">${prose(answer)}</p>${chart}</section>`
}

function figure(question: Question, draw: DrawValues): string {
  const { panels, unit, note, size } = question
  const width = Math.min(PANEL_WIDTH_MAX, Math.floor(WIDTHS[size] / panels.length))
  const legend = legendOf(question).map((series) => {
    return `<span><span class="${thingClass(series.thing)}">${series.mark}</span> ${escapeHtml(series.name)}</span>`
  })
  const key = `<p class="key">${unit === undefined ? '' : `<span class="unit">${escapeHtml(unit)}</span>`}${legend.join('')}</p>`
  const charts = `<div class="panels" style="--panel: ${width}px">${panels.map((panel) => draw(chartOf(panel, unit), width)).join('')}</div>`
  return `<figure>${key}${charts}<figcaption class="note">${prose(note)}</figcaption></figure>`
}

/** Also keeps a number on one line with its unit, and the ends of an interval with each other. */
export function prose(text: string): string {
  return plainProse(text)
    .replace(/(?<=\d) (?=%|(?:m?s|min|h|B|[KM]iB|MB|[MG]bit)\b)/g, '\u00a0')
    .replace(/(?<=\d)–(?=\d)/g, '\u2060–\u2060')
}

export const STYLE = `
h1 { max-width: none; text-wrap: pretty; } h1 span { display: block; font-size: .8em; font-weight: 400; margin-top: .5rem; } h1 ~ .soft { max-width: none; font-size: .875rem; }
aside { border-left: 3px solid var(--bad); background: var(--card); padding: .5rem .9rem; margin: .8rem 0; } aside ul { margin: 0; padding: 0; list-style: none; } aside li, .trust li { max-width: none; }
.y-label { font-weight: 600; }
.questions { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 30rem), 1fr)); column-gap: 2.5rem; }
.questions section, .trust { border-top: 1px solid var(--line); padding: 1.1rem 0 1.3rem; min-width: 0; break-inside: avoid; }
.questions .full { grid-column: 1 / -1; } .questions .half { display: grid; grid-row: span 3; grid-template: subgrid / minmax(0, 1fr); }
section h2 { margin: 0 0 .25rem; } .answer { margin: 0 0 .8rem; max-width: 62rem; } .trust ul { margin: .4rem 0 0; padding-left: 1.2rem; }
.questions figure { max-width: none; } .note { color: var(--soft); font-size: .875rem; line-height: 1.4; margin: .3rem 0 0; max-width: 62rem; }
.key { display: flex; flex-wrap: wrap; gap: 0 1.1rem; font-size: .875rem; margin: 0 0 .4rem; max-width: none; } .key .unit { color: var(--soft); } .half .unit { flex-basis: 100%; }
.panels { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, calc(var(--panel) * .7)), 1fr)); } .panels svg { max-width: calc(var(--panel) * 1.25); }
`
