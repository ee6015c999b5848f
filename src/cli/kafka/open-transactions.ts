/**
 * Finds the open transactions of partitions, and tells which of them are hanging (KIP-664).
 *
 * A coordinator lists a partition from before the first append until the marker is written. So a transaction is hanging if
 * no coordinator lists its partition, and it is open both before and after the coordinators are asked. Its age does not matter.
 */

import type { Client } from '../../client/client.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { resultOf } from './connection.ts'
import { partitionKey } from './places.ts'
import { transactionListing } from './whole-list.ts'

/** A transaction as one partition knows it. */
export interface OpenTransaction extends TopicPartition {
  readonly startOffset: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastTimestampMs: number
  /** The id under which a coordinator manages it. Absent if it is hanging. */
  readonly transactionalId?: string
}

/** How many requests are sent concurrently. */
const REQUESTS_AT_ONCE = 50

/** @throws {CommandError} if a partition or a coordinator is unavailable */
export async function findOpenTransactions(
  client: Client,
  partitions: readonly TopicPartition[],
): Promise<readonly OpenTransaction[]> {
  const before = await openIn(client, partitions)
  if (before.length === 0) return []
  const owners = await ownersOf(client, [...new Set(before.map(({ producerId }) => producerId))])
  const affected = new Set(before.map(partitionKey))
  const wasOpen = new Set(before.map((each) => `${partitionKey(each)}/${each.startOffset}`))
  const after = await openIn(
    client,
    partitions.filter((each) => affected.has(partitionKey(each))),
  )
  return after
    .filter((each) => wasOpen.has(`${partitionKey(each)}/${each.startOffset}`))
    .map((each) => {
      const transactionalId = owners.get(`${partitionKey(each)}/${each.producerId}`)
      return transactionalId === undefined ? each : { ...each, transactionalId }
    })
}

function openIn(client: Client, partitions: readonly TopicPartition[]): Promise<readonly OpenTransaction[]> {
  return gather(partitions, async (partition) =>
    resultOf(await client.describeProducers(partition)).flatMap(
      ({ transactionStartOffset: startOffset, ...producer }) =>
        startOffset === undefined ? [] : [{ ...partition, ...producer, startOffset }],
    ),
  )
}

/** The transactional ids, by partition and producer id. */
async function ownersOf(client: Client, producerIds: number[]): Promise<ReadonlyMap<string, string>> {
  const { listed, gap } = await transactionListing(client, { producerIds })
  // A transaction that the list lacks would seem to be hanging.
  if (gap !== undefined) throw gap
  const owned = await gather(listed, async ({ transactionalId, producerId }) => {
    const { partitions } = resultOf(await client.describeTransaction(transactionalId))
    return partitions.map((each) => [`${partitionKey(each)}/${producerId}`, transactionalId] as const)
  })
  return new Map(owned)
}

async function gather<Item, Result>(
  items: readonly Item[],
  ask: (item: Item) => Promise<readonly Result[]>,
): Promise<readonly Result[]> {
  const results: (readonly Result[])[] = []
  for (let from = 0; from < items.length; from += REQUESTS_AT_ONCE) {
    results.push(...(await Promise.all(items.slice(from, from + REQUESTS_AT_ONCE).map(ask))))
  }
  return results.flat()
}
