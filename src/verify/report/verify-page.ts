/** The page of a run of `samsa verify`, and its text for the terminal or a change ticket. */

import { duration, grouped } from '../../render/figures.ts'
import { escapeHtml, prose } from '../../render/html.ts'
import { definitions, folded, pageFrame } from '../../render/page-frame.ts'
import type { AvailabilityResult } from '../load/availability.ts'
import { chronologyLines } from './chronology.ts'
import { damaged, type VerifyReport } from './report.ts'
import { explanations, facts, headline, warnings } from './summary.ts'
import { timelineChart } from './timeline-chart.ts'

const ENTRIES_ON_PAGE_MAX = 2000

export function verifyPage(report: VerifyReport): string {
  const { verdict, settings, brokers } = report
  const mark = { passed: ' class="fine"', failed: ' class="broken"', inconclusive: '' }[verdict]
  const legend = `Orange is a gap of ${duration(settings.gapMsMin)} or more. A red diamond marks when damaged records were sent, or an anomaly of a group. Point at either for details.`
  return pageFrame(`samsa: verify ${verdict}`, [
    `<h1${mark}>${prose(headline(report))}</h1>`,
    ...explanations(report).map((sentence) => `<p>${prose(sentence)}</p>`),
    ...warnings(report).map((sentence) => `<p class="warning">${prose(sentence)}</p>`),
    definitions(facts(report)),
    `<h2>Timeline</h2><p class="soft">${legend}</p>`,
    timelineChart(report),
    '<h2>Partitions</h2>',
    partitionTable(report),
    '<h2>As text</h2><p class="soft">One click selects it all.</p>',
    `<pre style="user-select: all">${escapeHtml(verifyLines(report, ENTRIES_ON_PAGE_MAX).join('\n'))}</pre>`,
    folded('How it was run', [
      definitions([
        ['Command', report.command],
        ['Version', `samsa ${report.samsaVersion}`],
        ['Brokers', brokers.map(({ id, address }) => `${id} at ${address}`).join(', ')],
      ]),
    ]),
  ])
}

/** The report as plain text, with at most `entriesMax` entries in its timeline. */
export function verifyLines(report: VerifyReport, entriesMax: number): readonly string[] {
  const chronology = chronologyLines(report, entriesMax).map((line) => `  ${line}`)
  const width = Math.max(8, ...facts(report).map(([name]) => name.length))
  const paragraphs = [
    [headline(report), ...explanations(report)],
    facts(report).map(([name, text]) => `${name.padEnd(width)} ${text}`),
    chronology.length === 0 ? [] : ['Timeline (UTC)', ...chronology],
    warnings(report),
  ]
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).slice(1)
}

function partitionTable({ partitions }: VerifyReport): string {
  const heading = [
    ...['partition', 'acknowledged', 'failed', 'unknown', 'final read', 'lost', 'duplicated', 'reordered'],
    ...['without writes', 'longest wait', 'without reads', 'longest wait'],
  ]
  const waits = ({ gapCount, unavailableMs, longestWaitMs }: AvailabilityResult) => [
    gapCount === 0 ? '0' : duration(unavailableMs),
    duration(longestWaitMs),
  ]
  const rows = partitions.map((each) => [
    ...[each.partition, each.acknowledged, each.failed, each.unknown].map(grouped),
    `${grouped(each.stored)}${each.finalRead.isComplete ? '' : ' (unfinished)'}`,
    ...[damaged([each], 'lost', 'lost-after-read'), damaged([each], 'duplicated'), damaged([each], 'reordered')].map(
      grouped,
    ),
    ...waits(each.writes),
    ...waits(each.reads),
  ])
  const row = (tag: string, cells: readonly string[]) =>
    `<tr>${cells.map((cell) => `<${tag}>${cell}</${tag}>`).join('')}</tr>`
  return `<table class="figures" tabindex="0"><thead>${row('th', heading)}</thead><tbody>${rows.map((cells) => row('td', cells)).join('\n')}</tbody></table>`
}
