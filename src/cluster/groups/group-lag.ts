/** Finds the records of a topic that a group has not committed yet. */

import type { Client } from '../../client/client.ts'
import { openTransactionsIn, readTopic } from '../topics/read-topic.ts'
import { groupOffsets } from './group-offsets.ts'

/**
 * Describes the lag. Returns undefined if the group has committed every record that is in the topic now, except for
 * aborted ones, which a `read_committed` consumer never receives. @throws {ClusterError} if the topic cannot be read
 */
export async function groupLag(client: Client, group: string, topic: string): Promise<string | undefined> {
  const [open] = await openTransactionsIn(client, topic)
  if (open !== undefined) return `partition ${open.partition} has an open transaction at offset ${open.offset}`
  const lastOffsets = new Map<number, number>()
  for (const { partition, offset } of await readTopic(client, topic, 'read_committed'))
    lastOffsets.set(partition, offset)
  const described = await client.describeGroup(group)
  const committed = described.kind === 'failed' ? described : await groupOffsets(client, described.value)
  // The broker that coordinates the group may be down for a while.
  if (committed.kind === 'failed') return committed.message
  const behind = [...lastOffsets].flatMap(([partition, last]) => {
    const at = committed.value.find((one) => one.topic === topic && one.partition === partition)?.offset
    if (at !== undefined && at > last) return []
    return `partition ${partition} ends at ${last + 1}, and ${at === undefined ? 'nothing' : at} is committed`
  })
  return behind.length === 0 ? undefined : behind.join('; ')
}
