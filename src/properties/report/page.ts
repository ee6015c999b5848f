/** The page of a run of `samsa properties`: the verdict, each failure, and a row for each guarantee and property. */

import { counted, duration, grouped } from '../../render/figures.ts'
import { escapeHtml, prose } from '../../render/html.ts'
import { definitions, folded, pageFrame } from '../../render/page-frame.ts'
import { ledgerSection } from '../../search/ledger/summary-report.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import type { PropertyResult, RoundFailure } from '../runner/result.ts'
import { type FailedResult, type PropertiesReport, repeatCommand, shownOf, titleOf } from './properties-report.ts'
import { causeLines } from './text.ts'
import { guaranteeStatements, resultsOf, summaryOf, type Verdict, verdictOf } from './verdict.ts'

/** The page that shows the run of a property's failure in the browser. */
export interface FailurePage {
  readonly failure: RoundFailure
  readonly file: string
}

const headlines: Readonly<Record<Verdict['outcome'], string>> = {
  passed: 'Every property that was selected held',
  failed: 'A property failed',
  caught: 'The planted bug was caught',
  incomplete: 'Incomplete: this run is no pass',
  interrupted: 'Interrupted: this run is no pass',
}

export function propertiesPage(report: PropertiesReport, failurePage?: FailurePage): string {
  const { outcome, text } = verdictOf(report)
  const { results } = report
  const ofParts = results.filter(({ isOfCluster }) => !isOfCluster)
  const ofCluster = results.filter(({ isOfCluster }) => isOfCluster)
  const parts = [
    `<h1 class="${outcome === 'passed' || outcome === 'caught' ? 'fine' : 'broken'}">${headlines[outcome]}</h1>`,
    `<p>${prose(outcome === 'failed' ? `Failed: ${text}` : text)}</p>`,
    `<p class="soft">${prose(`Checked: ${titleOf(report)}, from seed ${report.choice.seed}, in ${duration(report.wallMs)}.`)}</p>`,
    mutantSection(report.choice.mutant),
    ...shownOf(report).map((result) => failureSection(result, report, failurePage)),
    ledgerSection(report.ledger),
    table('Guarantees', 'guarantee', 'A property may count for several guarantees.', guaranteeRows(report)),
    table('The parts alone', 'property', PARTS_NOTE, ofParts.map(propertyRow)),
    table('The whole cluster', 'property', CLUSTER_NOTE, ofCluster.map(propertyRow)),
    folded('Command and machine', [definitions(Object.entries(report.provenance))]),
  ]
  return pageFrame(`samsa: ${titleOf(report)}`, parts, STYLE)
}

const PARTS_NOTE =
  'A case is one random sequence of steps on the real code of one part. States are the rare situations in which bugs are likely. A pass says nothing about those that no case reached.'
const CLUSTER_NOTE =
  'A case is one run of the simulator, with brokers, clients and faults. Its states are those of the whole broker, so one workload cannot reach them all.'

function mutantSection(name: string | null): string {
  const mutant = name === null ? undefined : mutantNamed(name)
  if (mutant === undefined) return ''
  return `<p><b>The planted bug.</b> ${prose(mutant.story)} <span class="soft">Source: ${escapeHtml(mutant.source)}.</span></p>`
}

function failureSection(result: FailedResult, report: PropertiesReport, page: FailurePage | undefined): string {
  const { name, statement, failure } = result
  const told = failure.story.length > 0 ? failure.story : [`Happened: ${failure.message}`]
  const lines = [...causeLines(result, report), ...told].map(storyLine)
  const link =
    page?.failure === failure
      ? `<p><a href="${escapeHtml(page.file)}"><b>Watch it happen</b></a>: the brokers run it again in your browser, step by step.</p>`
      : ''
  const isFirst = shownOf(report).find((each) => each.name === name)?.failure === failure
  return `<h2${isFirst ? ` id="${escapeHtml(name)}"` : ''}>${escapeHtml(name)} failed</h2>
<p class="soft">${prose(`It checks: ${statement}`)}</p>
<div class="story">${lines.join('\n')}</div>${link}
<pre class="command">${escapeHtml(repeatCommand(result, report))}</pre>`
}

