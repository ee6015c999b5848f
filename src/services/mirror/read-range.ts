/** Reads a known range of offsets from one partition. */

import type { Client } from '../../client/client.ts'
import { Consumer } from '../../client/consumer.ts'
import type { ConsumedRecord, ProducedRecord } from '../../client/fetched-records.ts'
import { readRanges } from '../../client/read-ranges.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { MirrorError, resultOf } from './mirror-error.ts'

const PATIENCE = { pollMs: 500, idleMsMax: 15_000 }
/** Many partitions are read at once after a start. */
const POLL_BYTES_MAX = 1_048_576

/** The offsets `[start, end)` of a partition. */
export interface Range extends TopicPartition {
  readonly start: number
  readonly end: number
}

/** The range from the log start to the high watermark. @throws {MirrorError} */
export async function rangeOf(client: Client, { topic, partition }: TopicPartition): Promise<Range> {
  const [start] = await resultOf(client.offsets([{ topic, partition }], 'earliest'))
  const [end] = await resultOf(client.offsets([{ topic, partition }], 'latest'))
  return { topic, partition, start: start!.offset, end: end!.offset }
}

/** The committed records of the range, in order. @throws {MirrorError} */
export async function* readRange(client: Client, range: Range): AsyncGenerator<ProducedRecord, undefined> {
  const { topic, partition, start, end } = range
  if (start >= end) return
  const consumer = client.consumer({ isolationLevel: 'read_committed', maxPollBytes: POLL_BYTES_MAX })
  Consumer.includeProducers(consumer)
  const ranges = [{ topic, partition, from: start, offset: end }]
  try {
    for await (const records of readRanges(consumer, ranges, PATIENCE, (failure) => new MirrorError(failure)))
      yield* records as readonly ProducedRecord[]
  } finally {
    consumer.close()
  }
}

/** Returns undefined if retention or compaction has removed the record. @throws {MirrorError} */
export async function recordAt(client: Client, log: Range, offset: number): Promise<ConsumedRecord | undefined> {
  for await (const record of readRange(client, { ...log, start: Math.max(log.start, offset), end: offset + 1 }))
    return record
  return undefined
}
