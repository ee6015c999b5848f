/** A compacted topic with one partition, in which a mirror stores offset syncs, checkpoints or heartbeats. */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { Producer } from '../../client/producer.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { MirrorError } from './mirror-error.ts'
import { rangeOf, readRange } from './read-range.ts'
import type { RecordContent } from './records.ts'

/** Segments are small because the cleaner skips the active one, and every start reads it. */
const configs = { 'cleanup.policy': 'compact', 'segment.bytes': '16777216' }
/** Few enough to fit into the producer's buffer. */
const RECORDS_AT_ONCE = 1000

/** Returns an outcome for each record. */
export type Write = (place: TopicPartition, records: readonly RecordContent[]) => Promise<readonly SendOutcome[]>

export class StateTopic {
  readonly #client: Client
  readonly #name: string
  readonly #write: Write
  #producer: Producer | undefined
  #position = 0
  #isCreated = false

  /** By default it writes with a producer of its own. */
  constructor(client: Client, name: string, write?: Write) {
    this.#write = write ?? ((place, records) => this.#send(place, records))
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
   * Passes on the records that were written since the last call. Does nothing if the topic does not exist. A deposed leader may
   * report an earlier end, so a caller gives the `endOffset` that it knows of. @throws {MirrorError}
   */
  async readNew(take: (record: ConsumedRecord) => void, endOffset = 0): Promise<void> {
    if (!this.#isCreated && endOffset === 0) {
      const found = await this.#client.describeTopics([this.#name])
      if (found.kind === 'failed' && found.error === 'UNKNOWN_TOPIC_OR_PARTITION') return
    }
    const range = await rangeOf(this.#client, { topic: this.#name, partition: 0 })
    const unread = { ...range, start: Math.max(range.start, this.#position), end: Math.max(range.end, endOffset) }
    for await (const record of readRange(this.#client, unread)) {
      // A concurrent call may have read further.
      if (record.offset < this.#position) continue
      this.#position = record.offset + 1
      take(record)
    }
  }

  /** Resolves when all are acknowledged, with the offset after the last one. @throws {MirrorError} */
  async write(records: readonly RecordContent[]): Promise<number> {
    let endOffset = 0
    for (let from = 0; from < records.length; from += RECORDS_AT_ONCE) {
      const some = records.slice(from, from + RECORDS_AT_ONCE)
      endOffset = endOffsetOf(await this.#write({ topic: this.#name, partition: 0 }, some))
    }
    return endOffset
  }

  #send(place: TopicPartition, records: readonly RecordContent[]): Promise<readonly SendOutcome[]> {
    this.#producer ??= this.#client.producer({ lingerMs: 0, deliveryTimeoutMs: 30_000, failsInOrder: true })
    return Promise.all(records.map((record) => this.#producer!.send({ ...place, ...record })))
  }
}

/** The offset after the last record, or 0 if the broker did not return it. @throws {MirrorError} with the first failure */
export function endOffsetOf(outcomes: readonly SendOutcome[]): number {
  let endOffset = 0
  for (const outcome of outcomes) {
    if (outcome.kind === 'failed') throw new MirrorError(outcome)
    endOffset = (outcome.offset ?? -1) + 1
  }
  return endOffset
}
