/**
 * `samsa bench`: measures a broker, or with `--image` a metadata image of many partitions. It prints the results and
 * writes them as a page and as JSON. Ctrl-C ends it after the current run, with a report of the results so far; a
 * second Ctrl-C ends it at once. In both cases it stops every process that it started.
 */

import { writeFileSync } from 'node:fs'
import { runClientBenchmark } from '../../bench/clients/run-client-benchmark.ts'
import type { BenchWatcher } from '../../bench/cluster/bench-session.ts'
import type { ClusterBenchmark } from '../../bench/cluster/cluster-benchmark.ts'
import { runClusterBenchmark } from '../../bench/cluster/run-cluster-benchmark.ts'
import { quickImageSettings, usualImageSettings } from '../../bench/image/image-settings.ts'
import { runImageBenchmark } from '../../bench/image/run-image-benchmark.ts'
import { clientLines } from '../../bench/report/clients/client-findings.ts'
import { benchCsv } from '../../bench/report/csv.ts'
import { benchFindings } from '../../bench/report/findings.ts'
import { imageFindings } from '../../bench/report/image/image-findings.ts'
import { imageTableLines } from '../../bench/report/image/image-table.ts'
import { benchTableLines } from '../../bench/report/tables.ts'
import {
  writeBenchPicture,
  writeBenchReport,
  writeClientReport,
  writeImageReport,
} from '../../bench/report/write-report.ts'
import { runWorkloadBenchmark } from '../../bench/workload/run-workload-benchmark.ts'
import { writeJson } from '../../real/report-files.ts'
import { printable } from '../../render/printable.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { checkWritable } from '../option-values.ts'
import { Interruption } from '../process/interruption.ts'
import { clientChoice } from './client-choice.ts'
import { withClientConfigs } from './client-configs.ts'
import type { BenchOptions } from './options.ts'
import { startBenchProgress } from './progress.ts'
import { folderOf } from './report-folder.ts'
import { sweepChoice } from './sweep-choice.ts'
import { printWorkloadRuns, workloadChoice } from './workload.ts'

/** Runs the command and returns its exit code. `command` is the command line, for the report. */
export async function bench(typed: BenchOptions, command: string): Promise<ExitCode> {
  const options = withClientConfigs(typed)
  for (const path of [options.json, options.csv, options.svg]) if (path !== undefined) checkWritable(path)
  if (options.client !== undefined) return benchClients(options, command)
  if (options.kafkaHome !== undefined) throw wrongUsage('--kafka-home needs --client java')
  if (options.workload !== undefined) return benchWorkloads(options, command)
  if (options.rate !== undefined && options.image !== undefined) throw wrongUsage('--rate does not apply to --image')
  return options.image === undefined ? benchBroker(options, command) : benchImage(options, options.image, command)
}

async function benchBroker(options: BenchOptions, command: string): Promise<ExitCode> {
  const { csv, svg } = options
  const choice = sweepChoice(options)
  const result = await withProgress((watcher) => runClusterBenchmark({ ...options, ...choice, command, watcher }))
  const page = await writeBenchReport(folderOf(options, result), result)
  if (csv !== undefined) writeFileSync(csv, benchCsv(result))
  if (svg !== undefined && !(await writeBenchPicture(svg, result))) {
    process.stderr.write(`${svg} was not written: there is no chart to draw\n`)
  }
  return printResults(options, result, page, [...benchTableLines(result), '', ...benchFindings(result).map(printable)])
}

async function benchClients(options: BenchOptions, command: string): Promise<ExitCode> {
  const choice = clientChoice(options)
  const result = await withProgress((watcher) => runClientBenchmark({ ...options, ...choice, command, watcher }))
  return printResults(options, result, await writeClientReport(folderOf(options, result), result), clientLines(result))
}

async function benchWorkloads(options: BenchOptions, command: string): Promise<ExitCode> {
  const choice = workloadChoice(options)
  const result = await withProgress((watcher) => runWorkloadBenchmark({ ...options, ...choice, command, watcher }))
  if (options.json !== undefined) writeJson(options.json, result)
  printWorkloadRuns(result)
  return reportFailures(result)
}

async function benchImage(
  { repeats, quick, ...options }: BenchOptions,
  sizes: readonly number[] | true,
  command: string,
): Promise<ExitCode> {
  const base = quick === true ? quickImageSettings : usualImageSettings
  const ascending = sizes === true ? base.sizes : [...sizes].sort((a, b) => a - b)
  const settings = { sizes: ascending, repeats: repeats ?? base.repeats }
  const result = await withProgress((watcher) => runImageBenchmark({ settings, command, watcher }))
  const page = await writeImageReport(folderOf(options, result), result)
  return printResults(options, result, page, [...imageFindings(result), '', ...imageTableLines(result)])
}

/** Prints the results, and writes the JSON file if one was requested. */
function printResults(
  { json }: Pick<BenchOptions, 'json'>,
  result: Pick<ClusterBenchmark, 'failures' | 'wasInterrupted'>,
  page: string,
  lines: readonly string[],
): ExitCode {
  if (json !== undefined) writeJson(json, result)
  process.stdout.write(`${[...lines, '', `The report: ${page}`].join('\n')}\n`)
  return reportFailures(result)
}

function reportFailures(result: Pick<ClusterBenchmark, 'failures' | 'wasInterrupted'>): ExitCode {
  for (const failure of result.failures) process.stderr.write(`not measured: ${printable(failure)}\n`)
  if (result.wasInterrupted) return ExitCode.interrupted
  return result.failures.length > 0 ? ExitCode.failed : ExitCode.ok
}

/** Runs a measurement with a progress display, and lets signals interrupt it. */
async function withProgress<T>(measure: (watcher: BenchWatcher) => Promise<T>): Promise<T> {
  const interruption = new Interruption()
  // The default action of SIGTERM would skip the exit handlers and leave the child processes running.
  const end = (): void => process.exit(ExitCode.interrupted)
  process.on('SIGTERM', end)
  const progress = startBenchProgress({ stream: process.stderr, nowMs: () => performance.now() })
  try {
    return await measure({ progress: progress.update, isInterrupted: () => interruption.wasAsked })
  } catch (error) {
    throw operatingFailure(`the benchmark could not be run: ${messageOf(error)}`, error)
  } finally {
    progress.stop()
    process.off('SIGTERM', end)
    interruption.dispose()
  }
}
