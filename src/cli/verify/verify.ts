/** `samsa verify`: verifies a cluster, prints the progress and the report, and chooses the exit code. */

import { join } from 'node:path'
import { PAGE_FILE, reportFiles } from '../../real/outputs/report-files.ts'
import { packageVersion } from '../../real/package-version.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { printable } from '../../render/printable.ts'
import { findCluster } from '../../verify/find-cluster.ts'
import type { VerifyOptions } from '../../verify/options.ts'
import { type VerifyReport, verifyReport } from '../../verify/report/report.ts'
import { verifyLines, verifyPage } from '../../verify/report/verify-page.ts'
import { verifyCluster } from '../../verify/verify-cluster.ts'
import { VerifyError } from '../../verify/verify-error.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { Interruption } from '../process/interruption.ts'
import { sayFailure } from '../process/log-lines.ts'
import { print } from '../process/standard-output.ts'
import { provenanceOf } from '../provenance.ts'

const ENTRIES_IN_TERMINAL_MAX = 80

export async function verify(options: VerifyOptions, argv: readonly string[]): Promise<ExitCode> {
  const { minGapMs, maxGapMs = Infinity } = options
  if (maxGapMs < minGapMs)
    throw wrongUsage(`--max-gap-ms is less than --min-gap-ms, which is ${minGapMs}; lower that too`)
  const folderOf = (topic: string) => options.report ?? join('reports', 'verify', topic)
  const outputs = prepareOutputs(options, { defaultReport: folderOf('TOPIC') })
  const cluster = await findCluster(options, sayFailure).catch(asCommandError)
  using interruption = new Interruption('reading the records again and removing the topic', {
    signals: ['SIGINT', 'SIGTERM', 'SIGHUP'],
    repeatMs: 300,
  })
  const run = await verifyCluster(cluster, options, {
    interruption,
    // Whole lines, because the operator's script writes to the same terminal.
    showProgress: (line) => process.stderr.write(`${secrets.hide(line)}\n`),
    warn: sayFailure,
  }).catch(asCommandError)
  const report = verifyReport({ command: provenanceOf(argv).command, samsaVersion: packageVersion(), ...run })
  publish(secrets.hideInData(report), folderOf(run.settings.topic), options.json, outputs)
  return outputs.exitCode(exitCodeOf(report))
}

function asCommandError(error: unknown): never {
  if (!(error instanceof VerifyError)) throw error
  throw error.code === 'INVALID_OPTIONS' ? wrongUsage(error.message) : operatingFailure(error.message)
}

function publish(report: VerifyReport, folder: string, json: string | undefined, outputs: Outputs): void {
  for (const line of verifyLines(report, ENTRIES_IN_TERMINAL_MAX)) print(printable(line))
  outputs.writeJson(json, report)
  const files = reportFiles(() => verifyPage(report), report)
  print(`\nReport: ${outputs.writeReport(folder, files)[PAGE_FILE]}`)
}

function exitCodeOf({ wasInterrupted, hasDamage, script, verdict, leftovers }: VerifyReport): ExitCode {
  if (wasInterrupted) return ExitCode.interrupted
  if (hasDamage) return ExitCode.promiseBroken
  if (script !== null && script.failure !== null) return ExitCode.failed
  if (verdict !== 'passed') return ExitCode.noProgress
  return leftovers.length > 0 ? ExitCode.failed : ExitCode.ok
}
