/**
 * Writes report folders: `index.html`, `result.json` and, after a failure, `plan.json` and `failure.html`, which shows
 * its run. The files of an earlier report in the same folder are replaced or removed.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { ClusterBenchmark } from '../../bench/cluster/cluster-benchmark.ts'
import type { ImageBenchmark } from '../../bench/image/image-benchmark.ts'
import { imagePage } from '../../bench/report/image/image-page.ts'
import { openMessagingResults } from '../../bench/report/open-messaging.ts'
import { benchPage } from '../../bench/report/page.ts'
import { benchPicture } from '../../bench/report/picture.ts'
import { makeDirectories } from '../../real/make-directories.ts'
import { loadCharts } from '../../render/count-charts.ts'
import { loadValueCharts } from '../../render/value-chart.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { verifyPage } from '../../verify/report/page.ts'
import type { VerifyReport } from '../../verify/report/report.ts'
import { chaosJson } from './chaos-json.ts'
import { isLabBuilt, readLabPage } from './lab-file.ts'
import { chaosPage } from './page.ts'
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
  makeDirectories(folder)
  writeJson(join(folder, 'result.json'), json.length === 1 ? json[0] : json)
  for (const name of ['plan.json', FAILURE_PAGE]) rmSync(join(folder, name), { force: true })
  const failure =
    shrunk !== undefined && (shrunk.plan.application !== undefined || isLabBuilt())
      ? join(folder, FAILURE_PAGE)
      : undefined
  if (shrunk !== undefined) writePlan(join(folder, 'plan.json'), shrunk.plan)
  if (shrunk !== undefined && failure !== undefined) writeRunPage(failure, shrunk.plan, shrunk)
  const page = join(folder, 'index.html')
  writeFileSync(page, chaosPage(reports, charts, failure && FAILURE_PAGE))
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

/** Writes a plan file for `samsa replay`. */
export function writePlan(path: string, plan: Plan): void {
  writeJson(path, plan)
}

/** Writes a value as indented JSON with a final newline. */
export function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`)
}

/** Writes the first chart of a benchmark as an SVG file. Returns false if it has no chart. */
export async function writeBenchPicture(path: string, benchmark: ClusterBenchmark): Promise<boolean> {
  const picture = benchPicture(benchmark, await loadValueCharts())
  if (picture !== undefined) writeFileSync(path, picture)
  return picture !== undefined
}

/** Writes a benchmark as a page and as JSON into `folder`, creating it if necessary. Returns the path of the page. */
export async function writeBenchReport(folder: string, benchmark: ClusterBenchmark): Promise<string> {
  const page = benchPage(benchmark, await loadValueCharts())
  return writePage(folder, page, { ...benchmark, openMessaging: openMessagingResults(benchmark) })
}

/** Like `writeBenchReport`, for a benchmark of metadata images. */
export async function writeImageReport(folder: string, benchmark: ImageBenchmark): Promise<string> {
  return writePage(folder, imagePage(benchmark, await loadValueCharts()), benchmark)
}

/** Like `writeBenchReport`, for a run of `samsa verify`. */
export function writeVerifyReport(folder: string, report: VerifyReport): string {
  return writePage(folder, verifyPage(report), report)
}

function writePage(folder: string, page: string, json: unknown): string {
  makeDirectories(folder)
  writeJson(join(folder, 'result.json'), json)
  const path = join(folder, 'index.html')
  writeFileSync(path, page)
  return path
}
