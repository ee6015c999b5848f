/**
 * The steps of a share group's membership. A step reads the group, and returns records and a response.
 *
 * A changed subscription, changed topics and newly initialized partitions bump the group epoch. Members get their new target at
 * once, because partitions are shared and need not be revoked first. Source: Kafka's `GroupMetadataManager.shareGroupHeartbeat`.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import { isSameList } from '../../../world/same-list.ts'
import type { GroupChange } from '../../observe/group-events.ts'
import { type Assignment, assignmentFrom, isSameAssignment, listed, nothing, where } from '../consumer/assignment.ts'
import { sorted } from '../consumer/consumer-group.ts'
import {
  accepted,
  type Change,
  type Heartbeat,
  refused,
  type Step,
  type Surroundings,
  type TopicsOfCluster,
} from '../consumer/group-step.ts'
import { idsOf } from '../consumer/subscriptions.ts'
import { hashOf } from '../consumer/target.ts'
import { byLeave, identityOf, memberLabel, memberRemoved, type Removal } from '../members/group-reporter.ts'
import {
  creationRecord,
  epochRecord,
  holdingRecord,
  memberTombstones,
  subscriberRecord,
  targetEpochRecord,
  targetRecord,
} from './group-records.ts'
import type { ShareGroupRules } from './rules.ts'
import { newMember, type ShareGroup, type ShareMember } from './share-group.ts'
import { assignSimply } from './simple-assignor.ts'

export type ShareHeartbeat = Pick<
  Heartbeat,
  'memberId' | 'memberEpoch' | 'rackId' | 'clientId' | 'clientHost' | 'topics'
>

export interface ShareSurroundings
  extends Pick<Surroundings, 'topics' | 'sizeMax' | 'heartbeatIntervalMs' | 'defersAssignment' | 'nowMs'> {
  readonly rules: ShareGroupRules
  /** Whether the cluster's topics or the initialized partitions may have changed since a heartbeat last checked them. */
  readonly hasNewTopics: boolean
}

type ShareStep = Omit<Step, 'timers'>

