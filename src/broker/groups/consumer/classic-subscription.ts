/**
 * Converts the subscriptions and assignments of classic members, which use topic names, to and from those of a consumer
 * group, which use topic ids.
 */

import {
  consumerProtocolAssignment,
  consumerProtocolVersion,
  encodeConsumerProtocol,
} from '../../../protocol/consumer-protocol.ts'
import type { MemberProtocol } from '../classic/classic-member.ts'
import { readSubscription } from '../classic/consumer-metadata.ts'
import { type Assignment, listed, type TopicPartitions } from './assignment.ts'
import type { ClassicSide } from './consumer-group.ts'
import type { TopicsOfCluster } from './group-step.ts'

export interface Subscription {
  readonly topics: readonly string[]
  readonly owned: readonly TopicPartitions[]
  readonly rackId: string | null
}

/**
 * Decodes a member's first protocol, because all of them have the same subscription. Returns undefined if it cannot be
 * decoded.
 */
export function subscriptionIn(
  [protocol]: readonly MemberProtocol[],
  cluster: TopicsOfCluster,
): Subscription | undefined {
  const said = protocol === undefined ? undefined : readSubscription(protocol.metadata)
  return said && { topics: said.topics, owned: withIds(said.ownedPartitions, cluster), rackId: said.rackId }
}

/** Replaces topic names by ids, and drops topics that no longer exist. */
export function withIds(
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  cluster: TopicsOfCluster,
): readonly TopicPartitions[] {
  return named.flatMap(({ topic, partitions }) => {
    const topicId = cluster.topic(topic)?.id
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
}

/** Encodes an assignment in the version of the member's own subscription. */
export function assignmentFor(
  { protocols }: ClassicSide,
  assignment: Assignment,
  cluster: TopicsOfCluster,
): Uint8Array {
  const { metadata } = protocols[0]!
  // JoinGroup checks the subscription, but a stored one can be anything.
  const claimed = metadata.length < 2 ? 0 : consumerProtocolVersion(metadata)
  const version = Math.max(0, Math.min(claimed, consumerProtocolAssignment.versions.max))
  const assignedPartitions = listed(assignment).flatMap(({ topicId, partitions }) => {
    const topic = cluster.topicById(topicId)?.name
    return topic === undefined ? [] : [{ topic, partitions }]
  })
  return encodeConsumerProtocol(consumerProtocolAssignment, version, { assignedPartitions })
}
