/**
 * A group whose coordinator assigns (KIP-848), as records make it: who is a member, in which epoch, with what. Some of its members may
 * speak the classic protocol. Folded anew for the judges, not with the code of the coordinator. Values, never changed, so that each
 * version can be kept.
 */

import type { GroupRecord } from '../../../protocol/group-records/table.ts'

/** The epoch of a static member that has left and means to come back. */
export const AWAY_EPOCH = -2

export interface AssignedMember {
  readonly instanceId: string | null
  readonly topics: readonly string[]
  readonly rebalanceTimeoutMs: number
  /** The session that it asked for; undefined where the brokers' setting says. */
  readonly sessionTimeoutMs: number | undefined
  /** It speaks the classic protocol. */
  readonly isClassic: boolean
  readonly epoch: number
  readonly previousEpoch: number
  /** Partitions by the ids of their topics: `id/0`. */
  readonly assigned: ReadonlySet<string>
  /** What it is to give back. */
  readonly revoking: ReadonlySet<string>
}

export interface AssignedGroup {
  readonly epoch: number
  readonly targetEpoch: number
  readonly members: ReadonlyMap<string, AssignedMember>
}

const nobody: AssignedGroup = { epoch: 0, targetEpoch: 0, members: new Map() }
const unknown: AssignedMember = {
  instanceId: null,
  topics: [],
  rebalanceTimeoutMs: 0,
  sessionTimeoutMs: undefined,
  isClassic: false,
  epoch: 0,
  previousEpoch: 0,
  assigned: new Set(),
  revoking: new Set(),
}

/** The group with one more record; undefined where it is gone, or the record is of something else. */
export function withRecord(group: AssignedGroup = nobody, record: GroupRecord): AssignedGroup | undefined {
  switch (record.type) {
    case 'ConsumerGroupMetadata':
      return record.value === null ? undefined : { ...group, epoch: record.value.epoch }
    case 'ConsumerGroupTargetAssignmentMetadata':
      return { ...group, targetEpoch: record.value?.assignmentEpoch ?? 0 }
    case 'ConsumerGroupMemberMetadata': {
      if (record.value === null) return withMember(group, record.key.memberId, undefined)
      const {
        instanceId,
        subscribedTopicNames: topics,
        rebalanceTimeoutMs,
        classicMemberMetadata: classic,
      } = record.value
      const speaks = { isClassic: classic !== null, sessionTimeoutMs: classic?.sessionTimeoutMs }
      return withMember(group, record.key.memberId, { instanceId, topics, rebalanceTimeoutMs, ...speaks })
    }
    case 'ConsumerGroupCurrentMemberAssignment': {
      // The member goes with its other record.
      if (record.value === null) return group
      const { memberEpoch: epoch, previousMemberEpoch: previousEpoch } = record.value
      const assigned = keysOf(record.value.assignedPartitions)
      const revoking = keysOf(record.value.partitionsPendingRevocation)
      return withMember(group, record.key.memberId, { epoch, previousEpoch, assigned, revoking })
    }
    default:
      return group
  }
}

/** Partitions as messages list them, by the ids of their topics: `id/0`. */
export function keysOf(
  topics: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
): ReadonlySet<string> {
  return new Set(topics.flatMap(({ topicId, partitions }) => partitions.map((partition) => `${topicId}/${partition}`)))
}

/** What nobody else may have: its own, and what it has not given back. */
export function heldBy({ assigned, revoking }: AssignedMember): readonly string[] {
  return [...assigned, ...revoking]
}

function withMember(group: AssignedGroup, id: string, news: Partial<AssignedMember> | undefined): AssignedGroup {
  const members = new Map(group.members)
  if (news === undefined) members.delete(id)
  else members.set(id, { ...(members.get(id) ?? unknown), ...news })
  return { ...group, members }
}