export function onHeartbeat(group: ShareGroup, heartbeat: ShareHeartbeat, around: ShareSurroundings): ShareStep {
  const { memberId, memberEpoch } = heartbeat
  const member = group.members.get(memberId)
  if (member === undefined && memberEpoch >= 0 && group.members.size >= around.sizeMax) {
    return refused(
      errorCode.GROUP_MAX_SIZE_REACHED,
      `The share group has reached its maximum capacity of ${around.sizeMax} members.`,
    )
  }
  if (memberEpoch === MEMBER_EPOCH.join) return advance(group, member ?? newMember(memberId), heartbeat, around)
  if (member === undefined)
    return refused(errorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.id}.`)
  if (memberEpoch < 0)
    return { answer: accepted(memberId, memberEpoch), ...onRemoval(group, member, byLeave(heartbeat), around.topics) }
  if (around.rules.acceptsEpoch(memberEpoch, member)) return advance(group, member, heartbeat, around)
  const message = `The member has epoch ${member.epoch}, not ${memberEpoch}. It must abandon all its partitions and rejoin.`
  return refused(errorCode.FENCED_MEMBER_EPOCH, message)
}

export function onRemoval(group: ShareGroup, member: ShareMember, removal: Removal, topics: TopicsOfCluster): Change {
  const generation = group.epoch + 1
  const hash = hashOf(group.subscriptions.topicsWithout([member.topics]), topics)
  const records = [...memberTombstones(group.id, member.id), epochRecord(group.id, generation, hash)]
  const removed = memberRemoved(member, removal)
  if (group.members.size > 1) return { records, reports: [removed, rebalance(generation, 'a member was removed')] }
  return {
    records: [...records, targetEpochRecord(group.id, generation)],
    reports: [removed, { type: 'GroupEmptied', groupType: 'share', generation }],
  }
}

function advance(
  group: ShareGroup,
  before: ShareMember,
  heartbeat: ShareHeartbeat,
  around: ShareSurroundings,
): ShareStep {
  const { id } = before
  const { clientId, clientHost } = heartbeat
  const topics = heartbeat.topics === null ? before.topics : sorted(heartbeat.topics)
  const said = { ...before, clientId, clientHost, topics, rackId: heartbeat.rackId ?? before.rackId }
  const isResubscribed = !isSameList(before.topics, topics)
  const records = group.isStored ? [] : [creationRecord(group.id)]
  const reports: GroupChange[] = group.members.has(id) ? [] : [{ type: 'MemberJoined', ...identityOf(said) }]
  if (isResubscribed || !isSameClient(before, said)) records.push(subscriberRecord(group.id, said))
  const reason = reasonToRebalance(group, said, isResubscribed, around)
  let { epoch } = group
  if (reason !== undefined) {
    records.push(epochRecord(group.id, ++epoch, hashOf(topicsWith(group, said), around.topics)))
    reports.push(rebalance(epoch, reason))
  }
  const target = targetOf(group, said, epoch, around)
  records.push(...target.records)
  let after = said
  // The member that notices a deleted topic loses it at once, even if the next target has to wait.
  const hasLostTopic =
    reason !== undefined && !isSameAssignment(before.assigned, ofTopics(before.assigned, topics, around.topics))
  if (isResubscribed || hasLostTopic || target.epoch !== before.epoch) {
    const previousEpoch = target.epoch === before.epoch ? before.previousEpoch : before.epoch
    after = { ...said, epoch: target.epoch, previousEpoch, assigned: ofTopics(target.ofMember, topics, around.topics) }
    records.push(holdingRecord(group.id, after))
    reports.push({ type: 'MemberReconciled', epoch: after.epoch, state: 'stable', ...identityOf(after) })
  }
  const isKnown =
    heartbeat.topics === null &&
    heartbeat.memberEpoch === before.epoch &&
    isSameAssignment(before.assigned, after.assigned)
  const { heartbeatIntervalMs } = around
  return {
    records,
    reports,
    answer: { ...accepted(id, after.epoch), heartbeatIntervalMs, assignment: isKnown ? undefined : after.assigned },
  }
}

function reasonToRebalance(
  group: ShareGroup,
  member: ShareMember,
  isResubscribed: boolean,
  { rules, topics, hasNewTopics }: ShareSurroundings,
): string | undefined {
  if (isResubscribed)
    return `${memberLabel(member)} ${group.members.has(member.id) ? 'changed its subscription' : 'joined'}`
  if (!hasNewTopics) return undefined
  const names = topicsWith(group, member)
  if (hashOf(names, topics) !== group.topicsHash)
    return 'subscribed topics were created, deleted or given more partitions'
  if (group.epoch > group.targetEpoch || !rules.assignsNewStates) return undefined
  const assigned = assignmentFrom([...group.targets.values()].flatMap(listed))
  return isSameAssignment(assigned, ofTopics(group.states.initialized, names, topics))
    ? undefined
    : 'new partitions are ready'
}

/** The target that the member follows now. It is computed if the group epoch is new. */
function targetOf(
  group: ShareGroup,
  member: ShareMember,
  epoch: number,
  { topics, defersAssignment, nowMs }: ShareSurroundings,
) {
  const previous = (id: string): Assignment => group.targets.get(id) ?? nothing()
  const records: GroupRecordInput[] = []
  if (epoch <= group.targetEpoch || defersAssignment)
    return { epoch: group.targetEpoch, records, ofMember: previous(member.id) }
  const applicants = Array.from(new Map(group.members).set(member.id, member), ([id, each]) => ({
    id,
    instanceId: null,
    topicIds: idsOf(each.topics, topics),
    target: previous(id),
  }))
  const targets = assignSimply(applicants, ofTopics(group.states.initialized, topicsWith(group, member), topics))
  for (const [id, target] of targets) {
    if (!group.targets.has(id) || !isSameAssignment(target, previous(id)))
      records.push(targetRecord(group.id, id, target))
  }
  records.push(targetEpochRecord(group.id, epoch, nowMs))
  return { epoch, records, ofMember: targets.get(member.id)! }
}

/** What the group subscribes to once this member is added or updated. */
function topicsWith(group: ShareGroup, { id, topics }: ShareMember): ReadonlySet<string> {
  const before = group.members.get(id)
  return new Set([...group.subscriptions.topicsWithout(before === undefined ? [] : [before.topics]), ...topics])
}

function ofTopics(partitions: Assignment, names: Iterable<string>, topics: TopicsOfCluster): Assignment {
  const ids = idsOf(names, topics)
  return where(partitions, (topicId) => ids.has(topicId))
}

function isSameClient(one: ShareMember, other: ShareMember): boolean {
  return one.rackId === other.rackId && one.clientId === other.clientId && one.clientHost === other.clientHost
}

function rebalance(generation: number, reason: string): GroupChange {
  return { type: 'RebalanceBegun', groupType: 'share', generation, reason }
}
