/** Builds the records of share groups. Kafka refuses to load tombstones that are in another order than here. */

import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import { groupTombstone } from '../classic/group-record.ts'
import { type Assignment, listed } from '../consumer/assignment.ts'
import { named } from '../consumer/group-description.ts'
import type { TopicsOfCluster } from '../consumer/group-step.ts'
import type { ShareMember, StatePartitions } from './share-group.ts'

const version = 0
const STABLE = 0

/** Precedes the records of a new group. Expired offsets with its id would make a coordinator load it as a classic group. */
export function creationRecord(groupId: string): GroupRecordInput {
  return groupTombstone(groupId)
}

export function epochRecord(groupId: string, epoch: number, metadataHash: string): GroupRecordInput {
  return { type: 'ShareGroupMetadata', key: { groupId }, value: { version, epoch, metadataHash } }
}

export function subscriberRecord(
  groupId: string,
  { id, rackId, clientId, clientHost, topics }: ShareMember,
): GroupRecordInput {
  const value = { version, rackId, clientId, clientHost, subscribedTopicNames: topics }
  return { type: 'ShareGroupMemberMetadata', key: { groupId, memberId: id }, value }
}

export function holdingRecord(groupId: string, { id, epoch, previousEpoch, assigned }: ShareMember): GroupRecordInput {
  const value = {
    version,
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: STABLE,
    assignedPartitions: listed(assigned),
  }
  return { type: 'ShareGroupCurrentMemberAssignment', key: { groupId, memberId: id }, value }
}

export function targetRecord(groupId: string, memberId: string, target: Assignment): GroupRecordInput {
  const value = { version, topicPartitions: listed(target) }
  return { type: 'ShareGroupTargetAssignmentMember', key: { groupId, memberId }, value }
}

/** The timestamp is 0 if no assignor has run, so that the next target need not wait. */
export function targetEpochRecord(groupId: string, assignmentEpoch: number, assignmentTimestamp = 0): GroupRecordInput {
  return {
    type: 'ShareGroupTargetAssignmentMetadata',
    key: { groupId },
    value: { version, assignmentEpoch, assignmentTimestamp },
  }
}

/** Deleted topics are left out, because the share coordinators delete their states. */
export function statesRecord(groupId: string, states: StatePartitions, topics: TopicsOfCluster): GroupRecordInput {
  const value = {
    version,
    initializingTopics: named(states.initializing, topics),
    initializedTopics: named(states.initialized, topics),
    deletingTopics: states.deleting.flatMap((topicId) => {
      const topic = topics.topicById(topicId)
      return topic === undefined ? [] : [{ topicId, topicName: topic.name }]
    }),
  }
  return { type: 'ShareGroupStatePartitionMetadata', key: { groupId }, value }
}

export function memberTombstones(groupId: string, memberId: string): readonly GroupRecordInput[] {
  const key = { groupId, memberId }
  return [
    { type: 'ShareGroupCurrentMemberAssignment', key, value: null },
    { type: 'ShareGroupTargetAssignmentMember', key, value: null },
    { type: 'ShareGroupMemberMetadata', key, value: null },
  ]
}

/** For a group without members. */
export function groupTombstones(groupId: string): readonly GroupRecordInput[] {
  const key = { groupId }
  return [
    { type: 'ShareGroupTargetAssignmentMetadata', key, value: null },
    { type: 'ShareGroupStatePartitionMetadata', key, value: null },
    { type: 'ShareGroupMetadata', key, value: null },
  ]
}
