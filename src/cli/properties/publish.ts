/** The outputs that `samsa properties` and `samsa merge` share: terminal text, files, annotations and the exit code. */

import { planText } from '../../campaign/plan-text.ts'
import { FAILURE_PAGE, failurePage } from '../../campaign/report/campaign-files.ts'
import { isLabBuilt } from '../../campaign/report/lab-file.ts'
import { propertiesJunit } from '../../properties/report/junit.ts'
import { propertiesPage } from '../../properties/report/page.ts'
import { failedOf, type PropertiesReport } from '../../properties/report/properties-report.ts'
import { failureLines, resultLines } from '../../properties/report/text.ts'
import { verdictLine, verdictOf } from '../../properties/report/verdict.ts'
import { PLAN_FILE, RESULT_FILE, type ReportFiles, reportFiles } from '../../real/outputs/report-files.ts'
import { asTyped } from '../../real/shell.ts'
import { annotationCommands } from '../../render/annotations.ts'
import { printable } from '../../render/printable.ts'
import { type OutputOptions, print, printPage } from '../campaign/publish.ts'
import { ExitCode, exitCodeFor } from '../exit-codes.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { withFailure } from '../plan-file.ts'

/** File systems limit the length of a name. */
const SELECTION_LENGTH_MAX = 60

/** The folder of the report without `--report`. */
export function defaultFolder({ choice, shard }: Pick<PropertiesReport, 'choice' | 'shard'>): string {
  const parts = [
    choice.selection.join('-').slice(0, SELECTION_LENGTH_MAX) || 'all',
    ...(choice.mutant === null ? [] : [choice.mutant]),
    `seed-${choice.seed}`,
    ...(shard === undefined ? [] : [`shard-${shard.index}-of-${shard.count}`]),
  ]
  return `reports/properties/${parts.join('-').match(/\w+/g)!.join('-')}`
}

/** Writes all files, prints the result, and returns the exit code. `json` is the report as JSON. */
export function publish(report: PropertiesReport, json: object, options: OutputOptions, outputs: Outputs): ExitCode {
  const jsonPlace = outputs.writeJson(options.json, json)
  outputs.write(options.junit, () => propertiesJunit(report))
  const places = outputs.writeReport(options.report ?? defaultFolder(report), filesOf(report, json))
  for (const line of resultLines(report)) print(line)
  printPage(places)
  // A shard writes no annotations, because `samsa merge` does.
  if (report.shard === undefined) annotate(report)
  else print(`For "samsa merge": ${asTyped(options.json === undefined ? places[RESULT_FILE]! : jsonPlace)}`)
  print(printable(verdictLine(report)))
  return outputs.exitCode(exitCodeOf(report))
}

export function exitCodeOf(report: PropertiesReport): ExitCode {
  const { outcome } = verdictOf(report)
  if (outcome === 'interrupted') return ExitCode.interrupted
  if (outcome === 'incomplete') return ExitCode.failed
  return exitCodeFor(failedOf(report).map(({ failure }) => failure.kind))
}

/** The first failure of a whole cluster also has its plan, and a page that shows its run. */
function filesOf(report: PropertiesReport, json: object): ReportFiles {
  const shown = failedOf(report).find(({ failure }) => failure.run !== undefined)
  const run = shown?.failure.run
  const plan = run && withFailure(run.plan, run)
  // An extension cannot run in a browser.
  const link =
    shown && plan?.extension === undefined && isLabBuilt() ? { property: shown.name, file: FAILURE_PAGE } : undefined
  return {
    ...reportFiles(() => propertiesPage(report, link), json),
    [PLAN_FILE]: plan && (() => planText(plan)),
    [FAILURE_PAGE]: plan && link && (() => failurePage(plan)),
  }
}

function annotate(report: PropertiesReport): void {
  if (process.env['GITHUB_ACTIONS'] !== 'true') return
  const errors = failedOf(report).map((result) => ({ title: result.name, lines: failureLines(result, report) }))
  const { outcome, text } = verdictOf(report)
  if (outcome === 'incomplete') errors.push({ title: outcome, lines: [text] })
  for (const line of annotationCommands(errors.map((error) => ({ level: 'error', ...error })))) print(line)
}
