/**
 * The janitor is an actor that any workload can have. It deletes the first `count` records of a partition (`delete-records`), and
 * applies `settings` to a topic (`alter-topic`).
 */

import type { Client } from '../../client/client.ts'
import { Actor } from '../actor/actor.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'

export const janitorKinds: readonly string[] = ['delete-records', 'alter-topic']

/** A workload that has the operation's kind performs the operation itself. */
export function isForJanitor({ operationKinds }: Workload, { kind }: PlannedOperation): boolean {
  return janitorKinds.includes(kind) && !operationKinds.includes(kind)
}

/** Performs the operations of a janitor in order. */
export async function cleanUp(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const { client } = session
  const actor = new Actor(session)
  for (const operation of operations) {
    const { atMs, kind, topic, settings = {} } = operation
    await actor.until(atMs)
    if (kind === 'alter-topic') await client.setTopicConfigs(topic, settings)
    else await deleteFirstRecords(client, actor, operation)
  }
}

/** The broker refuses the deletion if the partition has fewer than `count` records. */
export async function deleteFirstRecords(
  client: Client,
  actor: Actor,
  { topic, partition, count }: PlannedOperation,
): Promise<void> {
  const earliest = await client.offsets([{ topic, partition }], 'earliest')
  if (earliest.kind === 'ok') await actor.deleteRecords({ topic, partition }, earliest.value[0]!.offset + count)
}
