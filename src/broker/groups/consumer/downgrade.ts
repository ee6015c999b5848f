/**
 * Converts a consumer group back to a classic group when its last consumer-protocol member has left. The group epoch
 * becomes the generation. Each member is stored with what it holds. Kafka stores its target, so an upgrade before the next
 * rebalance gives away partitions that it still reads.
 *
 * Source: Kafka's `GroupMetadataManager` (`validateOnlineDowngrade…`, `convertToClassicGroup`) and
 * `ClassicGroup.fromConsumerGroup`.
 */

import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { CONSUMERS } from '../classic/consumer-metadata.ts'
import { chooseProtocol } from '../classic/group-protocols.ts'
import { metadataToWrite } from '../classic/group-record.ts'
import { MemberTable } from '../classic/member-table.ts'
import { joined } from './assignment.ts'
import { assignmentFor } from './classic-subscription.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import { groupTombstones } from './group-records.ts'
import type { Change, Migration, Surroundings, TopicsOfCluster } from './group-step.ts'

/** The members that remain. */
export interface Remaining {
  readonly members: readonly ConsumerMember[]
  /** Whether the target assignment is up to date and all members have reached it, so that no rebalance is needed. */
  readonly isSettled: boolean
}

/** Whether the settings allow a group with this many classic members to become a classic group. */
export function mayDowngradeWith(members: number, { mayDowngrade, classicSizeMax }: Migration): boolean {
  return mayDowngrade && members > 0 && members <= classicSizeMax
}

/** The change that downgrades the group, or undefined if it stays a consumer group. */
export function downgrade(
  group: ConsumerGroup,
  { members, isSettled }: Remaining,
  { migration, topics, nowMs }: Pick<Surroundings, 'migration' | 'topics' | 'nowMs'>,
): Change | undefined {
  if (!mayDowngradeWith(members.length, migration)) return undefined
  const classicMembers = members.map((member) => classicFrom(member, topics))
  if (!classicMembers.every((member) => member !== undefined)) return undefined
  const table = new MemberTable(classicMembers)
  const protocol = chooseProtocol(table)
  if (protocol === undefined) return undefined
  const classic: ClassicGroup = {
    phase: { kind: 'stable' },
    generation: group.epoch,
    protocolType: CONSUMERS,
    protocol,
    leaderId: members[0]!.id,
    // A group without a timestamp rebalances when it is started, also if another coordinator loads it first.
    sinceMs: isSettled ? nowMs : -1,
    expected: new Set(),
    members: table,
  }
  const assignments = new Map(classicMembers.map(({ id, assignment }) => [id, assignment]))
  const value = metadataToWrite(classic, assignments)
  return {
    records: [...groupTombstones(group), { type: 'GroupMetadata', key: { group: group.id }, value }],
    classic,
    reports: [{ type: 'GroupConverted', groupType: 'classic' }],
  }
}

/** Returns undefined for a member that uses the consumer protocol. */
function classicFrom(member: ConsumerMember, topics: TopicsOfCluster): ClassicMember | undefined {
  const { id, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic, assigned, revoking } = member
  if (classic === null) return undefined
  return {
    id,
    instanceId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    ...classic,
    assignment: assignmentFor(classic, joined(assigned, revoking), topics),
    joining: undefined,
    syncing: undefined,
    isNew: false,
    owesSync: false,
  }
}
