/** Queries on a stored consumer group (KIP-848). */

import { without } from '../metadata/node-lists.ts'
import { type Call, hasInstanceId } from './call.ts'
import { type Catalog, type CatalogTopic, topicNamed } from './catalog.ts'
import {
  distinct,
  keysByName,
  keysOf,
  keysOfTopic,
  namesOf,
  type PartitionKeys,
  subscriptionIn,
} from './partition-keys.ts'
import { type ConsumerGroup, type ConsumerMember, type Identity, memberStates } from './stored-group.ts'

export function membersOf(group: ConsumerGroup | undefined): readonly ConsumerMember[] {
  return [...(group?.members.values() ?? [])]
}

/** The same member in another version of its group: the one with its id, or else with its instance id. */
export function successorOf(
  { id, instanceId }: Identity,
  other: ConsumerGroup | undefined,
): ConsumerMember | undefined {
  return other?.members.get(id) ?? membersOf(other).find((one) => hasInstanceId(one, instanceId))
}

/** Whether the call starts a new incarnation of a static member. Its epochs start again, even if it keeps its member id. */
export function isRestartOf(call: Call | undefined, member: Identity): boolean {
  if (call?.api === 'JoinGroup') return call.body.memberId === '' && hasInstanceId(member, call.body.groupInstanceId)
  if (call?.api !== 'ConsumerGroupHeartbeat') return false
  return call.body.memberEpoch === 0 && hasInstanceId(member, call.body.instanceId)
}

/** The partitions that the request of a member lists as its own. Returns undefined if it is not its request, or lists none. */
export function reportedBy({ api, body, catalog }: Call, member: ConsumerMember): PartitionKeys | undefined {
  if (api !== 'JoinGroup' && api !== 'ConsumerGroupHeartbeat') return undefined
  const instanceId = api === 'JoinGroup' ? body.groupInstanceId : body.instanceId
  if (body.memberId !== member.id && body.memberId !== '' && !hasInstanceId(member, instanceId)) return undefined
  if (api === 'JoinGroup') return keysByName(catalog, subscriptionIn(body.protocols[0]!.metadata)?.ownedPartitions)
  return body.topicPartitions === null ? undefined : keysOf(body.topicPartitions)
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
  const matched = members.flatMap((member) => group.matches.get(patternOf(member)) ?? [])
  return distinct([...members.flatMap(({ subscriber }) => subscriber.subscribedTopicNames), ...matched])
}

export function subscribedTopics(catalog: Catalog, group: ConsumerGroup, members = membersOf(group)): CatalogTopic[] {
  return subscribedNames(group, members).flatMap((name) => topicNamed(catalog, name) ?? [])
}

export function subscribedPartitions(catalog: Catalog, group: ConsumerGroup, member?: ConsumerMember): PartitionKeys {
  return subscribedTopics(catalog, group, member && [member]).flatMap(keysOfTopic)
}

/** Whether the target belongs to the group epoch and all patterns are matched, so that it must suit the subscriptions. */
export function hasCurrentTarget(group: ConsumerGroup): boolean {
  const isMatched = (member: ConsumerMember) => patternOf(member) === '' || group.matches.has(patternOf(member))
  return group.targetEpoch === group.epoch && membersOf(group).every(isMatched)
}

/** Describes how the target fails to give each subscribed partition to exactly one of its subscribers, if it does. */
export function gapInTarget(catalog: Catalog, group: ConsumerGroup): string | false {
  const members = membersOf(group)
  const all = members.flatMap((member) => targetOf(group, member))
  const unread = without(subscribedPartitions(catalog, group), all)
  if (unread.length > 0) return `no member is to get ${namesOf(catalog, unread)}, although members subscribe to it`
  const shared = all.filter((key, at) => all.indexOf(key) !== at)
  if (shared.length > 0) return `two members are to get ${namesOf(catalog, shared)}`
  const foreign = members.flatMap((one) => without(targetOf(group, one), subscribedPartitions(catalog, group, one)))
  return foreign.length > 0 && `${namesOf(catalog, foreign)} is to go to a member that does not subscribe to it`
}

export function stateOf(group: ConsumerGroup): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
  if (group.members.size === 0) return 'Empty'
  if (group.targetEpoch < group.epoch) return 'Assigning'
  return areAtTarget(group, membersOf(group)) ? 'Stable' : 'Reconciling'
}

export function areAtTarget(group: ConsumerGroup, members: readonly ConsumerMember[]): boolean {
  return members.every(({ state, epoch }) => state === memberStates.stable && epoch === group.epoch)
}

/** The first of the served assignors that have the most votes. */
export function preferredAssignor(group: ConsumerGroup, served: readonly string[]): string {
  const votes = served.map((name) => membersOf(group).filter((one) => one.subscriber.serverAssignor === name).length)
  return served[votes.indexOf(Math.max(...votes))]!
}
