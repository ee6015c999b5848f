/** Writes and prints the result of a sustained run, a capacity search or a merge. */

import { cautions, details, phaseTables, problems, sustainedTables } from '../../../bench/report/sustained/findings.ts'
import { headlines, sustainedVerdict } from '../../../bench/report/sustained/headline.ts'
import { ombResult } from '../../../bench/report/sustained/omb-result.ts'
import { sustainedPage } from '../../../bench/report/sustained/page.ts'
import type { SustainedResult } from '../../../bench/sustained/result.ts'
import { jsonText, PAGE_FILE, reportFiles } from '../../../real/outputs/report-files.ts'
import { columnsText } from '../../../render/columns.ts'
import { printable } from '../../../render/printable.ts'
import { loadValueCharts } from '../../../render/value-chart.ts'
import { ExitCode } from '../../exit-codes.ts'
import { checksumOf } from '../../json-checksum.ts'
import type { Outputs } from '../../outputs/outputs.ts'

/** The results in the format of the OpenMessaging Benchmark, one for each cluster. */
export const OMB_FILES = ['omb-1.json', 'omb-2.json']

export async function publishResult(
  result: SustainedResult,
  { folder, json }: { readonly folder: string; readonly json: string | undefined },
  outputs: Outputs,
): Promise<ExitCode> {
  const judged = { ...result, verdict: sustainedVerdict(result) }
  const stored = { ...judged, checksum: checksumOf(judged) }
  outputs.writeJson(json, stored)
  const draw = await loadValueCharts()
  const ombFiles = OMB_FILES.map((name, at) => {
    const run = result.runs[at]
    return [name, run && (() => jsonText(ombResult(result, run)))]
  })
  const files = { ...reportFiles(() => sustainedPage(result, draw), stored), ...Object.fromEntries(ombFiles) }
  const page = outputs.writeReport(folder, files)[PAGE_FILE]
  const tables = [...sustainedTables(result), ...phaseTables(result)].map(
    ({ title, titles, rows }) => `${printable(title)}\n${columnsText(titles, rows)}`,
  )
  const lines = [...headlines(result), ...details(result), ...cautions(result), ...problems(result)].map(printable)
  process.stdout.write(`${[...tables, ...lines, '', `The report: ${page}`].join('\n')}\n`)
  if (judged.verdict.causes.includes('lost')) return ExitCode.promiseBroken
  if (result.wasInterrupted) return ExitCode.interrupted
  const foundNoRate = result.curves.some(({ steps }) => !steps.some(({ isWithin }) => isWithin))
  return outputs.exitCode(foundNoRate || problems(result).length > 0 ? ExitCode.failed : ExitCode.ok)
}
