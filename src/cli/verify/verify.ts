/**
 * `samsa verify`: writes to and reads from a Kafka cluster while the operator restarts or upgrades it, and reports what
 * was lost, duplicated or reordered, and when the cluster was unavailable.
 *
 * The steps are: check the address, create the topic, wait until the load works, warm up, run the script, cool down,
 * read everything again, remove the topic and the group, and report. An interruption skips to the final read.
 */

import { join } from 'node:path'
import { writeJson, writeVerifyReport } from '../../campaign/report/write-report.ts'
import { Client } from '../../client/client.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { packageVersion } from '../../real/package-version.ts'
import { createRealWorld } from '../../real/world.ts'
import { counted, duration } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { within } from '../../verify/doctor/deadline.ts'
import { findCluster } from '../../verify/find-cluster.ts'
import { Verification } from '../../verify/load/verification.ts'
import { OwnResources } from '../../verify/own-resources.ts'
import { verifyLines } from '../../verify/report/page.ts'
import { type ScriptResult, type VerifyReport, type VerifyRun, verifyReport } from '../../verify/report/report.ts'
import { runScript } from '../../verify/script.ts'
import type { World } from '../../world/world.ts'
import { prepareOutputs, print } from '../campaign/outputs.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { Interruption } from '../interruption.ts'
import { sayFailure } from '../log-lines.ts'
import { provenanceOf } from '../provenance.ts'
import type { VerifyOptions } from './options.ts'
import { Progress } from './progress.ts'

/** Retries are prompt, so that a gap ends soon after the cluster has recovered. */
const PROMPT_RETRIES = {
  retryBackoffMs: 50,
  retryBackoffMaxMs: 200,
  reconnectBackoffMaxMs: 200,
  metadataMaxAgeMs: 10_000,
}
/** After an interruption, no step waits longer than this. */
const HURRIED_MS = 10_000
const ENTRIES_IN_TERMINAL_MAX = 80

interface Context {
  readonly options: VerifyOptions
  readonly cluster: Awaited<ReturnType<typeof findCluster>>
  readonly world: World
  readonly client: Client
  readonly own: OwnResources
  readonly interruption: Interruption
  /** How long a step may wait for the cluster. */
  readonly patienceMs: () => number
}

export async function verify(options: VerifyOptions, argv: readonly string[]): Promise<ExitCode> {
  const { requestTimeoutMs, minGapMs, maxGapMs = Infinity } = options
  if (maxGapMs < minGapMs)
    throw wrongUsage(`--max-gap-ms is less than --min-gap-ms, which is ${minGapMs}; lower that too`)
  prepareOutputs(options)
  const cluster = await findCluster(options.bootstrap, options.security)
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, {
    ...PROMPT_RETRIES,
    // The given address may be that of the broker that is restarted.
    bootstrap: [...options.bootstrap, ...cluster.brokers.map(({ host, port }) => ({ host, port }))],
    security: options.security ?? {},
    clientId: 'samsa-verify',
    requestTimeoutMs,
    socketConnectionSetupTimeoutMs: requestTimeoutMs,
    defaultApiTimeoutMs: 2 * requestTimeoutMs,
  })
  const interruption = new Interruption('reading the records again and removing the topic', {
    signals: ['SIGINT', 'SIGTERM', 'SIGHUP'],
    repeatMs: 300,
  })
  const patienceMs = () => Math.min(options.timeout * 1000, interruption.wasAsked ? HURRIED_MS : Infinity)
  const own = new OwnResources(client, options, () => {
    const sinceMs = performance.now()
    return () => performance.now() - sinceMs > patienceMs()
  })
  const nameLeftovers = () => {
    for (const command of own.removalCommands) sayFailure(`this may be left in the cluster; to remove it: ${command}`)
  }
  process.once('exit', nameLeftovers)
  try {
    const folder = options.report ?? join('reports', 'verify', own.name)
    const run = await observe({ options, cluster, world, client, own, interruption, patienceMs }, folder)
    const about = { command: provenanceOf(argv).command, samsaVersion: packageVersion() }
    const report = verifyReport({ ...about, ...run, leftovers: await own.remove() })
    publish(report, folder, options.json)
    return exitCodeOf(report)
  } finally {
    for (const { kind, reason, command } of await own.remove()) {
      sayFailure(`its ${kind} could not be removed: ${printable(reason)}; to remove it: ${command}`)
    }
    process.off('exit', nameLeftovers)
    interruption.dispose()
    client.close()
    world.close()
  }
}

