/** Builds the records that change a consumer group. */

import { type Assignment, listed } from './assignment.ts'
import { listedWithEpochs } from './assignment-epochs.ts'
import type { ConsumerGroup, ConsumerGroupRecordInput, ConsumerMember } from './consumer-group.ts'

const VERSION = { version: 0 }

export function groupRecord(groupId: string, epoch: number, metadataHash: string): ConsumerGroupRecordInput {
  return { type: 'ConsumerGroupMetadata', key: { groupId }, value: { ...VERSION, epoch, metadataHash } }
}

/** The timestamp is 0 if no assignor has run, so that the next target need not wait. */
export function targetEpochRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp = 0,
): ConsumerGroupRecordInput {
  return {
    type: 'ConsumerGroupTargetAssignmentMetadata',
    key: { groupId },
    value: { ...VERSION, assignmentEpoch, assignmentTimestamp },
  }
}

export function targetRecord(groupId: string, memberId: string, target: Assignment): ConsumerGroupRecordInput {
  const value = { ...VERSION, topicPartitions: listed(target) }
  return { type: 'ConsumerGroupTargetAssignmentMember', key: { groupId, memberId }, value }
}

/** The identity and subscription of a member. */
export function subscriberRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecordInput {
  const { id: memberId, instanceId, rackId, clientId, clientHost, topics, pattern, rebalanceTimeoutMs } = member
  const { classic } = member
  const speaks = {
    classicMemberMetadata:
      classic === null ? null : { sessionTimeoutMs: classic.sessionTimeoutMs, supportedProtocols: classic.protocols },
  }
  const reads = { subscribedTopicNames: topics, subscribedTopicRegex: pattern, serverAssignor: member.assignor }
  return {
    type: 'ConsumerGroupMemberMetadata',
    key: { groupId, memberId },
    value: { ...VERSION, instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, ...reads, ...speaks },
  }
}

/** The current assignment of a member. */
export function holdingRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecordInput {
  const { id: memberId, epoch: memberEpoch, previousEpoch: previousMemberEpoch, state, assigned, revoking } = member
  const partitions = {
    assignedPartitions: listedWithEpochs(assigned, member.assignmentEpochs),
    partitionsPendingRevocation: listedWithEpochs(revoking, member.assignmentEpochs),
  }
  return {
    type: 'ConsumerGroupCurrentMemberAssignment',
    key: { groupId, memberId },
    value: { ...VERSION, memberEpoch, previousMemberEpoch, state, ...partitions },
  }
}

/** The sorted topics that a pattern matched, with the metadata version at which it matched them. */
export function patternRecord(
  groupId: string,
  regularExpression: string,
  topics: readonly string[],
  looked: { readonly version: number; readonly timestamp: number },
): ConsumerGroupRecordInput {
  const value = { topics, ...looked }
  return { type: 'ConsumerGroupRegularExpression', key: { groupId, regularExpression }, value }
}

export function patternTombstone(groupId: string, regularExpression: string): ConsumerGroupRecordInput {
  return { type: 'ConsumerGroupRegularExpression', key: { groupId, regularExpression }, value: null }
}

/** Removes a member and frees its partitions. The order is Kafka's. */
export function memberTombstones(groupId: string, memberId: string): readonly ConsumerGroupRecordInput[] {
  const key = { groupId, memberId }
  return [
    { type: 'ConsumerGroupCurrentMemberAssignment', key, value: null },
    { type: 'ConsumerGroupTargetAssignmentMember', key, value: null },
    { type: 'ConsumerGroupMemberMetadata', key, value: null },
  ]
}

/** Deletes a group with its members. It includes the partition metadata record that older versions of Kafka write. */
export function groupTombstones(group: ConsumerGroup): readonly ConsumerGroupRecordInput[] {
  const groupId = group.id
  const key = { groupId }
  return [
    ...[...group.members.keys()].flatMap((memberId) => memberTombstones(groupId, memberId)),
    ...[...group.matches.keys()].map((pattern) => patternTombstone(groupId, pattern)),
    { type: 'ConsumerGroupTargetAssignmentMetadata', key, value: null },
    { type: 'ConsumerGroupPartitionMetadata', key, value: null },
    { type: 'ConsumerGroupMetadata', key, value: null },
  ]
}
