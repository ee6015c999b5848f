/**
 * Handles a heartbeat of the consumer protocol: it adds or updates the member, and moves it towards its target
 * assignment.
 *
 * A change of a subscription, of the topics or of the assignor bumps the group epoch. A new epoch needs a new target assignment, which the
 * member is then reconciled with. Source: Kafka's `GroupMetadataManager.consumerGroupHeartbeat`.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { isSameList } from '../../../world/same-list.ts'
import type { GroupChange } from '../../observe/group-events.ts'
import { areSameProtocols } from '../classic/group-protocols.ts'
import { identityOf, memberLabel, memberReplaced } from '../members/group-reporter.ts'
import { isSameAssignment } from './assignment.ts'
import type { ClassicSide, ConsumerGroup, ConsumerGroupRecordInput, ConsumerMember } from './consumer-group.ts'
import { sorted } from './consumer-group.ts'
import { groupRecord, holdingRecord, memberTombstones, subscriberRecord, targetRecord } from './group-records.ts'
import { accepted, type GroupTimer, type Heartbeat, refused, type Step, type Surroundings } from './group-step.ts'
import { type Identified, identify, isFullFor } from './membership.ts'
import { patternProblem } from './patterns.ts'
import { isReconciled, reconciled, reconciliationOf } from './reconciling.ts'
import { idsOf, type Resubscription, resubscription, subscriptionAfter, topicsReadBy } from './subscriptions.ts'
import { assignorOf, epochToReach, hashOf, newTarget } from './target.ts'

/** `hasNewTopics`: the cluster's topics may have changed since the group last checked them. */
export function onHeartbeat(
  group: ConsumerGroup,
  heartbeat: Heartbeat,
  hasNewTopics: boolean,
  around: Surroundings,
): Step {
  const { memberId, memberEpoch, owned } = heartbeat
  if (isFullFor(group, heartbeat, around.sizeMax)) {
    const message = `The consumer group has reached its maximum capacity of ${around.sizeMax} members.`
    return refused(errorCode.GROUP_MAX_SIZE_REACHED, message)
  }
  const identified = identify(group, heartbeat, around.rules)
  if ('answer' in identified) return identified
  const before = identified.member
  const isFromScratch = memberEpoch === MEMBER_EPOCH.join && around.rules.joinsFromScratch
  const said = updated(isFromScratch ? withoutSubscription(before) : before, heartbeat)
  const problem = patternProblem(said.pattern, group, around.patterns)
  if (problem !== undefined) return refused(errorCode.INVALID_REGULAR_EXPRESSION, problem)
  const next = advanced(group, identified, { said, owned, hasNewTopics }, around)
  if (next === undefined) {
    const message =
      'The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.'
    return refused(errorCode.FENCED_MEMBER_EPOCH, message)
  }
  const { member: after, change } = next
  const hasSubscription = heartbeat.topics !== null || heartbeat.pattern !== null
  const isFull =
    memberEpoch === MEMBER_EPOCH.join || (heartbeat.rebalanceTimeoutMs !== -1 && hasSubscription && owned !== null)
  return {
    ...change,
    answer: {
      ...accepted(memberId, after.epoch),
      heartbeatIntervalMs: around.heartbeatIntervalMs,
      assignment: isFull || !isSameAssignment(before.assigned, after.assigned) ? after.assigned : undefined,
    },
  }
}

/** The content of a heartbeat or of a classic member's JoinGroup. */
export interface News {
  /** The member with the fields of the request applied. */
  readonly said: ConsumerMember
  /** The partitions that it reports as its own, or null if the request omits them. */
  readonly owned: Heartbeat['owned']
  readonly hasNewTopics: boolean
}

/** The updated member, with the change to its group. */
export interface Advance {
  readonly member: ConsumerMember
  /** The group epoch after the change. */
  readonly epoch: number
  readonly change: Pick<Step, 'records' | 'timers' | 'reports'>
}

/**
 * Updates the group and reconciles the member. Returns undefined if the member's stored state is unknown, so that it
 * must rejoin.
 */
export function advanced(
  group: ConsumerGroup,
  identified: Identified,
  { said, owned, hasNewTopics }: News,
  around: Surroundings,
): Advance | undefined {
  const before = identified.member
  const reads = resubscription(before, said, group)
  const epoch = epochWith(group, { ...identified, member: said }, reads, hasNewTopics, around)
  const targetEpoch = epochToReach(group, around, epoch.value)
  const target =
    targetEpoch > group.targetEpoch
      ? newTarget(group, targetEpoch, { ...identified, member: said }, around)
      : { records: [], ofMember: group.targetOf(identified.replacedId ?? said.id) }
  const member =
    !reads.isNew && isReconciled(said, targetEpoch)
      ? said
      : reconciled(said, {
          rules: around.rules,
          targetEpoch,
          target: target.ofMember,
          owned,
          hasNewTopics: reads.isNew,
          topicIds: idsOf(topicsReadBy([said], group.matches), around.topics),
          ownerOf: (topicId, partition) => group.ownerOf(topicId, partition),
        })
  if (member === undefined) return undefined
  const isKnown = identified.replacedId === undefined && group.members.has(said.id)
  const hasNewHolding = !isKnown || !isSameHolding(before, member)
  const change = {
    records: [
      ...replacement(group, identified),
      ...(isKnown && isSameSubscriber(before, said) ? [] : [subscriberRecord(group.id, said)]),
      ...epoch.records,
      ...target.records,
      ...(hasNewHolding ? [holdingRecord(group.id, member)] : []),
    ],
    timers: [sessionOf(member, around), ...(hasNewHolding ? rebalanceOf(member) : [])],
    reports: [
      ...reportsOf(group, { ...identified, member }, reads, epoch.value),
      ...(hasNewHolding ? [reconciliationOf(member)] : []),
    ],
  }
  return { member, epoch: epoch.value, change }
}

