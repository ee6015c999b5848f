/** Positions in a partition as users name them, and their offsets. */

import type { TopicDescription } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import type { ReadOptions } from '../../client/options.ts'
import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import { wrongUsage } from '../command-error.ts'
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

/** All partitions of the topics, or only those with this number. @throws {CommandError} if there is none. */
export function selectedPartitions(
  topics: readonly TopicDescription[],
  { partition }: { readonly partition?: number | undefined },
): readonly TopicPartition[] {
  const all = topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
  if (partition === undefined) return all
  const one = all.filter((each) => each.partition === partition)
  if (one.length === 0) throw wrongUsage(`${topics[0]!.name} has the partitions 0 to ${all.length - 1}`)
  return one
}

/** A map key for a partition. Topic names cannot contain a slash. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`
}
