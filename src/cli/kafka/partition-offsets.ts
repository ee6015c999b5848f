/** The start or end offsets of those partitions that have a leader. A partition without one must not hide the others. */

import type { TopicDescription } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { offsetsAt, partitionKey } from './places.ts'

/** Returns the offsets by `partitionKey`. Partitions that are not in `topics`, or have no leader, are omitted. */
export async function knownOffsets(
  client: Client,
  topics: readonly TopicDescription[],
  partitions: readonly TopicPartition[],
  place: 'beginning' | 'end',
): Promise<ReadonlyMap<string, number>> {
  const wanted = new Set(partitions.map(partitionKey))
  const led = topics
    .flatMap(({ name, partitions }) => partitions.map(({ partition, leader }) => ({ topic: name, partition, leader })))
    .filter((each) => each.leader >= 0 && wanted.has(partitionKey(each)))
  return new Map((await offsetsAt(client, led, place)).map((each) => [partitionKey(each), each.offset]))
}