function reportsOf(
  group: ConsumerGroup,
  { member, replacedId }: Identified,
  reads: Resubscription,
  epoch: number,
): readonly GroupChange[] {
  const reports: GroupChange[] = []
  if (replacedId !== undefined) reports.push(...memberReplaced(group.members.get(replacedId)!, member))
  else if (!group.members.has(member.id)) reports.push({ type: 'MemberJoined', ...identityOf(member) })
  if (epoch === group.epoch) return reports
  let reason = 'subscribed topics were created, deleted or given more partitions'
  const before = group.members.get(replacedId ?? member.id)
  if (before === undefined) reason = `${memberLabel(member)} joined`
  else if (reads.isKnown) reason = `${memberLabel(member)} changed its subscription`
  else if (member.assignor !== before.assignor)
    reason = `${memberLabel(member)} asked for the ${member.assignor} assignor`
  return [...reports, { type: 'RebalanceBegun', groupType: 'consumer', generation: epoch, reason }]
}

/** The timers of a loaded group. Every member gets a full session, because the time of its last heartbeat is not known. */
export function onStarted(group: ConsumerGroup, around: Pick<Surroundings, 'sessionTimeoutMs'>): readonly GroupTimer[] {
  return [...group.members.values()].flatMap((member) => [sessionOf(member, around), ...rebalanceOf(member)])
}

/** Restarts the session timer of a member. */
export function sessionOf(
  { id: memberId, classic }: ConsumerMember,
  { sessionTimeoutMs }: Pick<Surroundings, 'sessionTimeoutMs'>,
): GroupTimer {
  return { kind: 'session', memberId, delayMs: classic?.sessionTimeoutMs ?? sessionTimeoutMs }
}

/** The deadline for revoking partitions. A classic member revokes by rejoining, which has its own timer. */
function rebalanceOf({ id: memberId, revoking, rebalanceTimeoutMs, classic }: ConsumerMember): readonly GroupTimer[] {
  return revoking.size === 0 || classic !== null ? [] : [{ kind: 'rebalance', memberId, delayMs: rebalanceTimeoutMs }]
}

function withoutSubscription(member: ConsumerMember): ConsumerMember {
  return { ...member, topics: [], pattern: '', assignor: null, rackId: null }
}

/** Applies the fields of a heartbeat to a member. */
function updated(member: ConsumerMember, heartbeat: Heartbeat): ConsumerMember {
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, topics, pattern, assignor } = heartbeat
  return {
    ...member,
    clientId,
    clientHost,
    instanceId: instanceId ?? member.instanceId,
    rackId: rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topics: topics === null ? member.topics : sorted(topics),
    pattern: pattern ?? member.pattern,
    assignor: assignor ?? member.assignor,
    classic: null,
  }
}

/** The epoch of the group after this heartbeat, and the records that raise it and delete unused patterns. */
function epochWith(
  group: ConsumerGroup,
  { member, replacedId }: Identified,
  reads: Resubscription,
  hasNewTopics: boolean,
  { topics, assignors }: Surroundings,
): { readonly value: number; readonly records: readonly ConsumerGroupRecordInput[] } {
  const hasNewAssignor = assignorOf(group, assignors, { member, replacedId }) !== assignorOf(group, assignors)
  const isRaised = reads.isKnown || hasNewAssignor || group.epoch === 0
  const after = reads.isNew
    ? subscriptionAfter(group, new Set([member.id, replacedId ?? member.id]), member)
    : undefined
  const same = { value: group.epoch, records: after?.tombstones ?? [] }
  if (!isRaised && !hasNewTopics) return same
  const hash = hashOf(after?.topics ?? group.topics.keys(), topics)
  if (!isRaised && hash === group.topicsHash) return same
  const value = group.epoch + 1
  return { value, records: [...same.records, groupRecord(group.id, value, hash)] }
}

/** Moves the target of a static member to its new id, and removes the old id. */
function replacement(group: ConsumerGroup, { member, replacedId }: Identified): readonly ConsumerGroupRecordInput[] {
  if (replacedId === undefined) return []
  return [...memberTombstones(group.id, replacedId), targetRecord(group.id, member.id, group.targetOf(replacedId))]
}

function isSameSubscriber(one: ConsumerMember, other: ConsumerMember): boolean {
  return (
    one.instanceId === other.instanceId &&
    one.rackId === other.rackId &&
    one.clientId === other.clientId &&
    one.clientHost === other.clientHost &&
    one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
    one.assignor === other.assignor &&
    one.pattern === other.pattern &&
    isSameList(one.topics, other.topics) &&
    isSameClassicSide(one.classic, other.classic)
  )
}

function isSameClassicSide(one: ClassicSide | null, other: ClassicSide | null): boolean {
  if (one === null || other === null) return one === other
  return one.sessionTimeoutMs === other.sessionTimeoutMs && areSameProtocols(one.protocols, other.protocols)
}

function isSameHolding(one: ConsumerMember, other: ConsumerMember): boolean {
  return (
    one.epoch === other.epoch &&
    one.previousEpoch === other.previousEpoch &&
    one.state === other.state &&
    isSameAssignment(one.assigned, other.assigned) &&
    isSameAssignment(one.revoking, other.revoking)
  )
}
