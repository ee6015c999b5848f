/**
 * A group whose last member of the new protocol has left becomes a classic one again, in the generation that has the number of its epoch.
 *
 * Source: Kafka's `GroupMetadataManager` (`validateOnlineDowngrade…`, `convertToClassicGroup`) and `ClassicGroup.fromConsumerGroup`.
 */

import type { ClassicGroup, ClassicMember } from '../classic/classic-group.ts'
import { chooseProtocol } from '../classic/group-protocols.ts'
import { metadataToWrite } from '../classic/group-record.ts'
import type { Assignment } from '../consumer/assignment.ts'
import type { ConsumerGroup, ConsumerMember } from '../consumer/consumer-group.ts'
import { groupTombstones } from '../consumer/group-records.ts'
import type { Change, Surroundings, TopicsOfCluster } from '../consumer/group-step.ts'
import { assignmentFor, CONSUMERS } from './subscription.ts'

/** Who stays. */
export interface Remaining {
  readonly members: readonly ConsumerMember[]
  /** What a member was to have in the end. */
  readonly targetOf: (memberId: string) => Assignment
  /** Whether everybody has that: then the members need not join again. */
  readonly isSettled: boolean
}

/** What makes a classic group of those who stay; undefined where the group goes on as it is. */
export function downgrade(
  group: ConsumerGroup,
  { members, targetOf, isSettled }: Remaining,
  { migration, topics, nowMs }: Pick<Surroundings, 'migration' | 'topics' | 'nowMs'>,
): Change | undefined {
  if (!migration.mayDowngrade || members.length === 0 || members.length > migration.classicSizeMax) return undefined
  const classicMembers = members.map((member) => classicFrom(member, targetOf(member.id), topics))
  if (!classicMembers.every((member) => member !== undefined)) return undefined
  const unnamed: ClassicGroup = {
    phase: { kind: 'stable' },
    generation: group.epoch,
    protocolType: CONSUMERS,
    protocol: null,
    // Without a leader its members join again, also where the next coordinator takes it over first.
    leaderId: isSettled ? members[0]!.id : null,
    sinceMs: nowMs,
    expected: new Set(),
    members: new Map(classicMembers.map((member) => [member.id, member])),
  }
  const classic = { ...unnamed, protocol: chooseProtocol(unnamed) }
  const assignments = new Map(classicMembers.map(({ id, assignment }) => [id, assignment]))
  const value = metadataToWrite(classic, assignments)
  return {
    records: [...groupTombstones(group), { type: 'GroupMetadata', key: { group: group.id }, value }],
    classic,
  }
}

/** Undefined for a member of the new protocol. */
function classicFrom(member: ConsumerMember, target: Assignment, topics: TopicsOfCluster): ClassicMember | undefined {
  const { id, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member
  if (classic === null) return undefined
  return {
    id,
    instanceId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    ...classic,
    assignment: assignmentFor(classic, target, topics),
    joining: undefined,
    syncing: undefined,
    isNew: false,
    owesSync: false,
  }
}
