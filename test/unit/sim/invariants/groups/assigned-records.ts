/** Records of the group `billing` whose coordinator assigns, as judges read them. */

import type { GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'
import { ordersId } from './groups-judge.ts'

const groupId = 'billing'
const version = { version: 0 }

/** A member as it is put on record; partitions are those of `orders`. */
export interface Holding {
  readonly epoch: number
  readonly previousEpoch?: number
  readonly has?: readonly number[]
  readonly revoking?: readonly number[]
}

export interface Joined {
  readonly instanceId?: string | null
  /** It speaks the classic protocol. */
  readonly isClassic?: boolean
  /** Besides `orders`. */
  readonly pattern?: string
}

export function joined(
  memberId: string,
  { instanceId = null, isClassic, pattern = '' }: Joined = {},
): GroupRecordInput {
  const who = { instanceId, rackId: null, clientId: 'c', clientHost: '/h', rebalanceTimeoutMs: 1000 }
  const reads = { subscribedTopicNames: ['orders'], subscribedTopicRegex: pattern, serverAssignor: null }
  const classicMemberMetadata = isClassic ? { sessionTimeoutMs: 3000, supportedProtocols: [] } : null
  const value = { ...version, ...who, ...reads, classicMemberMetadata }
  return { type: 'ConsumerGroupMemberMetadata', key: { groupId, memberId }, value }
}

export function gone(memberId: string): GroupRecordInput {
  return { type: 'ConsumerGroupMemberMetadata', key: { groupId, memberId }, value: null }
}

export function holding(
  memberId: string,
  { epoch, previousEpoch = 0, has = [], revoking = [] }: Holding,
): GroupRecordInput {
  const listed = (partitions: readonly number[]) => [{ topicId: ordersId, partitions }]
  const partitions = { assignedPartitions: listed(has), partitionsPendingRevocation: listed(revoking) }
  const value = { ...version, memberEpoch: epoch, previousMemberEpoch: previousEpoch, state: 0, ...partitions }
  return { type: 'ConsumerGroupCurrentMemberAssignment', key: { groupId, memberId }, value }
}

/** Null: the group is gone. */
export function inEpoch(epoch: number | null): GroupRecordInput {
  const value = epoch === null ? null : { ...version, epoch, metadataHash: '0000000000000000' }
  return { type: 'ConsumerGroupMetadata', key: { groupId }, value }
}
