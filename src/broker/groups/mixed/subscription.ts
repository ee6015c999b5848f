/** What consumers of the classic protocol say and hear, in the terms of a group of the new one: topics go by their ids there. */

import {
  consumerProtocolAssignment,
  consumerProtocolVersion,
  encodeConsumerProtocol,
} from '../../../protocol/consumer-protocol.ts'
import type { MemberProtocol } from '../classic/classic-member.ts'
import { readSubscription } from '../classic/consumer-metadata.ts'
import { type Assignment, listed, type TopicPartitions } from '../consumer/assignment.ts'
import type { ClassicSide } from '../consumer/consumer-group.ts'
import type { TopicsOfCluster } from '../consumer/group-step.ts'

/** The type of protocol that consumers speak; groups of other types stay classic. */
export const CONSUMERS = 'consumer'

export interface Subscription {
  readonly topics: readonly string[]
  readonly owned: readonly TopicPartitions[]
  readonly rackId: string | null
}

/** What a member reads and has. It says the same in each of its protocols; undefined where that cannot be read. */
export function subscriptionIn(
  [protocol]: readonly MemberProtocol[],
  cluster: TopicsOfCluster,
): Subscription | undefined {
  const said = protocol === undefined ? undefined : readSubscription(protocol.metadata)
  return said && { topics: said.topics, owned: withIds(said.ownedPartitions, cluster), rackId: said.rackId }
}

/** Partitions of topics by their ids; topics that are gone are left out. */
export function withIds(
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  cluster: TopicsOfCluster,
): readonly TopicPartitions[] {
  return named.flatMap(({ topic, partitions }) => {
    const topicId = cluster.topic(topic)?.id
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
}

/** The assignment as the member reads it, in the version in which it speaks itself. */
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
