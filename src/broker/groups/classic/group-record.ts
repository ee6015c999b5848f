/**
 * Converts a classic group to and from its record. A loaded group is stable or empty. Members that were joining when
 * the previous coordinator failed join again.
 *
 * Source: the definition of `GroupMetadataValue`. Kafka writes version 3, because releases before 4.0 cannot read
 * version 4.
 */

import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import { assert } from '../../../world/assert.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupMetadata, LoadedMetadata } from './group-events.ts'
import { metadataOf } from './group-protocols.ts'
import { NO_ASSIGNMENT } from './group-step.ts'
import { MemberTable } from './member-table.ts'

const VERSION = 3

/** The record value for the group with these assignments. A member without one gets an empty assignment. */
export function metadataToWrite(group: ClassicGroup, assignments: ReadonlyMap<string, Uint8Array>): GroupMetadata {
  const { protocol, protocolType, generation, leaderId, sinceMs, members } = group
  return {
    version: VERSION,
    protocolType: protocolType ?? '',
    generation,
    protocol,
    leader: leaderId,
    currentStateTimestamp: sinceMs,
    members: [...members.values()].map((member) => {
      const subscription = metadataOf(member, protocol)
      assert(subscription !== undefined, 'every member supports the protocol of its group')
      return {
        memberId: member.id,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription,
        assignment: assignments.get(member.id) ?? NO_ASSIGNMENT,
      }
    }),
  }
}

/** The record that deletes a group. */
export function groupTombstone(groupId: string): GroupRecordInput {
  return { type: 'GroupMetadata', key: { group: groupId }, value: null }
}

/** The group that a record describes. Bytes are copied. */
export function groupFrom(metadata: LoadedMetadata): ClassicGroup {
  const { protocolType, protocol, generation, leader, currentStateTimestamp } = metadata
  const members = metadata.members.map(
    (member): ClassicMember => ({
      id: member.memberId,
      instanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      sessionTimeoutMs: member.sessionTimeout,
      rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
      protocols: [{ name: protocol ?? '', metadata: member.subscription.slice() }],
      assignment: member.assignment.slice(),
      joining: undefined,
      syncing: undefined,
      isNew: false,
      owesSync: false,
    }),
  )
  return {
    phase: { kind: members.length === 0 ? 'empty' : 'stable' },
    generation,
    protocol: members.length === 0 ? protocol : (protocol ?? ''),
    protocolType: protocolType === '' ? null : protocolType,
    leaderId: leader,
    sinceMs: currentStateTimestamp,
    members: new MemberTable(members),
    expected: new Set(),
  }
}
