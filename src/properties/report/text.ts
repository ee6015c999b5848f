/** A run of `samsa properties` as lines for a terminal. The page has what they leave out. */

import { columnsText } from '../../render/columns.ts'
import { abridged, counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { causeName, isSameCause } from '../../search/ledger/cause.ts'
import { ledgerLines } from '../../search/ledger/summary-report.ts'
import { isOfMutant, type PropertyResult, unreachedOf } from '../runner/result.ts'
import { type FailedResult, type PropertiesReport, repeatCommand, shownOf } from './properties-report.ts'
import { propertyCount, resultsOf, summaryOf, verdictOf } from './verdict.ts'

/** With more properties, the table has a row for each guarantee. */
const ROWS_MAX = 24
const STORIES_MAX = 3
const UNREACHED_LINES_MAX = 8
const STATES_SHOWN_MAX = 3
const PLACES_SHOWN_MAX = 3

/** Everything before the verdict. Each section ends with an empty line. */
export function resultLines(report: PropertiesReport): readonly string[] {
  const failed = shownOf(report)
  const sections = [
    verdictOf(report).outcome === 'caught' ? [] : tableLines(report),
    // What was not reached qualifies a pass. After a failure it would only distract from it.
    failed.length > 0 ? [] : unreachedLines(report.results),
    ...failed.map((result, rank) => failureLines(result, report, rank < STORIES_MAX)),
  ]
  const own = sections.flatMap((lines) => (lines.length === 0 ? [] : [...lines.map(printable), '']))
  return [...own, ...ledgerLines(report.ledger)]
}

export function failureLines(result: FailedResult, report: PropertiesReport, isTold = true): readonly string[] {
  const { story, message } = result.failure
  const told = isTold && story.length > 0 ? story : [`Happened: ${message}`]
  return [
    `${result.name} failed. It checks: ${result.statement}`,
    ...causeLines(result, report),
    ...told.flatMap((line) => line.replaceAll('\n', '\n  ').split('\n')),
    `Repeat it: ${repeatCommand(result, report)}`,
  ]
}

/** After `--keep-going`, the line that names the failure's cause, and says where and how often it was found. */
export function causeLines({ failure }: FailedResult, { results, choice }: PropertiesReport): readonly string[] {
  if (!choice.keepsGoing) return []
  const counts = results.flatMap(({ name, causes = [] }) =>
    causes.filter((each) => isSameCause(each.failure.cause, failure.cause)).map(({ rounds }) => ({ name, rounds })),
  )
  const places = counts
    .filter(({ rounds }) => rounds > 0)
    .map((each) => `${counted(each.rounds, 'round')} of ${each.name}`)
  const bug = isOfMutant(failure) ? `; planted by ${failure.mutant}` : ''
  return [`Cause: ${causeName(failure.cause)} (${abridged(places, PLACES_SHOWN_MAX) || 'an earlier failure'}${bug})`]
}

function tableLines(report: PropertiesReport): readonly string[] {
  const { results, guarantees } = report
  const isShortened =
    results.length > ROWS_MAX && results.every((each) => each.guarantees.some((one) => guarantees.includes(one)))
  const rows = isShortened
    ? guarantees.map((guarantee) => rowOf(guarantee, resultsOf(guarantee, report)))
    : results.map((result) => rowOf(result.name, [result]))
  const heading = [isShortened ? 'guarantee' : 'property', 'result', 'cases', 'states reached']
  return columnsText(heading, rows).trimEnd().split('\n')
}

function rowOf(name: string, results: readonly PropertyResult[]): readonly (string | number)[] {
  const { result, cases, states } = summaryOf(results)
  return [
    name,
    result === 'passed' ? result : result.toUpperCase(),
    cases,
    results.some((each) => each.states.length > 0) ? states : 'it names none',
  ]
}

function unreachedLines(results: readonly PropertyResult[]): readonly string[] {
  const gaps = results.filter((result) => result.cases > 0 && unreachedOf(result).length > 0)
  if (gaps.length === 0) return []
  const further = gaps.length - UNREACHED_LINES_MAX
  return [
    'Not reached, and so not tested:',
    ...gaps
      .slice(0, UNREACHED_LINES_MAX)
      .map((gap) => `  ${gap.name}: ${abridged(unreachedOf(gap), STATES_SHOWN_MAX)}`),
    ...(further > 0 ? [`  The report has the states of ${propertyCount(further)} more.`] : []),
  ]
}
