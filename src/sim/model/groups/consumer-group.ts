/** Queries on a stored consumer group (KIP-848). */

import type { Call } from './call.ts'
import { type Catalog, type CatalogTopic, topicNamed } from './catalog.ts'
import {
  keysByName,
  keysOf,
  keysOfTopic,
  namesOf,
  type PartitionKeys,
  subscriptionIn,
  without,
} from './partition-keys.ts'
import { type ConsumerGroup, type ConsumerMember, memberStates } from './stored-group.ts'

export function membersOf(group: ConsumerGroup | undefined): readonly ConsumerMember[] {
  return [...(group?.members.values() ?? [])]
}

/** The same member in another version of its group: the one with its id, or else with its instance id. */
export function successorOf({ id, subscriber }: ConsumerMember, other: ConsumerGroup): ConsumerMember | undefined {
  const { instanceId } = subscriber
  return (
    other.members.get(id) ??
    membersOf(other).find((one) => instanceId !== null && one.subscriber.instanceId === instanceId)
  )
}

/** Whether the call starts a new incarnation of a static member. Its epochs start again, even if it keeps its member id. */
export function isRestartOf(call: Call | undefined, { subscriber: { instanceId } }: ConsumerMember): boolean {
  if (instanceId === null) return false
  if (call?.api === 'JoinGroup') return call.body.memberId === '' && call.body.groupInstanceId === instanceId
  return call?.api === 'ConsumerGroupHeartbeat' && call.body.memberEpoch === 0 && call.body.instanceId === instanceId
}

/** The partitions that the request of a member lists as its own. Returns undefined if it is not its request, or lists none. */
export function reportedBy(call: Call, { id, subscriber }: ConsumerMember): PartitionKeys | undefined {
  const isSender = (memberId: string, instanceId: string | null): boolean =>
    memberId === id || memberId === '' || (instanceId !== null && instanceId === subscriber.instanceId)
  if (call.api === 'JoinGroup' && isSender(call.body.memberId, call.body.groupInstanceId)) {
    return keysByName(call.catalog, subscriptionIn(call.body.protocols[0]!.metadata)?.ownedPartitions ?? [])
  }
  if (call.api !== 'ConsumerGroupHeartbeat' || !isSender(call.body.memberId, call.body.instanceId)) return undefined
  return call.body.topicPartitions === null ? undefined : keysOf(call.body.topicPartitions)
}

export function usesClassicProtocol({ subscriber }: ConsumerMember): boolean {
  return subscriber.classicMemberMetadata !== null
}

/** The partitions that no other member may have. */
export function heldBy({ assigned, revoking }: ConsumerMember): PartitionKeys {
  return [...assigned, ...revoking]
}

export function heldByOthers(group: ConsumerGroup, member: ConsumerMember): PartitionKeys {
  return membersOf(group).flatMap((other) => (other.id === member.id ? [] : heldBy(other)))
}

export function targetOf(group: ConsumerGroup, { id }: ConsumerMember): PartitionKeys {
  return group.targets.get(id) ?? []
}

export function patternOf({ subscriber }: ConsumerMember): string {
  return subscriber.subscribedTopicRegex ?? ''
}

export function subscribedNames(group: ConsumerGroup, members = membersOf(group)): readonly string[] {
  const ofMember = (member: ConsumerMember) => [
    ...member.subscriber.subscribedTopicNames,
    ...(group.matches.get(patternOf(member)) ?? []),
  ]
  return [...new Set(members.flatMap(ofMember))].sort()
}

export function subscribedTopics(
  catalog: Catalog,
  group: ConsumerGroup,
  members?: readonly ConsumerMember[],
): readonly CatalogTopic[] {
  return subscribedNames(group, members).flatMap((name) => topicNamed(catalog, name) ?? [])
}

export function subscribedPartitions(
  catalog: Catalog,
  group: ConsumerGroup,
  members?: readonly ConsumerMember[],
): PartitionKeys {
  return subscribedTopics(catalog, group, members).flatMap(keysOfTopic)
}

/** Whether the target belongs to the group epoch and all patterns are matched, so that it must suit the subscriptions. */
export function hasCurrentTarget(group: ConsumerGroup): boolean {
  const isMatched = (member: ConsumerMember) => patternOf(member) === '' || group.matches.has(patternOf(member))
  return group.targetEpoch === group.epoch && membersOf(group).every(isMatched)
}

/** Describes how the target fails to give each subscribed partition to exactly one of its subscribers, if it does. */
export function gapInTarget(catalog: Catalog, group: ConsumerGroup): string | undefined {
  const members = membersOf(group)
  const all = members.flatMap((member) => targetOf(group, member))
  const unread = without(subscribedPartitions(catalog, group), all)
  if (unread.length > 0) return `no member is to get ${namesOf(catalog, unread)}, although members subscribe to it`
  const shared = all.filter((key, at) => all.indexOf(key) !== at)
  if (shared.length > 0) return `two members are to get ${namesOf(catalog, shared)}`
  const foreign = members.flatMap((member) =>
    without(targetOf(group, member), subscribedPartitions(catalog, group, [member])),
  )
  return foreign.length > 0
    ? `${namesOf(catalog, foreign)} is in the target of a member that does not subscribe to it`
    : undefined
}

export function stateOf(group: ConsumerGroup): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
  if (group.members.size === 0) return 'Empty'
  if (group.targetEpoch < group.epoch) return 'Assigning'
  const isStable = membersOf(group).every(({ state, epoch }) => state === memberStates.stable && epoch === group.epoch)
  return isStable ? 'Stable' : 'Reconciling'
}

/** The first of the served assignors that have the most votes. */
export function preferredAssignor(group: ConsumerGroup, served: readonly string[]): string {
  const votes = served.map(
    (name) => membersOf(group).filter(({ subscriber }) => subscriber.serverAssignor === name).length,
  )
  return served[votes.indexOf(Math.max(...votes))]!
}
