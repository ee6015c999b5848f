/**
 * The page of a benchmark. Its first screen has the finding, the chart of throughput and the recommended settings. Then come the
 * evidence for the advice, the stored bytes, each further question with its answer and its chart, and how far the figures can be trusted. The
 * method and the tables of all results are collapsed.
 */

import { KEY_SAMPLE } from '../../render/chart-marks.ts'
import { escapeHtml, prose as plainProse } from '../../render/html.ts'
import { folded, pageFrame } from '../../render/page-frame.ts'
import type { DrawValues } from '../../render/value-chart.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import { trafficOf } from '../cluster/sweep-points.ts'
import { adviceMethod, adviceNote, adviceTables, recommendationsOf } from './advice-tables.ts'
import { COST_NOTE, costSentences, costTables, trafficText } from './cost-tables.ts'
import { headlineParts, questionsOf } from './findings.ts'
import { limitations, methodCard, setupSentence } from './method.ts'
import { list, table } from './page-parts.ts'
import { chartOf, legendOf, type Question } from './questions/question.ts'
import { throughputQuestion } from './questions/throughput.ts'
import { precisionOf, reliabilityOf, warningsOf } from './reliability.ts'
import { benchTables, TABLE_KEY } from './tables.ts'

/** Returns the HTML. */
export function benchPage(benchmark: ClusterBenchmark, draw: DrawValues): string {
  const [findings, qualifications] = headlineParts(benchmark)
  const warnings = list(warningsOf(benchmark))
  const reliability = list(reliabilityOf(benchmark))
  const tables = benchTables(benchmark).map(({ title, titles, rows }) => table(title, titles, rows))
  const parts = [
    `<h1>${findings.map((line) => `<strong>${prose(line)}</strong>`).join(' ')}${qualifications === '' ? '' : ` <span>${prose(qualifications)}</span>`}</h1>`,
    warnings === '' ? '' : `<aside>${warnings}</aside>`,
    firstScreen(benchmark, draw),
    `<p class="soft">${prose([setupSentence(benchmark), ...precisionOf(benchmark)].join(' '))}</p>`,
    `<div class="questions">${[adviceSection(benchmark), costSection(benchmark), ...questionsOf(benchmark).map((each) => section(each, draw))].join('\n')}</div>`,
    reliability === ''
      ? ''
      : `<section class="trust"><h2>How far can these figures be trusted?</h2>${reliability}</section>`,
    folded('Method and machine', [methodCard(benchmark)]),
    folded('Limitations', [limitations(benchmark)], benchmark.failures.length > 0),
    folded('All results', [`<p class="soft">${TABLE_KEY}</p>`, ...tables]),
  ]
  return pageFrame(`samsa bench: ${findings.join(' ')}`, parts, STYLE + FIRST_STYLE + ADVICE_STYLE)
}

/** A single panel is wider, but a phone must still show it without shrinking its text much. */
const FIRST_WIDTHS = { single: 460, paired: 390 } as const

function firstScreen(benchmark: ClusterBenchmark, draw: DrawValues): string {
  const question = throughputQuestion(benchmark)
  if (question === undefined) return ''
  const { title, answer, panels } = question
  const chart = figure(question, draw, panels.length === 1 ? FIRST_WIDTHS.single : FIRST_WIDTHS.paired)
  const sweep = `<section><h2>${prose(title)}</h2>${chart}<p class="answer">${prose(answer)}</p></section>`
  return `<div class="first${panels.length === 1 ? ' single' : ''}">${sweep}${settingsCard(benchmark)}</div>`
}

function settingsCard(benchmark: ClusterBenchmark): string {
  const clients = recommendationsOf(benchmark).map(({ title, lines, remark }) => {
    const block = lines.length === 0 ? '' : `<pre tabindex="0">${escapeHtml(lines.join('\n'))}</pre>`
    return `<dt>${escapeHtml(title)}</dt><dd>${block}<p class="note">${prose(remark)}</p></dd>`
  })
  if (clients.length === 0) return ''
  const traffic = `For ${trafficText(trafficOf(benchmark.settings))}, on ${benchmark.targets[0]}.`
  return `<section class="settings"><h2>Recommended settings</h2><p class="note">${prose(traffic)} <a href="#advice">See all settings.</a></p><dl>${clients.join('')}</dl></section>`
}

