/** Positions in a partition as users name them, and their offsets. */

import type { Client } from '../../client/client.ts'
import type { ReadOptions } from '../../client/options.ts'
import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import { resultOf } from './connection.ts'

export type Place = 'beginning' | 'end' | number | Date

/**
 * Returns the offset of the position in each partition, in the same order. Positions outside a partition are clamped to
 * its range.
 */
export async function offsetsAt(
  client: Client,
  partitions: readonly TopicPartition[],
  place: Place,
  options: ReadOptions = {},
): Promise<readonly EndOffset[]> {
  if (place === 'beginning') return resultOf(await client.offsets(partitions, 'earliest'))
  const ends = resultOf(await client.offsets(partitions, 'latest', options))
  if (place === 'end') return ends
  if (place instanceof Date) {
    const found = resultOf(await client.offsets(partitions, { timestampMs: place.getTime() }, options))
    return found.map((each, index) => (each.offset < 0 ? ends[index]! : each))
  }
  const starts = await offsetsAt(client, partitions, 'beginning')
  return ends.map((end, index) => ({ ...end, offset: Math.min(Math.max(place, starts[index]!.offset), end.offset) }))
}

/** A map key for a partition. Topic names cannot contain a slash. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`
}
