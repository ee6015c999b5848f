/** Sets of partitions as the model stores them. A key is a topic id, a slash and an index. */

import {
  consumerProtocolAssignment,
  decodeConsumerProtocol,
  decodeSubscription,
} from '../../../protocol/consumer-protocol.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import { type Catalog, type CatalogTopic, topicNamed } from './catalog.ts'

/** Sorted and distinct. */
export type PartitionKeys = readonly string[]

type Listed<Topic> = readonly (Readonly<Topic> & { readonly partitions: readonly number[] })[]

export function distinct(names: Iterable<string> | undefined): readonly string[] {
  return [...new Set(names)].sort()
}

export function keysOf(topics: Listed<{ topicId: string }>): PartitionKeys {
  return distinct(topics.flatMap(({ topicId, partitions }) => partitions.map((index) => `${topicId}/${index}`)))
}

/** The classic protocol names topics. Those that do not exist are left out. */
export function keysByName(catalog: Catalog, topics: Listed<{ topic: string }> = []): PartitionKeys {
  const listed = topics.map(({ topic, partitions }) => ({ topicId: topicNamed(catalog, topic)?.id ?? '', partitions }))
  return keysOf(listed.filter(({ topicId }) => topicId !== ''))
}

export function keysOfTopic({ id, partitions }: CatalogTopic): PartitionKeys {
  return Array.from({ length: partitions }, (_, index) => `${id}/${index}`)
}

/** Leaves out the partitions of deleted topics. */
export function existing({ topics }: Catalog, keys: PartitionKeys): PartitionKeys {
  return keys.filter((key) => topics.some(({ id }) => key.startsWith(id)))
}

/** For messages: `orders-0, orders-1`, or `nothing`. */
export function namesOf({ topics, deleted }: Catalog, keys: PartitionKeys): string {
  const nameOf = (id: string): string => [...topics, ...deleted].find((topic) => topic.id === id)?.name ?? id
  return distinct(keys.map((key) => key.replace(/^(.*)\//, (_, id) => `${nameOf(id)}-`))).join(', ') || 'nothing'
}

/** The names of the listed partitions: `orders-0`. */
export function partitionNames(topics: Listed<{ topic: string }> = []): readonly string[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`))
}

/** Decodes the subscription of a classic member. Returns undefined if it is malformed. */
export function subscriptionIn(metadata: Uint8Array) {
  return unlessMalformed(() => decodeSubscription(metadata))
}

/** Decodes the assignment of a classic member. Returns undefined if it is malformed. */
export function assignmentIn(bytes: Uint8Array) {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null }
  return unlessMalformed(() => decodeConsumerProtocol(consumerProtocolAssignment, bytes))
}

/** The existing partitions in the assignment of a classic member. */
export function assignedKeys(catalog: Catalog, assignment: Uint8Array): PartitionKeys {
  return keysByName(catalog, assignmentIn(assignment)?.assignedPartitions)
}
