/**
 * Writes report folders: `index.html`, `result.json` and, after a failure, `plan.json` and `failure.html`, which shows
 * its run. The files of an earlier report in the same folder are replaced or removed.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { makeDirectories } from '../../real/make-directories.ts'
import { writeReportFolder } from '../../real/report-files.ts'
import { loadCharts } from '../../render/count-charts.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { writePlan } from '../write-plan.ts'
import { chaosJson } from './chaos-json.ts'
import { chaosPage } from './chaos-page.ts'
import { isLabBuilt, readLabPage } from './lab-file.ts'
import { runPage } from './run-page.ts'
import { type Trace, tracePage } from './trace-page.ts'

/** The paths of the pages of a report. */
export interface WrittenReport {
  readonly page: string
  /** The page that shows the failing run; undefined if no run failed or the lab is not built. */
  readonly failure: string | undefined
}

const FAILURE_PAGE = 'failure.html'

/** Writes the reports as one page into `folder`, creating it if necessary. `json` is the content of `result.json`. */
export async function writeReport(
  folder: string,
  reports: readonly { readonly title: string; readonly report: ChaosReport }[],
  json: readonly object[] = reports.map(({ report }) => chaosJson(report)),
): Promise<WrittenReport> {
  const charts = await loadCharts()
  const shrunk = reports.find(({ report }) => report.shrunk !== undefined)?.report.shrunk
  const failure =
    shrunk !== undefined && (shrunk.plan.application !== undefined || isLabBuilt())
      ? join(folder, FAILURE_PAGE)
      : undefined
  const html = chaosPage(reports, charts, failure && FAILURE_PAGE)
  const page = writeReportFolder(folder, html, json.length === 1 ? json[0] : json)
  for (const name of ['plan.json', FAILURE_PAGE]) rmSync(join(folder, name), { force: true })
  if (shrunk !== undefined) writePlan(join(folder, 'plan.json'), shrunk.plan)
  if (shrunk !== undefined && failure !== undefined) writeRunPage(failure, shrunk.plan, shrunk)
  return { page, failure }
}

/** Returns the name of a file in `folder` that a report would replace, unless an earlier report is in that folder. */
export function fileInTheWay(folder: string): string | undefined {
  const has = (name: string) => existsSync(join(folder, name))
  const isReport = has('index.html') && readFileSync(join(folder, 'index.html'), 'utf8').includes('<title>samsa: ')
  return isReport ? undefined : ['index.html', 'result.json', 'plan.json', FAILURE_PAGE].find(has)
}

/**
 * Writes the page that runs a plan in the browser, creating parent folders if necessary. An application cannot run there,
 * so its page shows the recorded trace.
 */
export function writeRunPage(path: string, plan: Plan, trace?: Trace): void {
  const isTrace = plan.application !== undefined && trace !== undefined
  const page = isTrace ? tracePage(plan, trace) : runPage(readLabPage('failure'), plan)
  makeDirectories(dirname(resolve(path)))
  writeFileSync(path, page)
}
