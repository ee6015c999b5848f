/**
 * `samsa mirror`: runs a mirror until it receives a signal or, with `--until-end`, until it has copied what the source
 * held.
 *
 * It prints its lag to standard output, at the start and then at intervals. Log lines go to standard error.
 */

import { setTimeout as delay } from 'node:timers/promises'
import { Client } from '../../client/client.ts'
import type { ClientOptions } from '../../client/options.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { createRealWorld } from '../../real/world.ts'
import { printable } from '../../render/printable.ts'
import { Mirror } from '../../services/mirror/mirror.ts'
import { failureOf } from '../../services/mirror/mirror-error.ts'
import { mirrorRules } from '../../services/mirror/rules.ts'
import { type MirrorSettings, mirrorDefaults } from '../../services/mirror/settings.ts'
import type { Address } from '../../world/network.ts'
import { re2Patterns } from '../../world/re2-patterns.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { readCommandConfig } from '../configuration/command-config.ts'
import { ExitCode } from '../exit-codes.ts'
import { type LogFormat, logAs, say, sayLogLine } from '../process/log-lines.ts'
import { type StopOptions, StopRequests } from '../process/stop-requests.ts'
import { mirrorLog } from './mirror-log.ts'
import { watch } from './watch.ts'

export interface MirrorOptions extends StopOptions, Partial<MirrorSettings> {
  readonly source: readonly Address[]
  readonly target: readonly Address[]
  /** The paths of client.properties files. */
  readonly sourceConfig?: string
  readonly targetConfig?: string
  readonly commandConfig?: string
  readonly statusIntervalMs: number
  readonly untilEnd?: boolean
  readonly log: LogFormat
}

/** A call fails if no broker responds within this time. It also limits the shutdown after a signal. */
const TIMEOUT_MS = 10_000

/** Runs the command; returns its exit code. */
export async function mirror(options: MirrorOptions): Promise<ExitCode> {
  logAs(options.log)
  const settings = checked({ ...mirrorDefaults, ...options })
  const ofSource = accessTo('source', options)
  const ofTarget = accessTo('target', options)
  if (options.commandConfig && options.sourceConfig && options.targetConfig)
    sayLogLine('warn', 'ignoring --command-config, because each cluster has its own file')
  const signalled = new StopRequests(options).asked.then(() => 'signal' as const)
  const interrupted = options.untilEnd === true ? ExitCode.interrupted : ExitCode.ok
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const usual = { defaultApiTimeoutMs: TIMEOUT_MS, allowAutoCreateTopics: false }
  const source = new Client(world, { ...usual, ...ofSource })
  const target = new Client(world, { ...usual, ...ofTarget })
  const watching = new AbortController()
  const log = mirrorLog(watching.signal)
  const running = new Mirror({ world, source, target, settings, rules: mirrorRules, log })
  try {
    const reached = Promise.all([reach(source, 'source', options), reach(target, 'target', options)])
    const started = reached.then(() => succeed('the mirror cannot start', running.start()))
    if ((await Promise.race([started, signalled])) === 'signal') return interrupted
    const needsTopics = settings.topics !== mirrorDefaults.topics && !settings.failback
    const end = await Promise.race([
      watch(running, { ...options, needsTopics, warn: (text) => log('warn', text), signal: watching.signal }),
      running.failed,
      running.replaced.then((failure) =>
        Promise.reject(operatingFailure(`stopping: ${printable(failure.message)}`, failure)),
      ),
      signalled,
    ])
    if (end !== 'signal') {
      await succeed('the records are copied, but not the offsets of groups; run the command again', running.stop())
      return ExitCode.ok
    }
    say('stopping')
    const late = delay(TIMEOUT_MS, { message: 'a cluster is not responding' }, { ref: false })
    const failure = await Promise.race([failureOf(running.stop()), late])
    if (failure !== undefined)
      log('warn', `stopping without the last checkpoints; the next start writes them: ${failure.message}`)
    return interrupted
  } finally {
    watching.abort()
    source.close()
    target.close()
    world.close()
  }
}

function accessTo(side: 'source' | 'target', options: MirrorOptions): ClientOptions {
  const path = options[`${side}Config`] ?? options.commandConfig
  const { security = {}, clientId = 'samsa-mirror' } = path === undefined ? {} : readCommandConfig(path)
  return { bootstrap: options[side], security, clientId }
}

function checked(settings: MirrorSettings): MirrorSettings {
  if (settings.sourceAlias === settings.targetAlias) {
    throw wrongUsage(
      `both clusters are named ${settings.sourceAlias}; give --source-alias and --target-alias different names`,
    )
  }
  for (const name of ['topics', 'excludeTopics', 'groups', 'excludeGroups', 'excludeSettings'] as const) {
    const problem = re2Patterns.compile(settings[name])
    if (typeof problem !== 'string') continue
    const flag = name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)
    throw wrongUsage(
      `--${flag} is not a regular expression: ${printable(problem)}; write 'orders.*' for all names that begin with orders`,
    )
  }
  return settings
}

async function reach(client: Client, side: 'source' | 'target', options: MirrorOptions): Promise<void> {
  const answer = await client.describeTopics([])
  if (answer.kind === 'ok') return
  const next =
    answer.error === 'AUTHENTICATION_FAILED'
      ? `check the file of --${side}-config`
      : `see whether a broker runs there, or name another with --${side}`
  throw operatingFailure(
    `cannot reach the ${side} at ${options[side].map(endpointOf)}: ${printable(answer.message)}; ${next}`,
  )
}

async function succeed(otherwise: string, work: Promise<void>): Promise<void> {
  const failure = await failureOf(work)
  if (failure !== undefined) throw operatingFailure(`${otherwise}: ${printable(failure.message)}`, failure)
}
