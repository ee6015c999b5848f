/** `samsa chaos -- COMMAND`: tests a service in any language, prints each round as it ends, and writes the reports. */

import type { Command } from 'commander'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { PAGE_FILE, reportFiles } from '../../real/outputs/report-files.ts'
import { learnEnvFiles } from '../../real/secrets/env-files.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { asTyped } from '../../real/shell.ts'
import { printable } from '../../render/printable.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { resultJunit } from '../../testing/live/rounds/report/result-junit.ts'
import { resultPage } from '../../testing/live/rounds/report/result-page.ts'
import { resultLines, roundLine } from '../../testing/live/rounds/report/result-text.ts'
import {
  resultJson,
  type ServiceResult,
  type ServiceTest,
  type Verdict,
} from '../../testing/live/rounds/service-test.ts'
import { testService } from '../../testing/live/rounds/test-service.ts'
import { type OutputOptions, print } from '../campaign/publish.ts'
import { operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { Interruption } from '../process/interruption.ts'
import { CONSOLE_SIGNALS } from '../process/stop-requests.ts'
import type { ServiceOptions } from './options.ts'
import { LOG_FILE, ServiceLog } from './service-log.ts'
import { readServicesFile } from './services-file.ts'
import { programOf, serviceTestOf } from './test-plan.ts'

const exitCodes: Readonly<Record<Verdict, ExitCode>> = {
  passed: ExitCode.ok,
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

/** @throws {CommandError} */
export async function chaos(command: Command, provenance: Provenance): Promise<ExitCode> {
  const options = command.opts<ServiceOptions & OutputOptions>()
  const test = await serviceTestOf(
    options.services === undefined
      ? { options, programs: [programOf(command.args, options)], cwd: process.cwd() }
      : readServicesFile(options.services, command),
  )
  for (const program of test.programs) learnEnvFiles(program.cwd, program.command)
  learnEnvFiles(test.cwd, [test.check ?? ''])
  const { report = `reports/chaos/service-${test.inputs[0] ?? test.outputs[0] ?? 'requests'}` } = options
  const outputs = prepareOutputs(options, { defaultReport: report, reportParts: [LOG_FILE] })
  // If the reader of the output leaves, the process exits at once. That must not look like a pass.
  process.exitCode = ExitCode.failed
  for (const { name, command: argv } of test.programs)
    say(`Testing ${name === undefined ? '' : `${name}: `}${secrets.hideInCommand(argv).map(asTyped).join(' ')}`)
  const log = new ServiceLog()
  const judged = await run(test, log)
  const result = { ...secrets.hideInData(judged), verdict: judged.verdict }
  for (const line of ['', ...resultLines(result), '']) say(line)
  const json = { ...resultJson(result), provenance }
  outputs.writeJson(options.json, json)
  outputs.write(options.junit, () => resultJunit(result, provenance.command))
  const files = { ...reportFiles(() => resultPage(result, provenance.command), json), [LOG_FILE]: () => log.text() }
  say(`Report: ${outputs.writeReport(report, files)[PAGE_FILE]}`)
  return outputs.exitCode(exitCodes[result.verdict])
}

async function run(test: ServiceTest, log: ServiceLog): Promise<ServiceResult> {
  const signals = ['SIGINT', 'SIGTERM', ...CONSOLE_SIGNALS] as const
  const interruption = new Interruption('stopping the service', { signals, repeatMs: 500 })
  try {
    return await testService(test, {
      onRound: (round) => say(secrets.hide(roundLine(round))),
      onNotice: (notice) => say(secrets.hide(notice)),
      onLine: log.add,
      interrupted: interruption.asked,
    })
  } catch (error) {
    throw error instanceof ClusterError ? operatingFailure(error.message, error) : error
  } finally {
    interruption.dispose()
  }
}

function say(line: string): void {
  print(printable(line))
}
