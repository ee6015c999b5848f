/** The contents of the mirror's topics in one cluster, as a client reads them. */

import type { Client } from '../../../client/client.ts'
import { partitionName } from '../../../client/topic-partition.ts'
import { resultOf } from '../../../services/mirror/mirror-error.ts'
import { readRange } from '../../../services/mirror/read-range.ts'
import { type Checkpoint, decodeCheckpoint } from '../../../services/mirror/records.ts'
import { getOrInsert } from '../../../world/maps.ts'
import { type Entry, entryOf } from './invariants.ts'
import { GROUP, TOPICS } from './plan.ts'
import { SETTING } from './users.ts'

export class ClusterContent {
  /** How many partitions each topic has. */
  readonly topics = new Map<string, number>()
  /** By topic: the setting that users change. */
  readonly settings = new Map<string, string | null | undefined>()
  /** By partition, as are the group's positions. */
  readonly logs = new Map<string, Entry[]>()
  readonly positions = new Map<string, number>()
  /** Every checkpoint that was written, in order. */
  readonly checkpoints: Checkpoint[] = []
  readonly #client: Client
  readonly #keepsTimestamps: boolean
  readonly #read = new Map<string, number>()

  constructor(client: Client, keepsTimestamps: boolean) {
    this.#keepsTimestamps = keepsTimestamps
    this.#client = client
  }

  /** Reads what is new. @throws {MirrorError} */
  async update(): Promise<void> {
    const client = this.#client
    for (const at of await resultOf(client.committedOffsets(GROUP))) this.positions.set(partitionName(at), at.offset)
    for (const { name, partitions } of await resultOf(client.describeTopics())) this.topics.set(name, partitions.length)
    const names = [...this.topics.keys()].filter(
      (name) => isCheckpoints(name) || TOPICS.some((own) => name.endsWith(own)),
    )
    if (names.length === 0) return
    for (const { name, own, configs } of await resultOf(client.describeTopicConfigs(names))) {
      // A default comes from the brokers, and may differ between the clusters.
      this.settings.set(name, own.includes(SETTING) ? configs.get(SETTING) : undefined)
    }
    const partitions = names.flatMap((topic) =>
      Array.from({ length: this.topics.get(topic)! }, (_, partition) => ({ topic, partition })),
    )
    for (const { topic, partition, offset: end } of await resultOf(client.offsets(partitions, 'latest'))) {
      const name = partitionName({ topic, partition })
      const log = getOrInsert(this.logs, name, () => [])
      for await (const record of readRange(client, { topic, partition, start: this.#read.get(name) ?? 0, end })) {
        this.#read.set(name, record.offset + 1)
        if (isCheckpoints(topic)) this.checkpoints.push(decodeCheckpoint(record)!)
        else log.push(entryOf(this.#keepsTimestamps ? record : { ...record, timestampMs: 0 }))
      }
    }
  }
}

/** Whether this names a checkpoint topic or one of its partitions. */
export function isCheckpoints(name: string): boolean {
  return name.includes('.checkpoints.internal')
}
