/** Creates a topic before each measurement and deletes it afterwards, so that no measurement sees the data of another. */

import { Client } from '../../client/client.ts'
import type { Consumer } from '../../client/consumer.ts'
import type { World } from '../../world/world.ts'
import type { TargetAccess } from './target.ts'

/** Deleted topics must leave the disk quickly, because a benchmark writes more than most disks hold. */
const CONFIGS = { 'file.delete.delay.ms': '0', 'retention.ms': '-1' }

/** Creates and deletes topics on a broker. */
export class BenchTopics {
  readonly #client: Client
  readonly #consumer: Consumer
  readonly #replicas: number

  /** `replicas` is the replication factor. With three or more, at least two replicas must be in sync. */
  constructor(world: World, { address, security = {} }: TargetAccess, replicas: number) {
    this.#replicas = replicas
    const times = { defaultApiTimeoutMs: 10_000, retryBackoffMs: 5 }
    this.#client = new Client(world, { bootstrap: [address], security, clientId: 'samsa-bench', ...times })
    this.#consumer = this.#client.consumer()
  }

  /**
   * Creates a topic, and waits until every leader serves its partition. The metadata may name a leader before that
   * broker knows the partition. Rejects if this fails.
   */
  async create(name: string, partitions: number, more: Readonly<Record<string, string>> = {}): Promise<void> {
    const replicationFactor = this.#replicas
    const configs = replicationFactor < 3 ? CONFIGS : { ...CONFIGS, 'min.insync.replicas': '2' }
    const topic = { name, numPartitions: partitions, replicationFactor, configs: { ...configs, ...more } }
    const [outcome] = await this.#client.createTopics([topic])
    if (outcome?.kind !== 'created') throw new Error(`the topic could not be created: ${outcome?.message}`)
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
    const ends = await this.#consumer.endOffsets(all)
    if (ends.kind === 'failed') throw new Error(`the topic has no leaders: ${ends.message}`)
  }

  /** Deletes a topic. A failure is ignored, because it is no reason to stop measuring. */
  async delete(name: string): Promise<void> {
    await this.#client.deleteTopics([name])
  }

  /** Deletes a consumer group, if it can. */
  async deleteGroup(groupId: string): Promise<void> {
    await this.#client.deleteGroup(groupId)
  }

  close(): void {
    this.#client.close()
  }
}
