/** Writes the pages and pictures of benchmarks. */

import { writeFileSync } from 'node:fs'
import { writeReportFolder } from '../../real/report-files.ts'
import { loadValueCharts } from '../../render/value-chart.ts'
import type { ClientBenchmark } from '../clients/client-benchmark.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import type { ImageBenchmark } from '../image/image-benchmark.ts'
import { benchPage } from './bench-page.ts'
import { clientPage } from './clients/client-page.ts'
import { imagePage } from './image/image-page.ts'
import { openMessagingResults } from './open-messaging.ts'
import { benchPicture } from './picture.ts'

/** Writes the first chart of a benchmark as an SVG file. Returns false if it has no chart. */
export async function writeBenchPicture(path: string, benchmark: ClusterBenchmark): Promise<boolean> {
  const picture = benchPicture(benchmark, await loadValueCharts())
  if (picture !== undefined) writeFileSync(path, picture)
  return picture !== undefined
}

/** Writes a benchmark as a page and as JSON into `folder`, creating it if necessary. Returns the path of the page. */
export async function writeBenchReport(folder: string, benchmark: ClusterBenchmark): Promise<string> {
  const page = benchPage(benchmark, await loadValueCharts())
  return writeReportFolder(folder, page, { ...benchmark, openMessaging: openMessagingResults(benchmark) })
}

/** Like `writeBenchReport`, for a benchmark of clients. */
export async function writeClientReport(folder: string, benchmark: ClientBenchmark): Promise<string> {
  return writeReportFolder(folder, clientPage(benchmark, await loadValueCharts()), benchmark)
}

/** Like `writeBenchReport`, for a benchmark of metadata images. */
export async function writeImageReport(folder: string, benchmark: ImageBenchmark): Promise<string> {
  return writeReportFolder(folder, imagePage(benchmark, await loadValueCharts()), benchmark)
}
