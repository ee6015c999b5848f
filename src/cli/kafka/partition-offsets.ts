/** The start or end offsets of those partitions that have a leader. A partition without one must not hide the others. */

import type { TopicDescription } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { keyOf, offsetsAt } from './places.ts'

/** Returns the offsets by `keyOf`. Partitions that are not in `topics`, or have no leader, are omitted. */
export async function knownOffsets(
  client: Client,
  topics: readonly TopicDescription[],
  partitions: readonly TopicPartition[],
  place: 'beginning' | 'end',
): Promise<ReadonlyMap<string, number>> {
  const wanted = new Set(partitions.map(keyOf))
  const led = topics
    .flatMap(({ name, partitions }) => partitions.map(({ partition, leader }) => ({ topic: name, partition, leader })))
    .filter((each) => each.leader >= 0 && wanted.has(keyOf(each)))
  return new Map((await offsetsAt(client, led, place)).map((each) => [keyOf(each), each.offset]))
}
