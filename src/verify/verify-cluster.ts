/**
 * Writes to and reads from a Kafka cluster while the operator restarts or upgrades it, and reports what
 * was lost, duplicated or reordered, and when the cluster was unavailable.
 *
 * The steps are: create the topic, wait until the load works, warm up, run the script, cool down, wait for the replicas,
 * read everything again, and remove the topics and the groups. An interruption skips to the wait for the replicas.
 */

import { Client } from '../client/client.ts'
import { runDuringCommand } from '../cluster/during-command.ts'
import { endpointOf } from '../cluster/endpoint.ts'
import { OwnResources } from '../cluster/topics/own-resources.ts'
import { createRealWorld } from '../real/world.ts'
import { counted, duration } from '../render/figures.ts'
import { printable } from '../render/printable.ts'
import type { World } from '../world/world.ts'
import { within } from './doctor/deadline.ts'
import type { FoundCluster } from './find-cluster.ts'
import { Verification } from './load/verification.ts'
import type { VerifyOptions } from './options.ts'
import { Progress } from './progress.ts'
import type { ScriptResult, VerifyRun } from './report/report.ts'
import { createTopic, newRunName, removalCommand, type TopicContext } from './run-topics.ts'

/** Retries are prompt, so that a gap ends soon after the cluster has recovered. */
const PROMPT_RETRIES = {
  retryBackoffMs: 50,
  retryBackoffMaxMs: 200,
  reconnectBackoffMaxMs: 200,
  metadataMaxAgeMs: 10_000,
}
const PROTOCOLS = ['classic', 'consumer'] as const
/** After an interruption, no step waits longer than this. */
const HURRIED_MS = 10_000

/** The caller's side of a run. */
export interface Operator {
  readonly interruption: { readonly wasAsked: boolean; readonly asked: Promise<void> }
  readonly showProgress: (line: string) => void
  readonly warn: (message: string) => void
}

type Run = Omit<VerifyRun, 'command' | 'samsaVersion'>

interface Context extends Operator, TopicContext {
  readonly name: string
  readonly cluster: FoundCluster
  readonly world: World
}

/** @throws {VerifyError} if the topic cannot be created. */
export async function verifyCluster(cluster: FoundCluster, options: VerifyOptions, operator: Operator): Promise<Run> {
  const { requestTimeoutMs } = options
  const { interruption, warn } = operator
  for (const id of options.allowRemoval ?? []) {
    if (!cluster.brokers.some(({ nodeId }) => nodeId === id))
      warn(`warning: --allow-removal names broker ${id}, which the cluster does not list`)
  }
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, {
    ...PROMPT_RETRIES,
    // The given address may be that of the broker that is restarted.
    bootstrap: [...options.bootstrap, ...cluster.brokers.map(({ host, port }) => ({ host, port }))],
    security: options.security ?? {},
    clientId: options.clientId ?? 'samsa-verify',
    requestTimeoutMs,
    socketConnectionSetupTimeoutMs: requestTimeoutMs,
    defaultApiTimeoutMs: 2 * requestTimeoutMs,
  })
  const patienceMs = () => Math.min(options.timeout * 1000, interruption.wasAsked ? HURRIED_MS : Infinity)
  const own = new OwnResources(client)
  const remove = async () =>
    (await own.remove(patienceMs)).map(({ kind, name, message }) => ({
      kind,
      name,
      reason: message,
      command: removalCommand(options, { kind, name }),
    }))
  const nameLeftovers = () => {
    for (const each of own.existing)
      warn(`this may be left in the cluster; to remove it: ${removalCommand(options, each)}`)
  }
  process.once('exit', nameLeftovers)
  try {
    const name = newRunName(options.prefix)
    const run = await observe({ ...operator, name, options, cluster, world, client, own, patienceMs })
    return { ...run, leftovers: await remove() }
  } finally {
    for (const { kind, reason, command } of await remove()) {
      warn(`its ${kind} could not be removed: ${printable(reason)}; to remove it: ${command}`)
    }
    process.off('exit', nameLeftovers)
    client.close()
    world.close()
  }
}

async function observe(context: Context): Promise<Omit<Run, 'leftovers'>> {
  const { name, options, cluster, world, client, own, interruption, patienceMs } = context
  const { partitions, ...topic } = await createTopic(context, name, cluster.brokers.length)
  const transactionTopic = `${name}-transactions`
  if (options.transactions === true) await createTopic(context, transactionTopic, cluster.brokers.length)
  const settings = {
    topic: name,
    group: options.group ? own.claim('group', name) : null,
    memberGroups: (options.group ? PROTOCOLS : []).map((protocol) => ({
      protocol,
      name: own.claim('group', `${name}-${protocol}`),
    })),
    ...(options.transactions === true ? { transactionTopic } : {}),
    partitions: partitions.length,
    ...topic,
    removableBrokers: options.allowRemoval ?? [],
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
  const progress = new Progress(verification, startedAt, context.showProgress)
  try {
    const shape = `${counted(partitions.length, 'partition')} with ${counted(topic.replicationFactor, 'replica')}`
    progress.say(`created the topic ${name}: ${shape} (times are UTC)`)
    const wasEstablished = await verification.establish((sinceMs) => interruption.wasAsked || isOverdue(sinceMs))
    const script = wasEstablished ? await keepLoaded(context, verification, progress) : null
    if (wasEstablished) {
      progress.say(
        `waiting up to ${duration(patienceMs())} until the brokers are up and their replicas in sync, then as long until the load works`,
      )
      await verification.awaitRecovery(isOverdue)
    }
    progress.say('ending the load, and reading every record again')
    const result = await verification.finish(isOverdue)
    if (result.commits === null) own.forgetGroup(name)
    for (const planned of settings.memberGroups) {
      const group = result.groups?.find((each) => each.name === planned.name)
      if (group === undefined || (group.acknowledged === 0 && group.error === 'GROUP_AUTHORIZATION_FAILED'))
        own.forgetGroup(planned.name)
    }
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
  verification: Verification,
  progress: Progress,
): Promise<ScriptResult | null> {
  const { name, options, interruption } = context
  const { session } = verification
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
  const place = { bootstrap: options.bootstrap, topic: name, leader: verification.leaderOf(0) }
  const handling = { input: 'inherit', stopped: interruption.asked, onStop: 'terminate' } as const
  const failure = (await runDuringCommand(command, place, handling)) ?? null
  const toMs = session.nowMs()
  progress.say(`the script ${failure ?? 'ended'}`)
  await wait(options.coolDown)
  return { command, fromMs, toMs, failure }
}
