/**
 * Creates a topic before each measurement and deletes it afterwards, so that no measurement sees the data of another. It
 * reports what it could not delete, because the records of these topics never expire.
 */

import { Client } from '../../client/client.ts'
import type { Consumer } from '../../client/consumer.ts'
import type { Failure } from '../../client/outcomes.ts'
import type { World } from '../../world/world.ts'
import type { Target } from './target.ts'

/** Deleted topics must leave the disk quickly, because a benchmark writes more than most disks hold. */
const CONFIGS = { 'file.delete.delay.ms': '0', 'retention.ms': '-1' }
const ABSENT: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND'])
const FORBIDDEN: ReadonlySet<string> = new Set(['TOPIC_AUTHORIZATION_FAILED', 'TOPIC_DELETION_DISABLED'])

interface TopicShape {
  readonly partitions: number
  /** With three or more, at least two replicas must be in sync. */
  readonly replicas: number
}

/** Creates and deletes topics on a broker. */
export class BenchTopics {
  /** The topics and groups that were left behind, and the reason why the broker was given up. */
  readonly failures: string[] = []
  readonly #target: string
  readonly #client: Client
  readonly #consumer: Consumer
  /** The topics of this benchmark that may exist. No others are deleted. */
  readonly #own = new Set<string>()
  #isForbidden = false

  /** With the addresses of `others`, it can still clean up after the target's first broker has died. */
  constructor(
    world: World,
    { name, address, security = {} }: Pick<Target, 'name' | 'address' | 'security'>,
    others: readonly Target['address'][] = [],
  ) {
    this.#target = name
    const times = { defaultApiTimeoutMs: 10_000, retryBackoffMs: 5 }
    this.#client = new Client(world, { bootstrap: [address, ...others], security, clientId: 'samsa-bench', ...times })
    this.#consumer = this.#client.consumer()
  }

  /**
   * Creates a topic, and waits until every leader serves its partition. The metadata may name a leader before that
   * broker knows the partition. Rejects if this fails.
   *
   * Returns false once the broker has forbidden creating or deleting a topic. Further runs would fail too, or fill its disk.
   */
  async create(
    name: string,
    { partitions, replicas }: TopicShape,
    more: Readonly<Record<string, string>> = {},
  ): Promise<boolean> {
    if (this.#isForbidden) return false
    const configs = replicas < 3 ? CONFIGS : { ...CONFIGS, 'min.insync.replicas': '2' }
    const topic = { name, numPartitions: partitions, replicationFactor: replicas, configs: { ...configs, ...more } }
    const outcome = (await this.#client.createTopics([topic]))[0]!
    if (outcome.kind !== 'failed' || outcome.certainty !== 'definite') this.claim(name)
    if (outcome.kind === 'failed') {
      if (!FORBIDDEN.has(outcome.error)) throw new Error(`the topic could not be created: ${outcome.message}`)
      this.#isForbidden = true
      this.failures.push(
        `${this.#target}, all further runs: ${outcome.message}; choose a --prefix that your ACLs allow`,
      )
      return false
    }
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
    const ends = await this.#consumer.endOffsets(all)
    if (ends.kind === 'failed') throw new Error(`the topic has no leaders: ${ends.message}`)
    return true
  }

  /** Takes responsibility for a topic that another client of the benchmark creates. */
  claim(name: string): void {
    this.#own.add(name)
  }

  async deleteTopics(): Promise<void> {
    for (const name of this.#own) {
      const outcome = (await this.#client.deleteTopics([name]))[0]!
      if (outcome.kind === 'failed') this.#reportLeftover('topic', name, outcome)
    }
    this.#own.clear()
  }

  async deleteGroup(groupId: string): Promise<void> {
    const outcome = await this.#client.deleteGroup(groupId)
    if (outcome.kind === 'failed') this.#reportLeftover('group', groupId, outcome)
  }

  close(): void {
    this.#client.close()
  }

  #reportLeftover(kind: 'topic' | 'group', name: string, { error, message }: Failure): void {
    if (ABSENT.has(error)) return
    this.#isForbidden ||= FORBIDDEN.has(error)
    const step = this.#isForbidden ? 'all further runs' : 'cleanup'
    this.failures.push(
      `${this.#target}, ${step}: the ${kind} ${name} could not be deleted: ${message}; if it exists, an administrator can remove it with "samsa ${kind}s delete"`,
    )
  }
}
