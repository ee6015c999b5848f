/**
 * Converts a classic group with members to a consumer group. Each member keeps its last assignment, and the generation
 * becomes the epoch. The joining member then bumps the epoch, which makes the others rejoin.
 *
 * A static member that only replaces itself does not bump the epoch. Unlike in Kafka, the group still gets a new
 * target if it was rebalancing, or if its assignment does not match its subscriptions. Its leader would have repaired that.
 *
 * Also unlike in Kafka, a cooperative member is still revoking what it has listed in JoinGroup and was not assigned, until it rejoins.
 *
 * Source: Kafka's `GroupMetadataManager` (`validateOnlineUpgrade`) and `ConsumerGroup.fromClassicGroup`.
 */

import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { CONSUMERS, readAssignment } from '../classic/consumer-metadata.ts'
import { type Assignment, assignmentFrom, joined, partitionKey, where } from '../consumer/assignment.ts'
import { assignedIn } from '../consumer/assignment-epochs.ts'
import { subscriptionIn, withIds } from '../consumer/classic-subscription.ts'
import {
  type ConsumerGroupRecordInput,
  type ConsumerMember,
  memberState,
  newMember,
  sorted,
} from '../consumer/consumer-group.ts'
import {
  groupRecord,
  holdingRecord,
  subscriberRecord,
  targetEpochRecord,
  targetRecord,
} from '../consumer/group-records.ts'
import type { Surroundings, TopicsOfCluster } from '../consumer/group-step.ts'
import { hashOf } from '../consumer/target.ts'

/** It differs from the hash of any topics, even of none, so the next heartbeat computes a new target. */
const OUTDATED_HASH = 'ffffffffffffffff'

interface Claimant {
  readonly member: ConsumerMember
  /** All that it has listed as its own in JoinGroup. */
  readonly listed: Assignment
}

/** The records of the upgraded group in Kafka's order, or Kafka's message for why it cannot be upgraded. */
export function upgraded(
  groupId: string,
  group: ClassicGroup,
  { migration, sizeMax, topics }: Pick<Surroundings, 'migration' | 'sizeMax' | 'topics'>,
): readonly ConsumerGroupRecordInput[] | string {
  const refuse = (reason: string) => `Cannot upgrade classic group ${groupId} to consumer group because ${reason}`
  if (!migration.mayUpgrade) return refuse('online upgrade is disabled.')
  if (group.protocolType !== CONSUMERS) return refuse('the group does not use the consumer embedded protocol.')
  if (group.members.size > sizeMax) return refuse('the group size exceeds the consumer group maximum size.')
  const claimants: Claimant[] = []
  for (const each of group.members.values()) {
    const claimant = claimantFrom(each, group, topics)
    if (typeof claimant === 'string') return refuse(claimant)
    claimants.push(claimant)
  }
  const members = withSingleOwners(claimants)
  const isTarget = group.phase.kind === 'stable' && isComplete(members, topics)
  const names = new Set(members.flatMap((member) => member.topics))
  return [
    ...members.map((member) => subscriberRecord(groupId, member)),
    groupRecord(groupId, group.generation, isTarget ? hashOf(names, topics) : OUTDATED_HASH),
    ...members.map((member) => targetRecord(groupId, member.id, member.assigned)),
    targetEpochRecord(groupId, group.generation),
    ...members.map((member) => holdingRecord(groupId, member)),
  ]
}

/** A custom assignor may have given a partition to two members, and a member that missed a generation lists those of others. */
function withSingleOwners(claimants: readonly Claimant[]): readonly ConsumerMember[] {
  const taken = new Set<string>()
  const take = (claim: Assignment): Assignment => {
    const free = where(claim, (topicId, partition) => !taken.has(partitionKey(topicId, partition)))
    for (const [topicId, partitions] of free) for (const each of partitions) taken.add(partitionKey(topicId, each))
    return free
  }
  const withAssignments = claimants.map((each) => ({ ...each, assigned: take(each.member.assigned) }))
  return withAssignments.map(({ member, assigned, listed }) => {
    const revoking = take(listed)
    const state = revoking.size > 0 ? memberState.revoking : memberState.stable
    const assignmentEpochs = assignedIn(member.epoch, joined(assigned, revoking))
    return { ...member, state, assigned, revoking, assignmentEpochs }
  })
}

/** Whether the members have all partitions of their topics, and no others. No partition is assigned twice. */
function isComplete(members: readonly ConsumerMember[], topics: TopicsOfCluster): boolean {
  const subscribed = new Set(members.flatMap((member) => member.topics))
  let missing = [...subscribed].reduce((sum, name) => sum + (topics.topic(name)?.partitions.length ?? 0), 0)
  for (const member of members) {
    const names = new Set(member.topics)
    for (const [topicId, partitions] of member.assigned) {
      const name = topics.topicById(topicId)?.name ?? ''
      const count = names.has(name) ? (topics.topic(name)?.partitions.length ?? 0) : 0
      if ([...partitions].some((index) => index < 0 || index >= count)) return false
      missing -= partitions.size
    }
  }
  return missing === 0
}

function claimantFrom(member: ClassicMember, group: ClassicGroup, topics: TopicsOfCluster): Claimant | string {
  const { id, instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member
  const subscription = subscriptionIn(protocols, topics)
  const given = member.assignment.length === 0 ? undefined : readAssignment(member.assignment)
  if (subscription === undefined || (member.assignment.length > 0 && given === undefined)) {
    return 'the embedded consumer protocol is malformed.'
  }
  if ((given?.userData?.length ?? 0) > 0) {
    return (
      'an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before ' +
      're-attempting the upgrade.'
    )
  }
  // An interrupted rebalance clears the assignment. The member still owns the partitions, and listed them when it
  // joined.
  const unassigned = group.phase.kind === 'stable' ? [] : subscription.owned
  const assigned = assignmentFrom(given === undefined ? unassigned : withIds(given.assignedPartitions, topics))
  const epoch = group.generation
  const converted = {
    ...newMember(id),
    instanceId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    rackId: subscription.rackId,
    topics: sorted(subscription.topics),
    classic: { sessionTimeoutMs, protocols },
    epoch,
    previousEpoch: epoch,
    assigned,
  }
  return { member: converted, listed: assignmentFrom(subscription.owned) }
}
