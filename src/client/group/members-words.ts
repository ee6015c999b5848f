/** What members of a consumer group tell each other, in Kafka's own form: what each reads and has, and what it is given. */

import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeConsumerProtocol,
  decodeSubscription,
  encodeConsumerProtocol,
} from '../../protocol/consumer-protocol.ts'
import type { JoinGroupResponse } from '../../protocol/messages/11-join-group.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import type { TopicPartition } from '../consumer.ts'
import type { Subscriber } from './assignors.ts'

/** What members of every age understand, with the partitions that one has and their generation. */
const SUBSCRIPTION_VERSION = 2
const ASSIGNMENT_VERSION = 0

/** What a member reads, and what it has since which generation. */
export function subscriptionOf(
  topics: readonly string[],
  owned: readonly TopicPartition[],
  generationId: number,
): Uint8Array {
  const words = { topics, ownedPartitions: byTopic(owned), generationId }
  return encodeConsumerProtocol(consumerProtocolSubscription, SUBSCRIPTION_VERSION, words)
}

/** A member as it describes itself; one that nobody understands reads nothing, so that the others go on. */
export function subscriberOf({
  memberId,
  groupInstanceId: instanceId,
  metadata,
}: JoinGroupResponse['members'][number]): Subscriber {
  const words = understood(() => decodeSubscription(metadata))
  const { topics, ownedPartitions, generationId: generation } = words ?? nothing
  return { memberId, instanceId, topics, owned: partitionsOf(ownedPartitions), generation }
}

const nothing = { topics: [], ownedPartitions: [], generationId: -1 }

export function assignmentOf(partitions: readonly TopicPartition[]): Uint8Array {
  const words = { assignedPartitions: byTopic(partitions) }
  return encodeConsumerProtocol(consumerProtocolAssignment, ASSIGNMENT_VERSION, words)
}

/** What a member is given: nothing at all where the leader does not know it yet. Undefined where nobody understands it. */
export function partitionsIn(assignment: Uint8Array): readonly TopicPartition[] | undefined {
  if (assignment.length === 0) return []
  const words = understood(() => decodeConsumerProtocol(consumerProtocolAssignment, assignment))
  return words === undefined ? undefined : partitionsOf(words.assignedPartitions)
}

function understood<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}

interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

export function byTopic(partitions: readonly TopicPartition[]): readonly TopicPartitions[] {
  const topics = new Map<string, number[]>()
  for (const { topic, partition } of partitions) {
    const known = topics.get(topic)
    if (known === undefined) topics.set(topic, [partition])
    else known.push(partition)
  }
  return [...topics].map(([topic, indexes]) => ({ topic, partitions: indexes }))
}

function partitionsOf(topics: readonly TopicPartitions[]): readonly TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}
