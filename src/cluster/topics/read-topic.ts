/** Reads a whole topic, from the log start offset to the last record that can be read now. */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { IsolationLevel } from '../../client/options.ts'
import type { Failure, Outcome } from '../../client/outcomes.ts'
import { readRanges } from '../../client/read-ranges.ts'
import type { EndOffset } from '../../client/topic-partition.ts'
import { ClusterError } from '../cluster-error.ts'

/** A poll can be short, because the end of the log is recognized by its offset. */
const PATIENCE = { pollMs: 20, idleMsMax: 60_000 }

/** Returns the records ordered by partition and offset. @throws {ClusterError} if the topic cannot be read */
export async function readTopic(
  client: Client,
  topic: string,
  isolationLevel: IsolationLevel = 'read_uncommitted',
): Promise<ConsumedRecord[]> {
  const doing = `the topic ${topic} could not be read`
  const [described] = succeeded(await client.describeTopics([topic]), doing)
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }))
  const consumer = client.consumer({ fetchMaxWaitMs: PATIENCE.pollMs, isolationLevel })
  try {
    const ends = succeeded(await consumer.endOffsets(partitions), doing)
    const errorOf = ({ message }: Failure) => new ClusterError(`${doing}: ${message}`)
    const records: ConsumedRecord[] = []
    for await (const polled of readRanges(consumer, ends, PATIENCE, errorOf)) records.push(...polled)
    return records.sort((a, b) => a.partition - b.partition || a.offset - b.offset)
  } finally {
    consumer.close()
  }
}

/** The first offset of the oldest open transaction, for each partition that has one. @throws {ClusterError} */
export async function openTransactionsIn(client: Client, topic: string): Promise<readonly EndOffset[]> {
  const doing = `the topic ${topic} could not be read`
  const [described] = succeeded(await client.describeTopics([topic]), doing)
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }))
  const ends = succeeded(await client.offsets(partitions, 'latest'), doing)
  const stable = succeeded(await client.offsets(partitions, 'latest', { isolationLevel: 'read_committed' }), doing)
  return stable.filter(({ offset }, index) => offset < ends[index]!.offset)
}

/** Returns the value of a successful call. @throws {ClusterError} with the call's message if it failed */
function succeeded<T>(outcome: Outcome<T>, doing: string): T {
  if (outcome.kind === 'ok') return outcome.value
  throw new ClusterError(`${doing}: ${outcome.message}`)
}
