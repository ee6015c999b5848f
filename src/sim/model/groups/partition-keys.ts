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

interface Listed {
  readonly partitions: readonly number[]
}

export function keysOf(topics: readonly (Listed & { readonly topicId: string })[]): PartitionKeys {
  return [
    ...new Set(topics.flatMap(({ topicId, partitions }) => partitions.map((index) => `${topicId}/${index}`))),
  ].sort()
}

/** The classic protocol names topics. Those that do not exist are left out. */
export function keysByName(catalog: Catalog, topics: readonly (Listed & { readonly topic: string })[]): PartitionKeys {
  const listed = topics.map(({ topic, partitions }) => ({ topicId: topicNamed(catalog, topic)?.id ?? '', partitions }))
  return keysOf(listed.filter(({ topicId }) => topicId !== ''))
}

export function keysOfTopic({ id, partitions }: CatalogTopic): PartitionKeys {
  return Array.from({ length: partitions }, (_, index) => `${id}/${index}`)
}

function topicIdOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/'))
}

/** Leaves out the partitions of deleted topics. */
export function existing({ topics }: Catalog, keys: PartitionKeys): PartitionKeys {
  return keys.filter((key) => topics.some(({ id }) => id === topicIdOf(key)))
}

export function without(keys: PartitionKeys, others: PartitionKeys): PartitionKeys {
  return keys.filter((key) => !others.includes(key))
}

/** For messages: `orders-0, orders-1`, or `nothing`. */
export function namesOf({ topics, deleted }: Catalog, keys: PartitionKeys): string {
  const nameOf = (key: string): string => {
    const id = topicIdOf(key)
    return `${[...topics, ...deleted].find((topic) => topic.id === id)?.name ?? id}-${key.slice(id.length + 1)}`
  }
  return keys.map(nameOf).sort().join(', ') || 'nothing'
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
