/** A compacted topic of one partition in which a mirror writes about its work. */

import type { Client } from '../client/client.ts'
import type { Producer } from '../client/producer.ts'
import { allSucceed, MirrorError } from './mirror-error.ts'
import { rangeOf, readRange } from './read-range.ts'
import type { RecordContent } from './records.ts'

/** The cleaner leaves the active segment alone, and every start reads it. */
const configs = { 'cleanup.policy': 'compact', 'segment.bytes': '16777216' }
/** Fewer than fill the producer's buffer. */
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

  /** Creates it where it is missing. @throws {MirrorError} */
  async create(replicationFactor: number): Promise<void> {
    if (this.#isCreated) return
    const [made] = await this.#client.createTopics([{ name: this.#name, numPartitions: 1, replicationFactor, configs }])
    if (made?.kind === 'failed' && made.error !== 'TOPIC_ALREADY_EXISTS') throw new MirrorError(made)
    this.#isCreated = true
  }

  /** Hands over the records that came since the last call; none where there is no such topic. @throws {MirrorError} */
  async readNew(take: (record: RecordContent) => void): Promise<void> {
    if (!this.#isCreated) {
      const found = await this.#client.describeTopics([this.#name])
      if (found.kind === 'failed' && found.error === 'UNKNOWN_TOPIC_OR_PARTITION') return
    }
    const range = await rangeOf(this.#client, { topic: this.#name, partition: 0 })
    for await (const record of readRange(this.#client, { ...range, start: Math.max(range.start, this.#position) })) {
      // Another call may be under way, and ahead.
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
