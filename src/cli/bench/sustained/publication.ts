/** The files and the terminal text of a sustained run, a capacity search or a merge. */

import { cautions, details, phaseTables, problems, sustainedTables } from '../../../bench/report/sustained/findings.ts'
import { headlines, sustainedVerdict } from '../../../bench/report/sustained/headline.ts'
import { ombResult } from '../../../bench/report/sustained/omb-result.ts'
import { sustainedPage } from '../../../bench/report/sustained/page.ts'
import type { SustainedResult } from '../../../bench/sustained/result.ts'
import { jsonText, PAGE_FILE, reportFiles } from '../../../real/outputs/report-files.ts'
import { columnsText } from '../../../render/columns.ts'
import { printable } from '../../../render/printable.ts'
import { loadValueCharts } from '../../../render/value-chart.ts'
import { checksumOf } from '../../../search/checksum.ts'
import { ExitCode } from '../../exit-codes.ts'
import type { Publication } from '../../search/publish.ts'

/** The results in the format of the OpenMessaging Benchmark, one for each cluster. */
export const OMB_FILES = ['omb-1.json', 'omb-2.json']

export function benchPublication(result: SustainedResult, defaultReport: string): Publication {
  const judged = { ...result, verdict: sustainedVerdict(result) }
  const ombFiles = OMB_FILES.map((name, at) => {
    const run = result.runs[at]
    return [name, run && (() => jsonText(ombResult(result, run)))]
  })
  return {
    result: judged.verdict.causes.includes('lost') ? ExitCode.promiseBroken : exitCodeWithoutLoss(result),
    json: { ...judged, checksum: checksumOf(judged) },
    defaultReport,
    reportParts: OMB_FILES,
    async files(json) {
      const draw = await loadValueCharts()
      return { ...reportFiles(() => sustainedPage(result, draw), json), ...Object.fromEntries(ombFiles) }
    },
    lines: ({ places }) => [
      ...[...sustainedTables(result), ...phaseTables(result)].map(
        ({ title, titles, rows }) => `${printable(title)}\n${columnsText(titles, rows)}`,
      ),
      ...[...headlines(result), ...details(result), ...cautions(result), ...problems(result)].map(printable),
      '',
      `The report: ${places[PAGE_FILE]}`,
    ],
  }
}

function exitCodeWithoutLoss(result: SustainedResult): ExitCode {
  if (result.wasInterrupted) return ExitCode.interrupted
  const foundNoRate = result.curves.some(({ steps }) => !steps.some(({ isWithin }) => isWithin))
  return foundNoRate || problems(result).length > 0 ? ExitCode.failed : ExitCode.ok
}
