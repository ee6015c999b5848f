/** Names the topics of a run, creates them as its options say, and tells how to remove what it leaves behind. */

import { randomBytes } from 'node:crypto'
import type { Client } from '../client/client.ts'
import type { PartitionMetadata } from '../client/metadata.ts'
import { endpointOf } from '../cluster/endpoint.ts'
import { pause } from '../cluster/polling.ts'
import type { OwnResources, Resource } from '../cluster/topics/own-resources.ts'
import { samsaCommand } from '../real/samsa-command.ts'
import { asTyped } from '../real/shell.ts'
import { counted } from '../render/figures.ts'
import { printable } from '../render/printable.ts'
import { PARTITIONS_MAX, type VerifyOptions } from './options.ts'
import type { VerifySettings } from './report/report.ts'
import { VerifyError } from './verify-error.ts'

/** The topic as the cluster describes it. */
interface CreatedTopic
  extends Pick<VerifySettings, 'replicationFactor' | 'minInsyncReplicas' | 'uncleanLeaderElection'> {
  readonly partitions: readonly PartitionMetadata[]
}

export interface TopicContext {
  readonly options: VerifyOptions
  readonly client: Client
  readonly own: OwnResources
  /** How long a step may wait for the cluster. */
  readonly patienceMs: () => number
}

const RETRY_MS = 100
/** The records must outlast the run, but not forever if the topic is left behind. */
const RETENTION = { 'retention.ms': String(7 * 86_400_000), 'retention.bytes': '-1' }
const MIN_ISR = 'min.insync.replicas'

const DOCTOR = '"samsa doctor" checks the cluster'
const ADVICE: Readonly<Record<string, string>> = {
  TOPIC_AUTHORIZATION_FAILED: 'allow this client to create, write, read and delete topics, or choose another --prefix',
  POLICY_VIOLATION: "meet the cluster's policy with --prefix, --partitions, --replicas or --set",
  INVALID_REPLICATION_FACTOR: 'start the missing brokers, or lower --replicas',
  INVALID_CONFIG: 'check the settings given with --set',
}

/** The name of the first topic and group, and the start of the other names. */
export function newRunName(prefix: string): string {
  const time = new Date().toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-')
  return `${prefix}-${time}-${randomBytes(4).toString('hex')}`
}

/** Creates the topic and waits until a broker describes it. @throws {VerifyError} */
export async function createTopic(context: TopicContext, name: string, brokerCount: number): Promise<CreatedTopic> {
  const { options, own } = context
  const { minInsyncReplicas, set } = options
  const { partitions = Math.min(2 * brokerCount, PARTITIONS_MAX), replicas = Math.min(3, brokerCount) } = options
  if (minInsyncReplicas !== undefined && minInsyncReplicas > replicas) {
    throw new VerifyError(
      'INVALID_OPTIONS',
      `--min-insync-replicas ${minInsyncReplicas} is more than the topic's ${counted(replicas, 'replica')}`,
    )
  }
  const minIsr = minInsyncReplicas === undefined ? {} : { [MIN_ISR]: `${minInsyncReplicas}` }
  const configs = { ...RETENTION, ...set, ...minIsr }
  const failure = await own.createTopic({ name, numPartitions: partitions, replicationFactor: replicas, configs })
  if (failure !== undefined) {
    const advice = ADVICE[failure.error] ?? DOCTOR
    throw new VerifyError('UNUSABLE_CLUSTER', `cannot create its topic: ${printable(failure.message)}; ${advice}`)
  }
  const described = await describe(context, name, partitions)
  return { replicationFactor: replicas, partitions: described, ...(await settingsOf(context, name)) }
}

export function removalCommand({ bootstrap, commandConfig }: VerifyOptions, { kind, name }: Resource): string {
  const config = commandConfig === undefined ? '' : ` --command-config ${asTyped(commandConfig)}`
  return `${samsaCommand()} ${kind}s delete ${name} --bootstrap ${asTyped(bootstrap.map(endpointOf).join())}${config}`
}

async function describe({ client, patienceMs }: TopicContext, name: string, count: number) {
  for (const sinceMs = performance.now(); ; await pause(RETRY_MS)) {
    const outcome = await client.describeTopics([name])
    const partitions = outcome.kind === 'ok' ? (outcome.value[0]?.partitions ?? []) : []
    if (partitions.length === count && partitions.every(({ leader }) => leader >= 0)) return partitions
    if (performance.now() - sinceMs <= patienceMs()) continue
    const reason = outcome.kind === 'ok' ? 'not every partition has a leader' : printable(outcome.message)
    throw new VerifyError('UNUSABLE_CLUSTER', `the new topic did not become ready: ${reason}; ${DOCTOR}`)
  }
}

/** The run does not depend on these, and the client may lack the permission to read them. */
async function settingsOf({ client, patienceMs }: TopicContext, name: string) {
  for (const sinceMs = performance.now(); ; await pause(RETRY_MS)) {
    const outcome = await client.describeTopicConfigs([name])
    const isUnknown = outcome.kind === 'failed' && outcome.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (isUnknown && performance.now() - sinceMs <= patienceMs()) continue
    const configs = outcome.kind === 'ok' ? outcome.value[0]?.configs : undefined
    const minIsr = configs?.get(MIN_ISR)
    const unclean = configs?.get('unclean.leader.election.enable')
    return {
      minInsyncReplicas: typeof minIsr === 'string' ? Number(minIsr) : null,
      uncleanLeaderElection: typeof unclean === 'string' ? unclean.toLowerCase() === 'true' : null,
    }
  }
}
