/** The outputs that a service's test and the merge of its shards share: files, terminal text, annotations and the exit code. */

import { PAGE_FILE, RESULT_FILE, reportFiles } from '../../real/outputs/report-files.ts'
import { asTyped } from '../../real/shell.ts'
import { printable } from '../../render/printable.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { resultJson } from '../../testing/live/rounds/report/result-json.ts'
import { resultJunit } from '../../testing/live/rounds/report/result-junit.ts'
import { resultPage } from '../../testing/live/rounds/report/result-page.ts'
import { annotationLines, type Printed, summaryLines } from '../../testing/live/rounds/report/result-summary.ts'
import type { ServiceResult, Verdict } from '../../testing/live/rounds/service-test.ts'
import { type OutputOptions, print } from '../campaign/publish.ts'
import { withShardField } from '../campaign/shard-file.ts'
import { ExitCode } from '../exit-codes.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { LOG_FILE, type ServiceLog } from './service-log.ts'

export const exitCodes: Readonly<Record<Verdict, ExitCode>> = {
  passed: ExitCode.ok,
  incomplete: ExitCode.failed,
  lost: ExitCode.promiseBroken,
  duplicated: ExitCode.promiseBroken,
  'wrong-value': ExitCode.promiseBroken,
  reordered: ExitCode.promiseBroken,
  'check-failed': ExitCode.promiseBroken,
  crashed: ExitCode.promiseBroken,
  stuck: ExitCode.noProgress,
  'not-tested': ExitCode.failed,
  interrupted: ExitCode.interrupted,
}

interface Publication {
  readonly options: OutputOptions & { readonly report: string }
  readonly outputs: Outputs
  readonly provenance: Provenance
  readonly terminal: Printed
  readonly log?: ServiceLog
  /** The field that a shard adds to its JSON. */
  readonly shard?: object | undefined
}

/** A shard writes no annotations, because `samsa merge` writes one for each cause. */
export function publish(result: ServiceResult, publication: Publication): ExitCode {
  const { options, outputs, provenance, terminal, log, shard } = publication
  const isAllowed = result.verdict === 'incomplete' && options.allowIncomplete === true
  const plain = { ...resultJson(result), provenance }
  const json = shard === undefined ? plain : withShardField(plain, shard)
  const jsonPlace = outputs.writeJson(options.json, json)
  outputs.write(options.junit, () => resultJunit(result, provenance.command, isAllowed))
  const places = outputs.writeReport(options.report, {
    ...reportFiles(() => resultPage(result, provenance.command), json),
    ...(log && { [LOG_FILE]: () => log.text() }),
  })
  const file = options.json === undefined ? places[RESULT_FILE]! : jsonPlace
  const paths = `Report: ${places[PAGE_FILE]}${shard === undefined ? '' : `  For "samsa merge": ${asTyped(file)}`}`
  const annotations =
    process.env['GITHUB_ACTIONS'] === 'true' && shard === undefined ? annotationLines(result, isAllowed) : []
  for (const line of [...summaryLines(result, paths, terminal), ...annotations]) print(printable(line))
  return outputs.exitCode(isAllowed ? ExitCode.ok : exitCodes[result.verdict])
}
