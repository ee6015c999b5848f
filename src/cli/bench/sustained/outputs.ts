/** Writes and prints the result of a sustained run, a capacity search or a merge. */

import { join } from 'node:path'
import { cautions, details, headlines, problems, sustainedTables } from '../../../bench/report/sustained/findings.ts'
import { ombResult } from '../../../bench/report/sustained/omb-result.ts'
import { sustainedPage } from '../../../bench/report/sustained/page.ts'
import type { SustainedResult } from '../../../bench/sustained/result.ts'
import { makeDirectories } from '../../../real/make-directories.ts'
import { writeJson, writeReportFolder } from '../../../real/report-files.ts'
import { columnsText } from '../../../render/columns.ts'
import { printable } from '../../../render/printable.ts'
import { loadValueCharts } from '../../../render/value-chart.ts'
import { messageOf } from '../../../world/message-of.ts'
import { wrongUsage } from '../../command-error.ts'
import { ExitCode } from '../../exit-codes.ts'
import { checksumOf } from '../../json-checksum.ts'
import { checkWritable } from '../../option-values.ts'
import { folderOf } from '../report-folder.ts'
import type { SustainedFlags } from './options.ts'

interface Outputs {
  readonly folder: string
  readonly json: string | undefined
}

/** Checks the paths before a long run. @throws {CommandError} */
export function preparedOutputs(flags: Pick<SustainedFlags, 'report' | 'json' | 'shard'>): Outputs {
  const { report, json, shard } = flags
  const suffix = report === undefined && shard !== undefined ? `-shard-${shard.index}` : ''
  const folder = folderOf(flags, { startedMs: Date.now() }) + suffix
  try {
    makeDirectories(folder)
  } catch (error) {
    throw wrongUsage(`cannot create ${folder}: ${messageOf(error)}; give --report another folder`)
  }
  for (const path of [json, join(folder, 'result.json')]) if (path !== undefined) checkWritable(path)
  return { folder, json }
}

export async function publishResult(result: SustainedResult, { folder, json }: Outputs): Promise<ExitCode> {
  const stored = { ...result, checksum: checksumOf(result) }
  if (json !== undefined) writeJson(json, stored)
  const page = writeReportFolder(folder, sustainedPage(result, await loadValueCharts()), stored)
  for (const [at, run] of result.runs.entries()) writeJson(join(folder, `omb-${at + 1}.json`), ombResult(result, run))
  const tables = sustainedTables(result).map(
    ({ title, titles, rows }) => `${printable(title)}\n${columnsText(titles, rows)}`,
  )
  const lines = [...headlines(result), ...details(result), ...cautions(result), ...problems(result)].map(printable)
  process.stdout.write(`${[...tables, ...lines, '', `The report: ${page}`].join('\n')}\n`)
  if (result.runs.some(({ recording }) => recording.counts.lost > 0)) return ExitCode.promiseBroken
  if (result.wasInterrupted) return ExitCode.interrupted
  const foundNoRate = result.curves.some(({ steps }) => !steps.some(({ isWithin }) => isWithin))
  return foundNoRate || problems(result).length > 0 ? ExitCode.failed : ExitCode.ok
}