/** A line keeps its indentation when a narrow screen wraps it. */
function storyLine(line: string): string {
  const text = line.trimStart()
  const indent = line.length - text.length
  const html = indent === 0 ? escapeHtml(text).replace(/^[\w ]+:/, '<b>$&</b>') : escapeHtml(text)
  return `<div style="margin-left: ${indent}ch">${html}</div>`
}

function table(title: string, subject: string, note: string, rows: readonly string[]): string {
  if (rows.length === 0) return ''
  const head = `<tr><th>${subject}</th><th>result</th><th class="n">cases</th><th>states reached</th></tr>`
  return `<h2>${title}</h2><p class="soft">${note}</p>
<table class="results"><thead>${head}</thead><tbody>${rows.join('\n')}</tbody></table>`
}

function guaranteeRows(report: PropertiesReport): readonly string[] {
  return report.guarantees.map((guarantee) => {
    const results = resultsOf(guarantee, report)
    const names = results.map(({ name }) => name).join(', ')
    const states = folded(summaryOf(results).states, [`<p>In ${escapeHtml(names)}.</p>`])
    return row(`<b>${guarantee}</b>`, guaranteeStatements[guarantee], results, states)
  })
}

function propertyRow(result: PropertyResult): string {
  const { name, statement, guarantees, states, failure } = result
  const title = failure === undefined ? escapeHtml(name) : `<a href="#${escapeHtml(name)}">${escapeHtml(name)}</a>`
  const items = states
    .toSorted((a, b) => a.cases - b.cases)
    .map(({ name, cases }) => {
      const count = cases === 0 ? '<span class="warning">not reached</span>' : prose(counted(cases, 'case'))
      return `<li>${escapeHtml(name)}: ${count}</li>`
    })
  const summary = summaryOf([result]).states
  const list =
    states.length === 0 ? '<span class="soft">it names none</span>' : folded(summary, [`<ul>${items.join('')}</ul>`])
  return row(
    `<b>${title}</b> <span class="soft">${escapeHtml(guarantees.join(', '))}</span>`,
    statement,
    [result],
    list,
  )
}

function row(titleHtml: string, statement: string, results: readonly PropertyResult[], statesHtml: string): string {
  const { result, cases } = summaryOf(results)
  const mark = { passed: 'fine', failed: 'broken', untried: 'warning' }[result]
  const count = `${prose(grouped(cases))}<span class="narrow"> ${cases === 1 ? 'case' : 'cases'}</span>`
  return `<tr><td>${titleHtml}<br>${prose(statement)}</td><td class="${mark}">${result}</td><td class="n">${count}</td><td>${statesHtml}</td></tr>`
}

const STYLE = `
.story { background: var(--card); padding: .8rem 1rem; font: .8125rem/1.5 ui-monospace, monospace; overflow-wrap: anywhere; } .story div { padding-left: 2ch; text-indent: -2ch; white-space: pre-wrap; }
.results { display: table; width: 100%; table-layout: fixed; } .results td { padding-block: .45rem; overflow-wrap: anywhere; } .results th:nth-child(2) { width: 6.5rem; } .results th:nth-child(3) { width: 5.5rem; } .results th:nth-child(4) { width: 28%; }
.results details { border: 0; padding: 0; } .results summary { font-weight: 400; } .results details > :nth-child(2) { margin: .3rem 0 0; } .results ul { padding-left: 1.1rem; } .narrow { display: none; }
@media (max-width: 44rem) { .results, .results tbody { display: block; } .results thead { display: none; } .narrow { display: inline; } .results summary::after { content: " states"; }
.results tr { display: flex; flex-wrap: wrap; padding: .45rem 0; border-bottom: 1px solid var(--line); } .results td { border: 0; padding-block: .1rem; } .results td:first-child, .results td:has([open]) { width: 100%; } }`
