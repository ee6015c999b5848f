/**
 * Creates the topics of a run, and removes them and its groups afterwards. All have a new name with a random part, and
 * nothing else in the cluster is ever changed.
 */

import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from '../client/client.ts'
import type { PartitionMetadata } from '../client/metadata.ts'
import type { Failure } from '../client/outcomes.ts'
import { endpointOf } from '../cluster/endpoint.ts'
import { samsaCommand } from '../real/samsa-command.ts'
import { asTyped } from '../real/shell.ts'
import { counted } from '../render/figures.ts'
import { printable } from '../render/printable.ts'
import { PARTITIONS_MAX, type VerifyOptions } from './options.ts'
import type { Leftover, VerifySettings } from './report/report.ts'
import { VerifyError } from './verify-error.ts'

/** The topic as the cluster describes it. */
export interface CreatedTopic
  extends Pick<VerifySettings, 'replicationFactor' | 'minInsyncReplicas' | 'uncleanLeaderElection'> {
  readonly partitions: readonly PartitionMetadata[]
}

/** Returns a function that says whether a wait that starts now has lasted too long. */
export type StartWait = () => () => boolean

const RETRY_MS = 100
/** The records must outlast the run, but not forever if the topic is left behind. */
const RETENTION = { 'retention.ms': String(7 * 86_400_000), 'retention.bytes': '-1' }
const MIN_ISR = 'min.insync.replicas'

const ADVICE: Readonly<Record<string, string>> = {
  TOPIC_AUTHORIZATION_FAILED: 'allow this client to create, write, read and delete topics, or choose another --prefix',
  POLICY_VIOLATION: "meet the cluster's policy with --prefix, --partitions, --replicas or --set",
  INVALID_REPLICATION_FACTOR: 'start the missing brokers, or lower --replicas',
  INVALID_CONFIG: 'check the settings given with --set',
}
const ABSENT: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND'])
const FORBIDDEN: ReadonlySet<string> = new Set([
  'TOPIC_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
  'TOPIC_DELETION_DISABLED',
  'UNSUPPORTED_VERSION',
])

type Resource = Pick<Leftover, 'kind' | 'name'>

export class OwnResources {
  /** The name of the first topic and group, and the start of the other names. */
  readonly name: string
  readonly #client: Client
  readonly #options: VerifyOptions
  readonly #startWait: StartWait
  /** What may exist in the cluster. */
  readonly #existing = new Set<Resource>()

  constructor(client: Client, options: VerifyOptions, startWait: StartWait) {
    this.#client = client
    this.#options = options
    this.#startWait = startWait
    const time = new Date().toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-')
    this.name = `${options.prefix}-${time}-${randomBytes(4).toString('hex')}`
  }

