/** Records and reports about the group `billing`, whose members subscribe to the two partitions of `orders`. */

import type { GroupChange, RemovalCause } from '../../../../../src/broker/observe/group-events.ts'
import { topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../../../../src/protocol/consumer-protocol.ts'
import type { GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'

export const groupId = 'billing'
export const ordersId = topicIdOf(2)
export const SESSION_MS = 3000
export const REBALANCE_MS = 1000

export function subscription(owned: readonly number[] = []): Uint8Array {
  const fields = { topics: ['orders'], ownedPartitions: [{ topic: 'orders', partitions: owned }] }
  return encodeConsumerProtocol(consumerProtocolSubscription, 1, fields)
}

export function assignmentOf(partitions: readonly number[]): Uint8Array {
  return encodeConsumerProtocol(consumerProtocolAssignment, 1, {
    assignedPartitions: [{ topic: 'orders', partitions }],
  })
}

/** The first member is the leader. */
export function classicGroup(
  generation: number,
  assigned: Readonly<Record<string, readonly number[]>> | null,
  fields: object = {},
): GroupRecordInput {
  const members = Object.entries(assigned ?? {}).map(([memberId, partitions]) => ({
    memberId,
    clientId: memberId,
    clientHost: '',
    groupInstanceId: null,
    subscription: subscription(),
    assignment: assignmentOf(partitions),
    rebalanceTimeout: REBALANCE_MS,
    sessionTimeout: SESSION_MS,
    ...fields,
  }))
  const value = {
    version: 3,
    protocolType: 'consumer',
    generation,
    protocol: 'range',
    leader: members[0]?.memberId ?? null,
    currentStateTimestamp: 0,
    members,
  }
  return { type: 'GroupMetadata', key: { group: groupId }, value: assigned && value }
}

export function position(offset: number | null): GroupRecordInput {
  const value =
    offset === null
      ? null
      : { version: 4, offset, leaderEpoch: -1, metadata: '', commitTimestamp: 0, topicId: ordersId }
  return { type: 'OffsetCommit', key: { group: groupId, topic: 'orders', partition: 0 }, value }
}

export function inEpoch(epoch: number): GroupRecordInput {
  return {
    type: 'ConsumerGroupMetadata',
    key: { groupId },
    value: { version: 0, epoch, metadataHash: '0000000000000000' },
  }
}

export function targets(
  assignmentEpoch: number,
  ofMembers: Readonly<Record<string, readonly number[]>>,
): readonly GroupRecordInput[] {
  return [
    ...Object.entries(ofMembers).map(([memberId, partitions]): GroupRecordInput => {
      const value = { version: 0, topicPartitions: [{ topicId: ordersId, partitions }] }
      return { type: 'ConsumerGroupTargetAssignmentMember', key: { groupId, memberId }, value }
    }),
    { type: 'ConsumerGroupTargetAssignmentMetadata', key: { groupId }, value: { version: 0, assignmentEpoch } },
  ]
}

export const asClassic = {
  classicMemberMetadata: {
    sessionTimeoutMs: SESSION_MS,
    supportedProtocols: [{ name: 'range', metadata: subscription() }],
  },
}

export function joined(memberId: string, fields: object = {}): GroupRecordInput {
  const value = {
    version: 0,
    instanceId: null,
    rackId: null,
    clientId: memberId,
    clientHost: '',
    rebalanceTimeoutMs: REBALANCE_MS,
    subscribedTopicNames: ['orders'],
    subscribedTopicRegex: '',
    serverAssignor: null,
    classicMemberMetadata: null,
    ...fields,
  }
  return { type: 'ConsumerGroupMemberMetadata', key: { groupId, memberId }, value }
}

export function holding(
  memberId: string,
  memberEpoch: number,
  assigned: readonly number[] = [],
  revoking: readonly number[] = [],
  previousMemberEpoch = memberEpoch - 1,
): GroupRecordInput {
  const value = {
    version: 0,
    memberEpoch,
    previousMemberEpoch,
    state: revoking.length > 0 ? 1 : 0,
    assignedPartitions: [{ topicId: ordersId, partitions: assigned }],
    partitionsPendingRevocation: [{ topicId: ordersId, partitions: revoking }],
  }
  return { type: 'ConsumerGroupCurrentMemberAssignment', key: { groupId, memberId }, value }
}

export function gone(memberId: string): readonly GroupRecordInput[] {
  const types = [
    'ConsumerGroupCurrentMemberAssignment',
    'ConsumerGroupTargetAssignmentMember',
    'ConsumerGroupMemberMetadata',
  ] as const
  return types.map((type) => ({ type, key: { groupId, memberId }, value: null }))
}

/** A stable consumer group in epoch 3, in which `a` has both partitions. */
export const aAlone = [inEpoch(3), joined('a'), ...targets(3, { a: [0, 1] }), holding('a', 3, [0, 1])]
/** A stable classic group in generation 3. */
export const aAndB = [classicGroup(3, { a: [0], b: [1] })]

export const rebalanceBegun: GroupChange = {
  type: 'RebalanceBegun',
  groupType: 'classic',
  generation: 3,
  reason: 'a whim',
}

export function removed(memberId: string, cause: RemovalCause): GroupChange {
  return { type: 'MemberRemoved', memberId, clientId: memberId, clientHost: '', instanceId: null, cause, reason: cause }
}

export function generation(type: 'GenerationBegun' | 'GenerationCompleted', fields: object = {}): GroupChange {
  return { type, generation: 4, protocol: 'range', leaderId: 'a', members: 2, ...fields }
}
