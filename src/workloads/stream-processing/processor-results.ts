/** Waits for processors and reads their topics. Both functions throw a `ProcessorError` if a call fails or the client is closed. */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { succeeded } from '../../services/streams/processor-error.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { positionsBehind } from '../actor/group-worker.ts'

const POLL_MS = 200

/**
 * Waits until the group has committed all current records of one topic's partitions. Returns those that have any. If the topic
 * `mayShrink`, records that are removed in the meantime no longer count.
 */
export async function awaitGroup(
  world: World,
  client: Client,
  group: string,
  inputs: readonly TopicPartition[],
  mayShrink = false,
): Promise<readonly TopicPartition[]> {
  // A log may end with aborted records and markers, for which a processor commits no offset.
  const readEnds = async () => positionsBehind(await readToEnd(client, inputs, mayShrink))
  let ends = await readEnds()
  for (;;) {
    const { value } = succeeded(await client.committedOffsets(group))
    const committed = new Map(value.map(({ partition, offset }) => [partition, offset]))
    if (ends.every(({ partition, offset }) => (committed.get(partition) ?? 0) >= offset)) return ends
    await sleep(world, POLL_MS)
    if (mayShrink) ends = await readEnds()
  }
}

/** Reads the committed records from offset 0, or from the log start if the topic `mayShrink`, to at least the current ends. */
export async function readToEnd(
  client: Client,
  partitions: readonly TopicPartition[],
  mayShrink = false,
): Promise<ConsumedRecord[]> {
  const ends = succeeded(await client.offsets(partitions, 'latest')).value
  const consumer = client.consumer({
    isolationLevel: 'read_committed',
    autoOffsetReset: mayShrink ? 'earliest' : 'error',
  })
  consumer.assign(partitions.map((partition) => ({ ...partition, from: 0 })))
  const records: ConsumedRecord[] = []
  while (ends.some(({ topic, partition, offset }) => (consumer.position(topic, partition) ?? 0) < offset)) {
    records.push(...succeeded(await consumer.poll(POLL_MS)).records)
  }
  consumer.close()
  return records
}
