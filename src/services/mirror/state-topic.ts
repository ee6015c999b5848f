/** A compacted topic with one partition, in which a mirror stores offset syncs, checkpoints or heartbeats. */

import type { Client } from '../../client/client.ts'
import type { Producer } from '../../client/producer.ts'
import { allSucceed, MirrorError } from './mirror-error.ts'
import { rangeOf, readRange } from './read-range.ts'
import type { RecordContent } from './records.ts'

/** Segments are small because the cleaner skips the active one, and every start reads it. */
const configs = { 'cleanup.policy': 'compact', 'segment.bytes': '16777216' }
/** Few enough to fit into the producer's buffer. */
const RECORDS_AT_ONCE = 1000

export class StateTopic {
  readonly #client: Client
  readonly #name: string
  #producer: Producer | undefined
  #position = 0
  #isCreated = false

  constructor(client: Client, name: string) {
    this.#client = client
    this.#name = name
  }

  /** Creates the topic if it is missing. @throws {MirrorError} */
  async create(replicationFactor: number): Promise<void> {
    if (this.#isCreated) return
    const [made] = await this.#client.createTopics([{ name: this.#name, numPartitions: 1, replicationFactor, configs }])
    if (made?.kind === 'failed' && made.error !== 'TOPIC_ALREADY_EXISTS') throw new MirrorError(made)
    this.#isCreated = true
  }

  /**
   * Passes on the records that were written since the last call. Does nothing if the topic does not exist. @throws
   * {MirrorError}
   */
  async readNew(take: (record: RecordContent) => void): Promise<void> {
    if (!this.#isCreated) {
      const found = await this.#client.describeTopics([this.#name])
      if (found.kind === 'failed' && found.error === 'UNKNOWN_TOPIC_OR_PARTITION') return
    }
    const range = await rangeOf(this.#client, { topic: this.#name, partition: 0 })
    for await (const record of readRange(this.#client, { ...range, start: Math.max(range.start, this.#position) })) {
      // A concurrent call may have read further.
      if (record.offset < this.#position) continue
      this.#position = record.offset + 1
      take(record)
    }
  }

  /** Resolves when all are acknowledged. @throws {MirrorError} */
  async write(records: readonly RecordContent[]): Promise<void> {
    for (let from = 0; from < records.length; from += RECORDS_AT_ONCE) {
      this.#producer ??= this.#client.producer({ lingerMs: 0, deliveryTimeoutMs: 30_000, failsInOrder: true })
      const some = records.slice(from, from + RECORDS_AT_ONCE)
      await allSucceed(some.map((record) => this.#producer!.send({ topic: this.#name, partition: 0, ...record })))
    }
  }
}