async function observe(
  context: Context,
  folder: string,
): Promise<Omit<VerifyRun, 'command' | 'samsaVersion' | 'leftovers'>> {
  const { options, cluster, world, client, own, interruption, patienceMs } = context
  const { partitions, ...topic } = await own.createTopic(cluster.brokers.length)
  const transactionTopic = `${own.name}-transactions`
  if (options.transactions === true) await own.createTopic(cluster.brokers.length, transactionTopic)
  prepareOutputs({ report: folder })
  const settings = {
    topic: own.name,
    group: options.group ? own.claimGroup() : null,
    ...(options.transactions === true ? { transactionTopic } : {}),
    partitions: partitions.length,
    ...topic,
    rate: options.rate,
    acks: options.acks === 'all' ? ('all' as const) : (1 as const),
    idempotent: options.idempotence && options.acks === 'all',
    requestTimeoutMs: options.requestTimeoutMs,
    gapMsMin: options.minGapMs,
    gapMsMax: options.maxGapMs ?? null,
  }
  const startedAt = new Date().toISOString()
  const verification = new Verification(world, client, settings, { brokers: cluster.brokers, partitions })
  const isOverdue = (sinceMs: number) => verification.session.nowMs() - sinceMs > patienceMs()
  const progress = new Progress(verification, startedAt)
  try {
    const shape = `${counted(partitions.length, 'partition')} with ${counted(topic.replicationFactor, 'replica')}`
    progress.say(`created the topic ${own.name}: ${shape} (times are UTC)`)
    const wasEstablished = await verification.establish((sinceMs) => interruption.wasAsked || isOverdue(sinceMs))
    const script = wasEstablished ? await keepLoaded(context, verification, progress) : null
    progress.say('ending the load, and reading every record again')
    const result = await verification.finish(isOverdue)
    const brokers = cluster.brokers.map((broker) => ({ id: broker.nodeId, address: endpointOf(broker) }))
    const wasInterrupted = interruption.wasAsked
    return {
      startedAt,
      clusterId: cluster.clusterId,
      brokers,
      settings,
      wasEstablished,
      wasInterrupted,
      script,
      ...result,
    }
  } finally {
    progress.stop()
  }
}

/** Waits for as long as the load must run. Returns null if there is no script. */
async function keepLoaded(
  context: Context,
  { session }: Verification,
  progress: Progress,
): Promise<ScriptResult | null> {
  const { options, own, interruption } = context
  const { during: command } = options
  const wait = (seconds: number) => within(seconds * 1000, interruption.asked, undefined)
  if (command === undefined) {
    progress.say(`the load runs for ${duration(options.duration * 1000)}; restart or upgrade the brokers now`)
    await wait(options.duration)
    return null
  }
  await wait(options.warmUp)
  const fromMs = session.nowMs()
  if (interruption.wasAsked) return { command, fromMs, toMs: fromMs, failure: 'was not started' }
  progress.say(`running ${command}`)
  const env = { SAMSA_VERIFY_TOPIC: own.name, SAMSA_VERIFY_BOOTSTRAP: options.bootstrap.map(endpointOf).join() }
  const failure = await runScript(command, env, interruption.asked)
  const toMs = session.nowMs()
  progress.say(`the script ${failure ?? 'ended'}`)
  await wait(options.coolDown)
  return { command, fromMs, toMs, failure }
}

/** The text is printed first, because the run cannot be repeated if the files cannot be written. */
function publish(report: VerifyReport, folder: string, json: string | undefined): void {
  for (const line of verifyLines(report, ENTRIES_IN_TERMINAL_MAX)) print(printable(line))
  if (json !== undefined) writeJson(json, report)
  print(`\nReport: ${writeVerifyReport(folder, report)}`)
}

function exitCodeOf({ wasInterrupted, hasDamage, script, verdict, leftovers }: VerifyReport): ExitCode {
  if (wasInterrupted) return ExitCode.interrupted
  if (hasDamage) return ExitCode.promiseBroken
  if (script !== null && script.failure !== null) return ExitCode.failed
  if (verdict !== 'passed') return ExitCode.noProgress
  return leftovers.length > 0 ? ExitCode.failed : ExitCode.ok
}