  /** The commands that remove what may still exist. */
  get removalCommands(): readonly string[] {
    return [...this.#existing].map((each) => this.#removalCommand(each))
  }

  /** Creates the topic and waits until a broker describes it. @throws {VerifyError} */
  async createTopic(brokerCount: number, name = this.name): Promise<CreatedTopic> {
    const { minInsyncReplicas, set } = this.#options
    const { partitions = Math.min(2 * brokerCount, PARTITIONS_MAX), replicas = Math.min(3, brokerCount) } =
      this.#options
    if (minInsyncReplicas !== undefined && minInsyncReplicas > replicas) {
      throw new VerifyError(
        'INVALID_OPTIONS',
        `--min-insync-replicas ${minInsyncReplicas} is more than the topic's ${counted(replicas, 'replica')}`,
      )
    }
    const configs = {
      ...RETENTION,
      ...set,
      ...(minInsyncReplicas === undefined ? {} : { [MIN_ISR]: `${minInsyncReplicas}` }),
    }
    const resource = { kind: 'topic', name } as const
    this.#existing.add(resource)
    const topic = { name, numPartitions: partitions, replicationFactor: replicas, configs }
    const outcome = (await this.#client.createTopics([topic]))[0]!
    if (outcome.kind === 'failed') {
      const isDefinite = outcome.certainty === 'definite'
      if (isDefinite) this.#existing.delete(resource)
      // A retry finds the topic that its first attempt has created.
      if (isDefinite || outcome.error !== 'TOPIC_ALREADY_EXISTS') throw notCreated(outcome)
    }
    return {
      replicationFactor: replicas,
      partitions: await this.#describe(name, partitions),
      ...(await this.#settings(name)),
    }
  }

  /** Returns the name of a group, which its first commit or member creates. */
  claimGroup(name = this.name): string {
    this.#existing.add({ kind: 'group', name })
    return name
  }

  /** For a group that was never used, or that this client may not use. */
  forgetGroup(name: string): void {
    for (const each of this.#existing) if (each.kind === 'group' && each.name === name) this.#existing.delete(each)
  }

  /** Returns what it could not remove. */
  async remove(): Promise<readonly Leftover[]> {
    const leftovers = await Promise.all([...this.#existing].map((each) => this.#remove(each)))
    this.#existing.clear()
    return leftovers.flat()
  }

  async #describe(name: string, count: number): Promise<readonly PartitionMetadata[]> {
    for (const isOverdue = this.#startWait(); ; await pause(RETRY_MS)) {
      const outcome = await this.#client.describeTopics([name])
      const partitions = outcome.kind === 'ok' ? (outcome.value[0]?.partitions ?? []) : []
      if (partitions.length === count && partitions.every(({ leader }) => leader >= 0)) return partitions
      if (!isOverdue()) continue
      const reason = outcome.kind === 'ok' ? 'not every partition has a leader' : printable(outcome.message)
      throw new VerifyError(
        'UNUSABLE_CLUSTER',
        `the new topic did not become ready: ${reason}; "samsa doctor" checks the cluster`,
      )
    }
  }

  /** The run does not depend on these, and the client may lack the permission to read them. */
  async #settings(name: string): Promise<Pick<CreatedTopic, 'minInsyncReplicas' | 'uncleanLeaderElection'>> {
    for (const isOverdue = this.#startWait(); ; await pause(RETRY_MS)) {
      const outcome = await this.#client.describeTopicConfigs([name])
      if (outcome.kind === 'failed' && ABSENT.has(outcome.error) && !isOverdue()) continue
      const configs = outcome.kind === 'ok' ? outcome.value[0]?.configs : undefined
      const minIsr = configs?.get(MIN_ISR)
      const unclean = configs?.get('unclean.leader.election.enable')
      return {
        minInsyncReplicas: typeof minIsr === 'string' ? Number(minIsr) : null,
        uncleanLeaderElection: typeof unclean === 'string' ? unclean.toLowerCase() === 'true' : null,
      }
    }
  }

  async #remove({ kind, name }: Resource): Promise<readonly Leftover[]> {
    for (const isOverdue = this.#startWait(); ; await pause(RETRY_MS)) {
      const outcome =
        kind === 'group' ? await this.#client.deleteGroup(name) : (await this.#client.deleteTopics([name]))[0]!
      if (outcome.kind !== 'failed' || ABSENT.has(outcome.error)) return []
      if (FORBIDDEN.has(outcome.error) || isOverdue()) {
        return [{ kind, name, reason: outcome.message, command: this.#removalCommand({ kind, name }) }]
      }
    }
  }

  #removalCommand({ kind, name }: Resource): string {
    const { bootstrap, commandConfig } = this.#options
    const config = commandConfig === undefined ? '' : ` --command-config ${asTyped(commandConfig)}`
    return `${samsaCommand()} ${kind}s delete ${name} --bootstrap ${asTyped(bootstrap.map(endpointOf).join())}${config}`
  }
}

function notCreated({ error, message }: Failure): Error {
  const advice = ADVICE[error] ?? '"samsa doctor" checks the cluster'
  return new VerifyError('UNUSABLE_CLUSTER', `cannot create its topic: ${printable(message)}; ${advice}`)
}