const FIRST_STYLE = `h1 { font-size: clamp(1rem, 4vw, 1.2rem); overflow-wrap: anywhere; } h1 strong { display: block; font-weight: 600; margin-bottom: .45rem; } h1 span { font-size: max(.875rem, .72em); line-height: 1.4; }
.first { display: flex; flex-wrap: wrap; align-items: start; gap: .5rem 2rem; margin: 1rem 0 .8rem; } .first > section { flex: 9 1 40rem; min-width: 0; } .first.single > section:first-child { flex: 1 1 34rem; }
.first figure { max-width: none; } .first .unit { flex-basis: 100%; } .first .answer { margin: .5rem 0 0; }
.first > .settings { flex: 1 1 19rem; border: 1px solid var(--line); border-radius: .4rem; padding: .7rem 1rem; break-inside: avoid; }
.settings dl { display: block; margin: 0; } .settings dt { color: inherit; font-weight: 600; margin-top: .7rem; } .settings pre { margin: .2rem 0 0; padding: .5rem .8rem; user-select: all; }
@media screen and (max-width: 40rem) { h1 { font-size: .9rem; } .first > .settings { order: -1; } } @media print { .first { display: block; } }
`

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
  return `<section class="full advice" id="advice">${title}${method}${clients.join('\n')}<p class="note">${prose(adviceNote(benchmark))}</p></section>`
}

function costSection({ costs }: ClusterBenchmark): string {
  if (costs === undefined) return ''
  const tables = costTables(costs).map(({ title, titles, rows }) => table(title, titles, rows, 'h3'))
  const answer = `<p class="answer">${prose(costSentences(costs).join(' '))}</p>`
  return `<section class="full advice" id="bytes"><h2>How many bytes does this traffic cost?</h2>${answer}${tables.join('\n')}<p class="note">${prose(COST_NOTE)}</p></section>`
}

const ADVICE_STYLE = `.advice h3 { margin-top: 1rem; } .advice .figures th { width: 11%; white-space: normal; vertical-align: bottom; } .advice .figures td:first-child { white-space: normal; min-width: 10.5rem; } .advice li { max-width: none; }
.snippets { display: grid; grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr)); gap: .6rem 1rem; margin-bottom: 1rem; } .snippets pre { margin: 0; user-select: all; }
`

/** The width of a section on a wide page, in the units of its charts. */
const WIDTHS = { full: 1_160, half: 570 } as const
const PANEL_WIDTH_MAX = 400

export function section(question: Question, draw: DrawValues): string {
  const { title, answer, panels, size } = question
  const width = Math.min(PANEL_WIDTH_MAX, Math.floor(WIDTHS[size] / panels.length))
  const chart = panels.length === 0 ? '' : figure(question, draw, width)
  return `<section class="${size}"><h2>${prose(title)}</h2><p class="answer">${prose(answer)}</p>${chart}</section>`
}

function figure(question: Question, draw: DrawValues, width: number): string {
  const { panels, unit, note } = question
  const box = `viewBox="0 0 ${KEY_SAMPLE.width} ${KEY_SAMPLE.height}" aria-hidden="true"`
  const legend = legendOf(question).map(
    ({ name, sample }) => `<span><svg ${box}>${sample}</svg> ${escapeHtml(name)}</span>`,
  )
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
.key { display: flex; flex-wrap: wrap; gap: 0 1.1rem; font-size: .875rem; margin: 0 0 .4rem; max-width: none; } .key svg { display: inline; width: ${KEY_SAMPLE.width}px; vertical-align: -.15em; } .key .unit { color: var(--soft); } .half .unit { flex-basis: 100%; }
.panels { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, calc(var(--panel) * .7)), 1fr)); } .panels svg { max-width: calc(var(--panel) * 1.25); }
`
