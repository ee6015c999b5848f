/** The outputs that `samsa chaos` and `samsa merge` share: terminal text, files, annotations and the exit code. */

import { writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { annotationLines } from '../../campaign/report/annotations.ts'
import { junitXml } from '../../campaign/report/junit.ts'
import { brokenLines, differenceLines, sizeLine, tallyLines, verdictLines } from '../../campaign/report/tally.ts'
import { fileInTheWay, type WrittenReport, writeReport } from '../../campaign/report/write-report.ts'
import { makeDirectories } from '../../real/make-directories.ts'
import { writeJson } from '../../real/report-files.ts'
import { counted } from '../../render/figures.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { storyLines } from '../../sim/report/story.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode, exitCodeFor } from '../exit-codes.ts'
import { checkWritable } from '../option-values.ts'

/** The paths that the user has chosen. */
export interface OutputOptions {
  readonly json?: string
  readonly junit?: string
  /** The folder of the report. Default: a folder in `reports/chaos` that is named after the campaign. */
  readonly report?: string
}

/** Checks before the work starts that its results can be written, and creates the report's folder. @throws {CommandError} */
export function prepareOutputs({ json, junit, report }: OutputOptions): void {
  if (json !== undefined && junit !== undefined && resolve(json) === resolve(junit)) {
    throw wrongUsage(`--json and --junit both name ${json}; give each its own file`)
  }
  if (report !== undefined) prepareFolder(report)
  for (const path of [json, junit]) if (path !== undefined) checkWritable(path)
}

function prepareFolder(folder: string): void {
  if (folder === '') throw wrongUsage('--report is empty; give the path of a folder')
  try {
    makeDirectories(folder)
  } catch (error) {
    throw wrongUsage(`cannot write the report to ${messageOf(error)}; give a folder that can be written`)
  }
  checkWritable(join(folder, 'index.html'))
  const name = fileInTheWay(folder)
  if (name === undefined) return
  throw wrongUsage(`the report would replace ${join(folder, name)}, which is not part of a report; give another folder`)
}

/** The folder of the report of a campaign that ran `seeds` seeds. */
export function reportFolder(
  options: OutputOptions,
  { mutant, application, from, seeds }: Pick<ChaosReport, 'mutant' | 'application' | 'from' | 'seeds'>,
): string {
  const name = application === undefined ? (mutant ?? 'correct') : basename(application).replace(/(\.sim)?\.\w+$/, '')
  return options.report ?? `reports/chaos/${name}-seeds-${from}-to-${from + Math.max(seeds, 1) - 1}`
}

/** Writes all files, and prints the result. `json` is the report as JSON. */
export async function publish(report: ChaosReport, json: object, options: OutputOptions): Promise<void> {
  if (options.json !== undefined) writeJson(options.json, json)
  if (options.junit !== undefined) writeFileSync(options.junit, junitXml(report))
  const written = await writeReport(reportFolder(options, report), [{ title: titleOf(report), report }], [json])
  printReport(report)
  printPage(written)
}

/** Prints annotations if the command runs in GitHub Actions. */
export function annotate(report: ChaosReport): void {
  if (process.env['GITHUB_ACTIONS'] === 'true') for (const line of annotationLines(report)) print(line)
}

/** Prints the paths of the report and the failure page. */
export function printPage({ page, failure }: WrittenReport): void {
  if (failure !== undefined) print(`Watch it happen in a browser: ${failure}`)
  print(`Report: ${page}`)
}

/** Prints the result and what was covered. */
export function printReport(report: ChaosReport): void {
  for (const line of [...verdictLines(report), ...brokenLines(report)]) print(line)
  print(sizeLine(report))
  for (const line of tallyLines(report)) print(line)
  for (const line of differenceLines(report)) print(line)
  if (report.shrunk !== undefined) for (const line of ['', ...storyLines(report.shrunk), '']) print(line)
}

/** Returns the exit code of a campaign. An interruption takes precedence over failures. */
export function exitCodeOf(report: ChaosReport): ExitCode {
  if (report.wasInterrupted) return ExitCode.interrupted
  const kinds = report.broken.map(({ violation }) => violation.kind)
  return exitCodeFor(kinds, report.differences.length)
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
