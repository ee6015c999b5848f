/** The summary of a ledger, as lines for a terminal and as a section of a page. */

import { counted, duration, grouped } from '../../render/figures.ts'
import { escapeHtml, prose } from '../../render/html.ts'
import { printable } from '../../render/printable.ts'
import { causeName } from './cause.ts'
import type { ReplayOutcome } from './records.ts'
import type { CauseSummary, Effort, LedgerSummary, Sighting } from './summary.ts'

const CAUSES_SHOWN_MAX = 20
const BUILDS_SHOWN_MAX = 50

/** A pass of one case does not show that a cause is gone, so none of these says "fixed". */
const statuses: Readonly<Record<ReplayOutcome, { readonly words: string; readonly style: string }>> = {
  fails: { words: 'still fails', style: 'broken' },
  unknown: { words: 'unknown', style: 'warning' },
  passes: { words: 'its case passes', style: 'fine' },
}

/** The last line is empty. Without a ledger there are none. */
export function ledgerLines(summary: LedgerSummary | undefined): readonly string[] {
  if (summary === undefined) return []
  const causes = mostUrgentFirst(summary)
  const further = causes.length - CAUSES_SHOWN_MAX
  const linesOf = (cause: CauseSummary) => [
    `  ${statuses[cause.status].words}: ${causeName(cause)}`,
    `    ${counted(cause.failures, 'failure')}, the last ${duration(cause.last.cpuMsSince)} of CPU time ago; ${cause.file ?? 'no case is saved'}`,
    ...(cause.note === null ? [] : [`    ${cause.note}`]),
  ]
  return [
    `Ledger of "${summary.search}": ${summary.folder}`,
    ...causes.slice(0, CAUSES_SHOWN_MAX).flatMap(linesOf),
    ...(further > 0 ? [`  The report has ${further} more.`] : []),
    ...rateSentences(summary),
    ...otherSentences(summary),
    '',
  ].map(printable)
}

/** HTML. Without a ledger it is empty. */
export function ledgerSection(summary: LedgerSummary | undefined): string {
  if (summary === undefined) return ''
  const sighting = ({ at, build, lane, seed, cpuMsSince }: Sighting) =>
    `${at.slice(0, 10)}, ${prose(duration(cpuMsSince))} of CPU time ago<br><span class="soft">${escapeHtml(`${lane}, seed ${seed}, ${build}`)}</span>`
  const causes = mostUrgentFirst(summary).map((cause) => {
    const { words, style } = statuses[cause.status]
    const details = [cause.note, cause.message, cause.file].flatMap((text) => (text === null ? [] : escapeHtml(text)))
    const name = `<b>${escapeHtml(causeName(cause))}</b><br><span class="soft">${details.join('<br>')}</span>`
    const status = `<span class="${style}">${words}</span>`
    return [name, status, prose(grouped(cause.failures)), sighting(cause.first), sighting(cause.last)]
  })
  const builds = summary.builds.slice(-BUILDS_SHOWN_MAX).map((each) => {
    const name = each.build === summary.build ? `${each.build} (this one)` : each.build
    return [name, grouped(each.seeds), duration(each.cpuMs), grouped(each.failures), rateOf(each)].map(prose)
  })
  return `<h2>The ledger</h2><p>${prose([...rateSentences(summary), ...otherSentences(summary)].join(' '))}</p>
${table(['cause', 'in this build', 'failures', 'first', 'last'], causes)}
${table(['build', 'seeds', 'CPU time', 'failures', 'per CPU hour'], builds)}`
}

function rateSentences({ build, builds, total, causes, cpuMsSinceNewCause }: LedgerSummary): readonly string[] {
  const sentence = (subject: string, effort: Effort) =>
    `${subject}: ${counted(effort.failures, 'failure')} in ${counted(effort.seeds, 'seed')} and ${duration(effort.cpuMs)} of CPU time, or ${rateOf(effort)} per CPU hour.`
  const since = `${duration(cpuMsSinceNewCause)} of CPU time`
  return [
    ...builds.filter((each) => each.build === build).map((own) => sentence(`Build ${build}`, own)),
    ...(builds.length > 1 ? [sentence(`All ${builds.length} builds`, total)] : []),
    causes.length === 0
      ? `No cause was found in ${since}.`
      : `${counted(causes.length, 'cause')} so far; ${since} since the last new one.`,
  ]
}

function otherSentences({ otherSearches = [] }: LedgerSummary): readonly string[] {
  return otherSearches.map(
    ({ search, causes }) => `Not replayed: ${counted(causes, 'cause')} of another search in this ledger, "${search}".`,
  )
}

function rateOf({ failuresPerCpuHour: rate }: Effort): string {
  if (rate === null) return '-'
  return rate < 100 ? String(Number(rate.toPrecision(2))) : grouped(rate)
}

function mostUrgentFirst({ causes }: LedgerSummary): readonly CauseSummary[] {
  return Object.keys(statuses).flatMap((status) => causes.filter((cause) => cause.status === status).reverse())
}

/** The cells are HTML. */
function table(heading: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return ''
  const row = (tag: string, cells: readonly string[]) =>
    `<tr>${cells.map((cell) => `<${tag}>${cell}</${tag}>`).join('')}</tr>`
  return `<table><thead>${row('th', heading)}</thead><tbody>${rows.map((cells) => row('td', cells)).join('\n')}</tbody></table>`
}
