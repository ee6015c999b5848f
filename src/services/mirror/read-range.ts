/** Reads a known range of offsets from one partition. */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { MirrorError, resultOf } from './mirror-error.ts'
import { partitionName } from './topic-names.ts'

const POLL_MS = 500
/** Many partitions are read at once after a start. */
const POLL_BYTES_MAX = 1_048_576
/** A read fails after this many consecutive polls without progress. */
const IDLE_POLLS_MAX = 30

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
export async function* readRange(client: Client, range: Range): AsyncGenerator<ConsumedRecord, undefined> {
  const { topic, partition, start, end } = range
  if (start >= end) return
  const consumer = client.consumer({ isolationLevel: 'read_committed', maxPollBytes: POLL_BYTES_MAX })
  consumer.assign([{ topic, partition, from: start }])
  try {
    for (let position = start, idlePolls = 0; position < end; ) {
      const polled = await consumer.poll(POLL_MS)
      if (polled.kind === 'failed') throw new MirrorError(polled)
      for (const record of polled.records) if (record.offset < end) yield record
      const reached = consumer.position(topic, partition)!
      idlePolls = reached > position ? 0 : idlePolls + 1
      position = reached
      if (idlePolls === IDLE_POLLS_MAX) {
        const message = `${partitionName(range)} ends at offset ${end}, but no record arrived from offset ${position} on`
        throw new MirrorError({ error: 'API_TIMED_OUT', message })
      }
    }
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
