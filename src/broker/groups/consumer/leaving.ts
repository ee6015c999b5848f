/**
 * Removes members that leave, whose session expires, or that do not revoke partitions in time. Their partitions become
 * free, and the next heartbeat of another member reassigns them.
 *
 * Source: Kafka's `GroupMetadataManager.consumerGroupLeave`, `consumerGroupFenceMember`.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { LeaveAnswer, LeavingMember, MemberName } from '../classic/group-events.ts'
import { byLeave, byTimeout, memberLabel, memberRemoved, type Removal } from '../members/group-reporter.ts'
import { nothing } from './assignment.ts'
import { assignedIn } from './assignment-epochs.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import { downgrade, mayDowngradeWith } from './downgrade.ts'
import { groupRecord, holdingRecord, memberTombstones, targetEpochRecord } from './group-records.ts'
import {
  accepted,
  type Change,
  type GroupTimer,
  type Heartbeat,
  refused,
  type Step,
  type Surroundings,
} from './group-step.ts'
import { staticMember } from './membership.ts'
import { reconciliationOf } from './reconciling.ts'
import { subscriptionAfter } from './subscriptions.ts'
import { hashOf } from './target.ts'

/** Handles a heartbeat with a negative epoch. */
export function onLeave(group: ConsumerGroup, heartbeat: Heartbeat, around: Surroundings): Step {
  const { memberId, memberEpoch, instanceId } = heartbeat
  const member = instanceId === null ? group.members.get(memberId) : staticMember(group, heartbeat)
  if (member === undefined) {
    return refused(errorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.id}.`)
  }
  if ('answer' in member) return member
  const answer = accepted(memberId, memberEpoch)
  if (memberEpoch !== MEMBER_EPOCH.away) {
    return { ...removed(group, new Map([[member, byLeave({ memberId })]]), around), timers: [], answer }
  }
  // A static member keeps its partitions until its session expires. Its next incarnation has them from epoch 0 on.
  const away = {
    ...member,
    epoch: MEMBER_EPOCH.away,
    revoking: nothing(),
    assignmentEpochs: assignedIn(0, member.assigned),
  }
  return { records: [holdingRecord(group.id, away)], timers: [], answer, reports: [reconciliationOf(away)] }
}

/** Handles LeaveGroup from members or from an administrator. Each named member gets its own error code. */
export function onRemoval(
  group: ConsumerGroup,
  names: readonly LeavingMember[],
  around: Surroundings,
): Change & Pick<LeaveAnswer, 'members'> {
  const reasons = new Map<ConsumerMember, Removal>()
  const members = names.map((request) => {
    const { memberId, instanceId } = request
    const member = named(group, request)
    if ('answer' in member) return { memberId, instanceId, error: member.answer.error }
    reasons.set(member, byLeave(request))
    return { memberId, instanceId, error: errorCode.NONE }
  })
  return { ...(reasons.size === 0 ? { records: [] } : removed(group, reasons, around)), members }
}

function named(group: ConsumerGroup, { memberId, instanceId }: MemberName): ConsumerMember | Step {
  if (instanceId === null) return group.members.get(memberId) ?? refused(errorCode.UNKNOWN_MEMBER_ID)
  return staticMember(group, { memberId: memberId || (group.memberOfInstance(instanceId)?.id ?? ''), instanceId })
}

/** Removes the members and bumps the epoch, or downgrades the group if only classic members remain. */
function removed(group: ConsumerGroup, reasons: ReadonlyMap<ConsumerMember, Removal>, around: Surroundings): Change {
  const leaving = [...reasons.keys()]
  const memberIds = new Set(leaving.map(({ id }) => id))
  const reports = [...reasons].map(([member, removal]) => memberRemoved(member, removal))
  const remaining = group.members.size - leaving.length
  const remainingClassic = group.classicMembers - leaving.filter(({ classic }) => classic !== null).length
  if (remaining === remainingClassic && mayDowngradeWith(remaining, around.migration)) {
    const members = [...group.members.values()].filter(({ id }) => !memberIds.has(id))
    const classic = downgrade(group, { members, isSettled: false }, around)
    if (classic !== undefined) return { ...classic, reports: [...reports, ...(classic.reports ?? [])] }
  }
  const { topics, tombstones } = subscriptionAfter(group, memberIds)
  const epoch = around.rules.epochWithout(group.epoch)
  const who = leaving.length === 1 ? `${memberLabel(leaving[0]!)} was` : `${leaving.length} members were`
  return {
    records: [
      ...leaving.flatMap(({ id }) => memberTombstones(group.id, id)),
      ...tombstones,
      groupRecord(group.id, epoch, hashOf(topics, around.topics)),
      ...(remaining === 0 ? [targetEpochRecord(group.id, epoch)] : []),
    ],
    reports: [
      ...reports,
      remaining === 0
        ? { type: 'GroupEmptied', groupType: 'consumer', generation: epoch }
        : { type: 'RebalanceBegun', groupType: 'consumer', generation: epoch, reason: `${who} removed` },
    ],
  }
}

/** A timer has fired. The member is removed if the timer still applies to it. */
export function onTimeout(
  group: ConsumerGroup,
  { kind, memberId }: Pick<GroupTimer, 'kind' | 'memberId'>,
  around: Surroundings,
): Change {
  const member = group.members.get(memberId)
  const isClassic = member?.classic != null
  const isOver = {
    session: true,
    rebalance: !isClassic && (member?.revoking.size ?? 0) > 0,
    join: isClassic,
    sync: isClassic,
  }
  if (member === undefined || !isOver[kind]) return { records: [] }
  const sessionMs = member.classic?.sessionTimeoutMs ?? around.sessionTimeoutMs
  const removal = byTimeout(kind, kind === 'session' ? sessionMs : member.rebalanceTimeoutMs)
  return removed(group, new Map([[member, removal]]), around)
}
