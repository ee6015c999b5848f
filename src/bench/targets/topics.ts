/**
 * Creates a topic before each measurement and deletes it afterwards, so that no measurement sees the data of another. It
 * reports what it could not delete, because the records of these topics never expire.
 */

import { Client } from '../../client/client.ts'
import { isForbidden, OwnResources } from '../../cluster/topics/own-resources.ts'
import type { World } from '../../world/world.ts'
import type { Target } from './target.ts'
import { BENCH_CLIENT_ID } from './target.ts'

/** Deleted topics must leave the disk quickly, because a benchmark writes more than most disks hold. */
const CONFIGS = { 'file.delete.delay.ms': '0', 'retention.ms': '-1' }
/** Less than a call's timeout, so that a dead broker costs only one call. */
const RETRIES_MS_MAX = 5_000

interface TopicShape {
  readonly partitions: number
  /** With three or more, at least two replicas must be in sync. */
  readonly replicas: number
}

/** Creates and deletes topics on a broker. */
export class BenchTopics {
  /** The topics and groups that were left behind, and the reason why the broker was given up. */
  readonly failures: string[] = []
  /** Claim here what another client of the benchmark creates. */
  readonly own: OwnResources
  readonly client: Client
  readonly #target: string
  #isForbidden = false

  /** With the addresses of `others`, it can still clean up after the target's first broker has died. */
  constructor(
    world: World,
    {
      name,
      address,
      security = {},
      clientId = BENCH_CLIENT_ID,
    }: Pick<Target, 'name' | 'address' | 'security' | 'clientId'>,
    others: readonly Target['address'][] = [],
  ) {
    this.#target = name
    const times = { defaultApiTimeoutMs: 10_000, retryBackoffMs: 5 }
    this.client = new Client(world, { bootstrap: [address, ...others], security, clientId, ...times })
    this.own = new OwnResources(this.client)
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
    const failure = await this.own.createTopic(topic)
    if (failure !== undefined) {
      if (failure.error !== 'TOPIC_AUTHORIZATION_FAILED')
        throw new Error(`the topic could not be created: ${failure.message}`)
      this.#isForbidden = true
      this.failures.push(
        `${this.#target}, all further runs: ${failure.message}; choose a --prefix that your ACLs allow`,
      )
      return false
    }
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
    const ends = await this.client.offsets(all, 'latest')
    if (ends.kind === 'failed') throw new Error(`the topic has no leaders: ${ends.message}`)
    return true
  }

  /** Removes the topics and groups, and adds what is left to `failures`. */
  async remove(): Promise<void> {
    for (const { kind, name, error, message } of await this.own.remove(() => RETRIES_MS_MAX)) {
      this.#isForbidden ||= kind === 'topic' && isForbidden(error)
      const step = this.#isForbidden ? 'all further runs' : 'cleanup'
      this.failures.push(
        `${this.#target}, ${step}: the ${kind} ${name} could not be deleted: ${message}; if it exists, an administrator can remove it with "samsa ${kind}s delete"`,
      )
    }
  }

  close(): void {
    this.client.close()
  }
}
