/**
 * JoinGroup for a consumer group. The response comes at once, with the member's epoch as the generation. It names no
 * leader, because the coordinator assigns. The member gets its assignment from SyncGroup.
 *
 * Source: Kafka's `GroupMetadataManager.classicGroupJoinToConsumerGroup`.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { CONSUMERS } from '../classic/consumer-metadata.ts'
import type { JoinAnswer, JoinRequest } from '../classic/group-events.ts'
import { failedJoin } from '../classic/group-step.ts'
import { type Subscription, subscriptionIn } from '../consumer/classic-subscription.ts'
import { type ConsumerGroup, type ConsumerMember, newMember, sorted } from '../consumer/consumer-group.ts'
import { downgrade, type Remaining } from '../consumer/downgrade.ts'
import type { GroupTimer, Step, Surroundings } from '../consumer/group-step.ts'
import { type Advance, advanced } from '../consumer/heartbeat.ts'
import { type Identified, isFullFor, nextIncarnation, staticMember } from '../consumer/membership.ts'
import { isReconciled } from '../consumer/reconciling.ts'
import { membersWith } from '../consumer/target.ts'
import { memberReplaced } from '../members/group-reporter.ts'

/** `hasNewTopics`: the cluster's topics may have changed since the group last checked them. */
export function onJoin(
  group: ConsumerGroup,
  request: JoinRequest,
  hasNewTopics: boolean,
  around: Surroundings,
): Step<JoinAnswer> {
  const { memberId, instanceId, freshId, canJoinAgain, protocols } = request
  const refuse = (error: ErrorCode, id = '') => ({ records: [], timers: [], answer: failedJoin(error, id) })
  const { mayUpgrade, mayDowngrade } = around.migration
  if (!mayUpgrade && !mayDowngrade) return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  if (isFullFor(group, request, around.sizeMax)) return refuse(errorCode.GROUP_MAX_SIZE_REACHED)
  if (!isCompatible(group, request)) return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  const isToJoinAgain = memberId === '' && instanceId === null && canJoinAgain
  if (isToJoinAgain) return refuse(errorCode.MEMBER_ID_REQUIRED, freshId)
  const identified = identify(group, request)
  if (typeof identified === 'number') return refuse(identified)
  const subscription = subscriptionIn(protocols, around.topics)
  if (subscription === undefined) return refuse(errorCode.INCONSISTENT_GROUP_PROTOCOL)
  const news = { said: updated(identified.member, request, subscription), owned: subscription.owned, hasNewTopics }
  const next = advanced(group, identified, news, around)
  if (next === undefined) return refuse(errorCode.UNKNOWN_SERVER_ERROR)
  const joined = (generation: number, protocol: string | null): JoinAnswer => ({
    kind: 'join',
    error: errorCode.NONE,
    memberId: next.member.id,
    generation,
    protocolType: CONSUMERS,
    protocol,
    leaderId: '',
    skipAssignment: false,
    members: [],
  })
  const replacesConsumer = instanceId !== null && group.memberOfInstance(instanceId)?.classic === null
  const isLast = replacesConsumer && group.members.size - group.classicMembers === 1
  const remaining = isLast ? remainingWith(group, identified, next, around) : undefined
  const change = remaining && downgrade(group, remaining, around)
  if (remaining !== undefined && change?.classic !== undefined) {
    // If the group must rebalance, the member gets its old epoch. It then sees a different generation and rejoins.
    const { epoch } = remaining.isSettled ? next.member : identified.member
    const replaced = group.members.get(identified.replacedId ?? '')
    const reports = [
      ...(replaced === undefined ? [] : memberReplaced(replaced, next.member)),
      ...(change.reports ?? []),
    ]
    return { ...change, reports, timers: [], answer: joined(epoch, change.classic.protocol) }
  }
  return {
    ...next.change,
    timers: [...next.change.timers, ...awaitSync(next.member.id, request.rebalanceTimeoutMs)],
    answer: joined(next.member.epoch, protocols[0]!.name),
  }
}

/** Whether the request has a protocol that all classic members support. */
function isCompatible(group: ConsumerGroup, { protocolType, protocols }: JoinRequest): boolean {
  if (protocolType !== CONSUMERS) return false
  return protocols.some(({ name }) => group.allClassicMembersSupport(name))
}

/** Returns the joining member, or the error if its member id does not belong to its instance id. */
function identify(group: ConsumerGroup, { memberId, instanceId, freshId }: JoinRequest): Identified | ErrorCode {
  const id = memberId === '' ? freshId : memberId
  if (instanceId !== null) {
    if (memberId !== '') {
      const member = staticMember(group, { memberId, instanceId })
      return 'answer' in member ? member.answer.error : { member, replacedId: undefined }
    }
    const owner = group.memberOfInstance(instanceId)
    if (owner !== undefined) return nextIncarnation(owner, id)
  }
  return { member: group.members.get(id) ?? newMember(id), replacedId: undefined }
}

/**
 * Applies the fields of a JoinGroup to a member. It cannot name a server-side assignor, so the member keeps its vote, and a rolling
 * downgrade moves no partition.
 */
function updated(member: ConsumerMember, request: JoinRequest, { topics, rackId }: Subscription): ConsumerMember {
  const { instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request
  return {
    ...member,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    topics: sorted(topics),
    pattern: '',
    instanceId: instanceId ?? member.instanceId,
    rackId,
    classic: { sessionTimeoutMs, protocols },
  }
}

/** The records of the join are not written, so the target from before it counts. */
function remainingWith(
  group: ConsumerGroup,
  { replacedId }: Identified,
  { member, epoch }: Advance,
  { rules }: Surroundings,
): Remaining {
  const members = membersWith(group, member, replacedId)
  return {
    members,
    isSettled:
      rules.isTargetCurrent(group.targetEpoch, epoch) && members.every((each) => isReconciled(each, group.epoch)),
  }
}

/** The member has joined in time and must now send SyncGroup. */
function awaitSync(memberId: string, delayMs: number): readonly GroupTimer[] {
  return [
    { kind: 'join', memberId, delayMs: undefined },
    { kind: 'sync', memberId, delayMs },
  ]
}
