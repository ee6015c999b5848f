/** The records that a cluster has committed, read from the simulator's model of it. */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import { batchTimestampType, isControlBatch } from '../../protocol/record-batch.ts'
import { plainRecords } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { simCodecs } from '../../sim/devices/sim-codecs.ts'
import type { Batch } from '../../sim/facts/batch.ts'
import type { ObservedModel } from '../../sim/programs/program.ts'

export class CommittedRecords {
  readonly #model: ObservedModel
  readonly #decoded = new WeakMap<Batch, readonly ConsumedRecord[]>()
  readonly #requested = new Set<string>()

  constructor(model: ObservedModel) {
    this.#model = model
  }

  /** The topics that were asked for but have never existed. */
  get unknownTopics(): readonly string[] {
    const known = new Set(this.#model.topicNames.values())
    return [...this.#requested].filter((topic) => !known.has(topic))
  }

  /** Ordered by partition and offset. Records that retention or compaction has removed since are included. */
  of(topic: string): ConsumedRecord[] {
    this.#requested.add(topic)
    const { logs, metadata } = this.#model
    return [...logs.values()]
      .filter(({ topicId }) => metadata.topics.get(topicId) === topic)
      .sort((a, b) => a.index - b.index)
      .flatMap((log) => log.batchesFrom(0).flatMap((batch) => this.#recordsIn(batch, topic, log.index)))
  }

  #recordsIn(batch: Batch, topic: string, partition: number): readonly ConsumedRecord[] {
    const records = this.#decoded.get(batch) ?? decodeRecords(batch, topic, partition)
    this.#decoded.set(batch, records)
    return records
  }
}

/** The records are views of a copy, so that a user's code cannot change the model's bytes. */
export function decodeRecords(batch: Batch, topic: string, partition: number): readonly ConsumedRecord[] {
  const bytes = batch.bytes.slice()
  const timestampType = batchTimestampType(bytes, 0)
  const records: ConsumedRecord[] = []
  const cursor = new RecordCursor(bytes, 0, plainRecords(bytes, 0, simCodecs))
  while (!isControlBatch(bytes, 0) && cursor.next()) {
    const { offset, timestamp: timestampMs, key, value, headers } = cursor.record()
    records.push({ topic, partition, offset, timestampMs, timestampType, key, value, headers })
  }
  return records
}
