/** Read-only views of a classic group: for DescribeGroups, for ListGroups, and of its subscribed topics. */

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

/** The protocol type whose metadata lists topics. */
const CONSUMER = 'consumer'

/** The group as ListGroups shows it. */
export function summarizeGroup({ phase, protocolType }: ClassicGroup) {
  return { groupState: stateNames[phase.kind], protocolType: protocolType ?? '' }
}

/**
 * The group as DescribeGroups shows it. The protocol and the members' metadata are included only if the group is
 * stable.
 */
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
 * Whether the group subscribes to the topic, so that its offsets are in use. Also true if the members are consumers
 * whose subscription is not known.
 */
export function isSubscribed(group: ClassicGroup, topic: string): boolean {
  if (group.protocolType !== CONSUMER || group.members.size === 0) return false
  return group.protocol === null || group.members.maySubscribeTo(topic)
}
