/** The outputs that `samsa chaos` and `samsa merge` share: terminal text, files, annotations and the exit code. */

import { readdirSync } from 'node:fs'
import { basename } from 'node:path'
import { annotationLines } from '../../campaign/report/annotations.ts'
import { boundsOf, failsForGaps, tableOf } from '../../campaign/report/application/cell-results.ts'
import { closingLines, coverageLines, explanationLines } from '../../campaign/report/application/result-lines.ts'
import { campaignFiles, FAILURE_PAGE } from '../../campaign/report/campaign-files.ts'
import { givenLines } from '../../campaign/report/given-choices.ts'
import { junitXml } from '../../campaign/report/junit.ts'
import { brokenLines, differenceLines, sizeLine, tallyLines, verdictLines } from '../../campaign/report/tally.ts'
import type { Shard } from '../../campaign/shards.ts'
import { isFurtherPlan, PAGE_FILE, RESULT_FILE } from '../../real/outputs/report-files.ts'
import { asTyped } from '../../real/shell.ts'
import { counted } from '../../render/figures.ts'
import { unjudgedOf } from '../../sim/report/application-counts.ts'
import { type ChaosReport, shrunkFailuresOf } from '../../sim/report/chaos-report.ts'
import { storyLines } from '../../sim/report/story.ts'
import { boundsLine } from '../../verdicts/report/bounds.ts'
import { inCompare, unjudgedLines } from '../../verdicts/report/completeness.ts'
import { tableLines } from '../../verdicts/report/table-report.ts'
import { ExitCode, exitCodeFor } from '../exit-codes.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { isFolder } from '../text-file.ts'

/** The outputs that the user has chosen. */
export interface OutputOptions {
  /** Prints all details of an application's campaign. */
  readonly verbose?: boolean
  /** An incomplete test of a service exits with 0. */
  readonly allowIncomplete?: boolean | undefined
  readonly json?: string
  readonly junit?: string
  /** The folder of the report. Default: a folder in `reports/chaos` that is named after the campaign. */
  readonly report?: string
}

/** The folder of the report of a campaign that ran `seeds` seeds. */
export function reportFolder(
  options: OutputOptions,
  { mutant, application, from, seeds }: Pick<ChaosReport, 'mutant' | 'application' | 'from' | 'seeds'>,
): string {
  const name = application === undefined ? (mutant ?? 'correct') : basename(application).replace(/(\.sim)?\.\w+$/, '')
  return options.report ?? `reports/chaos/${name}-seeds-${from}-to-${from + Math.max(seeds, 1) - 1}`
}

interface PublishOptions extends OutputOptions {
  /** The seeds whose findings have been printed already. */
  readonly printedSeeds?: readonly number[] | undefined
  readonly shard?: Shard
}

/** Writes all files, and prints the result. `json` is the report as JSON. */
export async function publish(
  report: ChaosReport,
  json: object,
  options: PublishOptions,
  outputs: Outputs,
): Promise<void> {
  const jsonPlace = outputs.writeJson(options.json, json)
  outputs.write(options.junit, () => junitXml(report))
  const folder = reportFolder(options, report)
  const earlier = (isFolder(folder) ? readdirSync(folder) : []).filter(isFurtherPlan).map((name) => [name, undefined])
  const files = await campaignFiles([{ title: titleOf(report), report }], [json])
  const places = outputs.writeReport(folder, { ...Object.fromEntries(earlier), ...files })
  for (const line of explanationLines(report, options.printedSeeds)) print(line)
  if (report.application === undefined || options.verbose) {
    printReport(report)
    printPage(places)
  } else for (const line of [...coverageLines(report), `Report: ${places[PAGE_FILE]}`]) print(line)
  if (options.shard !== undefined)
    print(`For "samsa merge": ${asTyped(options.json === undefined ? places[RESULT_FILE]! : jsonPlace)}`)
  if (report.application !== undefined) for (const line of closingLines(report)) print(line)
}

/** Prints annotations if the command runs in GitHub Actions. */
export function annotate(report: ChaosReport): void {
  if (process.env['GITHUB_ACTIONS'] === 'true') for (const line of annotationLines(report)) print(line)
}

/** Prints the paths of the report and the failure page. */
export function printPage(places: Readonly<Record<string, string>>): void {
  const failure = places[FAILURE_PAGE]
  if (failure !== undefined) print(`Watch it happen in a browser: ${failure}`)
  print(`Report: ${places[PAGE_FILE]}`)
}

/** Prints the result and what was covered. */
export function printReport(report: ChaosReport): void {
  for (const line of [...givenLines(report), ...verdictLines(report), ...brokenLines(report)]) print(line)
  print(sizeLine(report))
  for (const line of tallyLines(report)) print(line)
  for (const line of differenceLines(report)) print(line)
  for (const shrunk of shrunkFailuresOf(report)) for (const line of ['', ...storyLines(shrunk)]) print(line)
  const table = tableOf(report)
  if (report.shrunk !== undefined || table !== undefined) print('')
  if (table !== undefined) for (const line of tableLines(table)) print(line)
  const bounds = boundsOf(report)
  if (bounds !== undefined) print(boundsLine(bounds))
  for (const line of unjudgedLines(unjudgedOf(report), inCompare)) print(line)
}

/** Returns the exit code of a campaign. An interruption takes precedence over failures. */
export function exitCodeOf(report: ChaosReport): ExitCode {
  if (report.wasInterrupted) return ExitCode.interrupted
  const kinds = report.broken.map(({ violation }) => violation.kind)
  return exitCodeFor(kinds, report.differences.length) || (failsForGaps(report) ? ExitCode.failed : ExitCode.ok)
}

/** The title of a report. */
export function titleOf({ mutant, application, seeds, from }: ChaosReport): string {
  if (application !== undefined) return `${counted(seeds, 'seed')} from ${from} of ${application}`
  return `${counted(seeds, 'seed')} from ${from} of ${mutant === null ? 'this build' : `the mutant ${mutant}`}`
}

/** One line on standard output. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}
