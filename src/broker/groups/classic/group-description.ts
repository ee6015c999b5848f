/** A classic group as people see it: DescribeGroups, ListGroups, and which topics it reads. */

import type { ClassicGroup, Phase } from './classic-group.ts'
import { metadataOf } from './group-protocols.ts'
import { NO_ASSIGNMENT } from './group-step.ts'

/** Kafka's names of the phases. */
const stateNames: Readonly<Record<Phase['kind'], string>> = {
  empty: 'Empty',
  preparing: 'PreparingRebalance',
  completing: 'CompletingRebalance',
  stable: 'Stable',
}

/** The type of protocol whose members say which topics they read. */
const CONSUMER = 'consumer'

/** The group as ListGroups shows it. */
export function summarizeGroup({ phase, protocolType }: ClassicGroup) {
  return { groupState: stateNames[phase.kind], protocolType: protocolType ?? '' }
}

/** The group as DescribeGroups shows it: what members say in the chosen protocol only where they agree on one. */
export function describeGroup(group: ClassicGroup) {
  const { phase, protocol, members } = group
  const isStable = phase.kind === 'stable'
  return {
    ...summarizeGroup(group),
    protocolData: (isStable ? protocol : null) ?? '',
    members: [...members.values()].map((member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberAssignment: member.assignment,
      memberMetadata: (isStable ? metadataOf(member, protocol) : undefined) ?? NO_ASSIGNMENT,
    })),
  }
}

/**
 * Whether members read the topic, so that positions in it are in use. True too where the members are consumers, and what
 * they read cannot be told.
 */
export function isSubscribed(group: ClassicGroup, topic: string): boolean {
  if (group.protocolType !== CONSUMER || group.members.size === 0) return false
  return group.protocol === null || group.members.maySubscribeTo(topic)
}
