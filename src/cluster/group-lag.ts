/** Finds the records of a topic that a consumer group has not committed yet. */

import type { Client } from '../client/client.ts'
import { readTopic } from './read-topic.ts'

/**
 * Describes the lag. Returns undefined if the group has committed every record that is in the topic now. @throws
 * {ClusterError} if the topic cannot be read
 */
export async function groupLag(client: Client, group: string, topic: string): Promise<string | undefined> {
  const lastOffsets = new Map<number, number>()
  for (const { partition, offset } of await readTopic(client, topic)) lastOffsets.set(partition, offset)
  const committed = await client.committedOffsets(group)
  // The broker that coordinates the group may be down for a while.
  if (committed.kind === 'failed') return committed.message
  const behind = [...lastOffsets].flatMap(([partition, last]) => {
    const at = committed.value.find((one) => one.topic === topic && one.partition === partition)?.offset
    if (at !== undefined && at > last) return []
    return `partition ${partition} ends at ${last + 1}, and ${at === undefined ? 'nothing' : at} is committed`
  })
  return behind.length === 0 ? undefined : behind.join('; ')
}
