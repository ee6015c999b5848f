/** `samsa chaos -- COMMAND`: tests a service in any language, prints each finding at once, and writes the reports. */

import type { Command } from 'commander'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { learnEnvFiles } from '../../real/secrets/env-files.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { asTyped } from '../../real/shell.ts'
import type { Audience } from '../../service-tests/live/rounds/playing/audience.ts'
import type { ServiceTest } from '../../service-tests/live/rounds/service-test.ts'
import { testService } from '../../service-tests/live/rounds/test-service.ts'
import { operatingFailure } from '../command-error.ts'
import type { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { Interruption } from '../process/interruption.ts'
import { CONSOLE_SIGNALS } from '../process/stop-requests.ts'
import { provenanceOf } from '../provenance.ts'
import type { OutputOptions } from '../search/options.ts'
import { publish } from '../search/publish.ts'
import type { ServiceOptions } from './options.ts'
import { servicePublication } from './publication.ts'
import { repeatCommand } from './repeat-command.ts'
import { LOG_FILE, ServiceLog } from './service-log.ts'
import { testOfFile } from './services-file.ts'
import { shardOf } from './shards.ts'
import { Terminal } from './terminal.ts'
import { programOf, serviceTestOf } from './test-plan.ts'

/** @throws {CommandError} */
export async function chaos(command: Command, argv: readonly string[]): Promise<ExitCode> {
  const options = command.opts<ServiceOptions & OutputOptions>()
  const test = await (options.services === undefined
    ? serviceTestOf({ options, programs: [programOf(command.args, options)], cwd: process.cwd() })
    : testOfFile(options.services, command))
  learnSecrets(test)
  const suffix = test.shard === undefined ? '' : `-shard-${test.shard.index}-of-${test.shard.count}`
  const defaultReport = `reports/chaos/service-${test.inputs[0] ?? test.outputs[0] ?? 'requests'}${suffix}`
  const outputs = prepareOutputs(options, { defaultReport, reportParts: [LOG_FILE] })
  const terminal = new Terminal(options.verbose)
  const commands = test.programs.map(
    ({ name, command: words }) =>
      `${name === undefined ? '' : `${name}: `}${secrets.hideInCommand(words).map(asTyped).join(' ')}`,
  )
  terminal.onNotice(`Testing ${commands.join('; ')}`)
  const summaries = new Set(test.sources.flatMap(({ sample }) => sample.summary ?? []))
  if (summaries.size > 0) terminal.onNotice([...summaries].join('  '))
  const log = new ServiceLog()
  const judged = await interruptibly(testService, test, {
    ...terminal,
    onLine: log.add,
    commandOf: (id) => repeatCommand(command, argv, id),
  })
  const result = { ...secrets.hideInData(judged), verdict: judged.verdict }
  const shard = test.shard && shardOf(test, test.shard, result)
  const { allowsIncomplete } = test
  const publication = servicePublication(result, {
    defaultReport,
    allowsIncomplete,
    provenance: provenanceOf(argv),
    printed: terminal,
    log,
  })
  return await publish({ ...publication, shard }, options, outputs)
}

/** Learns the secrets in the `.env` files that the test's commands may load by themselves, so that their output is masked. */
export function learnSecrets(test: ServiceTest): void {
  for (const program of test.programs) learnEnvFiles(program.cwd, program.command)
  learnEnvFiles(test.cwd, [test.check ?? ''])
  for (const step of test.setup ?? []) if ('command' in step) learnEnvFiles(step.cwd, [step.command])
}

/** @throws {CommandError} */
export async function interruptibly<T>(
  run: (test: ServiceTest, audience: Audience) => Promise<T>,
  test: ServiceTest,
  audience: Omit<Audience, 'interrupted'>,
): Promise<T> {
  const signals = [...new Set(['SIGINT', 'SIGTERM', 'SIGHUP', ...CONSOLE_SIGNALS] as const)]
  using interruption = new Interruption('stopping the service', { signals, repeatMs: 500 })
  try {
    return await run(test, { ...audience, interrupted: interruption.asked })
  } catch (error) {
    throw error instanceof ClusterError ? operatingFailure(error.message, error) : error
  } finally {
    audience.onProgress('')
  }
}
