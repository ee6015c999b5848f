/**
 * Moves a member from its current assignment to its target, one step per heartbeat. First it revokes what it must lose,
 * in its old epoch. Then it moves to the target epoch and gets the partitions that are free. It gets the rest as other
 * members revoke them.
 *
 * Source: Kafka's `CurrentAssignmentBuilder`.
 */

import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { GroupChange } from '../../observe/group-events.ts'
import { identityOf } from '../members/group-reporter.ts'
import type { GroupRules } from '../rules.ts'
import { type Assignment, includes, joined, meets, nothing, type TopicPartitions, where } from './assignment.ts'
import { assignedIn } from './assignment-epochs.ts'
import { type ConsumerMember, memberState } from './consumer-group.ts'

export interface Reconciling {
  readonly rules: Pick<GroupRules, 'isFree' | 'hasGivenBack'>
  readonly targetEpoch: number
  readonly target: Assignment
  /** The partitions that the member reports as its own, or null if the request omits them. */
  readonly owned: readonly TopicPartitions[] | null
  /** The topics that it subscribes to. */
  readonly topicIds: ReadonlySet<Uuid>
  /** Whether its subscription has changed. */
  readonly hasNewTopics: boolean
  readonly ownerOf: (topicId: Uuid, partition: number) => string | undefined
}

/**
 * The member after this heartbeat, or the same object if nothing changes. Undefined if its stored state is unknown, so
 * that it must rejoin.
 */
export function reconciled(member: ConsumerMember, about: Reconciling): ConsumerMember | undefined {
  const { stable, revoking, waiting } = memberState
  switch (member.state) {
    case stable:
      if (member.epoch !== about.targetEpoch) return next(member, about)
      return about.hasNewTopics ? withoutUnsubscribed(member, about) : member
    case revoking:
      if (hasGivenBack(member.revoking, about)) return next(member, about)
      return about.hasNewTopics ? withoutUnsubscribed(member, about) : member
    case waiting:
      return next(member, about)
    default:
      return about.owned?.length === 0 ? next({ ...member, epoch: about.targetEpoch }, about) : undefined
  }
}

/** Whether the member has reached the target. */
export function isReconciled({ state, epoch }: ConsumerMember, targetEpoch: number): boolean {
  return state === memberState.stable && epoch === targetEpoch
}

/** The report that the member has a new current assignment. */
export function reconciliationOf(member: ConsumerMember): GroupChange {
  const { epoch } = member
  const state = (['stable', 'revoking', 'waiting'] as const)[member.state] ?? 'waiting'
  return { type: 'MemberReconciled', ...identityOf(member), epoch, state: epoch === MEMBER_EPOCH.away ? 'away' : state }
}

function next(member: ConsumerMember, about: Reconciling): ConsumerMember {
  const { rules, targetEpoch, topicIds, ownerOf } = about
  const target: Assignment = new Map([...about.target].filter(([topicId]) => topicIds.has(topicId)))
  const kept = where(member.assigned, (topicId, partition) => includes(target, topicId, partition))
  const revoking = where(member.assigned, (topicId, partition) => !includes(target, topicId, partition))
  if (revoking.size > 0 && !hasGivenBack(revoking, about)) {
    return { ...inEpoch(member, member.epoch), state: memberState.revoking, assigned: kept, revoking }
  }
  const missing = where(target, (topicId, partition) => !includes(kept, topicId, partition))
  // A partition that the member itself has just revoked can be reassigned to it at once.
  const free = where(
    missing,
    (topicId, partition) => includes(member.revoking, topicId, partition) || rules.isFree(ownerOf(topicId, partition)),
  )
  return {
    ...inEpoch(member, targetEpoch),
    state: sizeOf(free) === sizeOf(missing) ? memberState.stable : memberState.waiting,
    assigned: joined(kept, free),
    revoking: nothing(),
    assignmentEpochs: assignedIn(targetEpoch, free, member.assignmentEpochs),
  }
}

/** Revokes the partitions of topics that the member no longer subscribes to, regardless of its target. */
function withoutUnsubscribed(member: ConsumerMember, about: Reconciling): ConsumerMember {
  const isRead = (topicId: Uuid): boolean => about.topicIds.has(topicId)
  const assigned = where(member.assigned, isRead)
  if (sizeOf(assigned) === sizeOf(member.assigned)) return member
  const revoking = joined(
    member.revoking,
    where(member.assigned, (topicId) => !isRead(topicId)),
  )
  const reduced = { ...inEpoch(member, member.epoch), assigned }
  return hasGivenBack(revoking, about) ? reduced : { ...reduced, state: memberState.revoking, revoking }
}

function hasGivenBack(revoking: Assignment, { rules, owned }: Reconciling): boolean {
  return rules.hasGivenBack(owned === null ? undefined : meets(owned, revoking))
}

/** The previous epoch is kept, because the response with the new one may be lost. */
function inEpoch(member: ConsumerMember, epoch: number): ConsumerMember {
  return { ...member, epoch, previousEpoch: member.epoch }
}

function sizeOf(assignment: Assignment): number {
  let size = 0
  for (const partitions of assignment.values()) size += partitions.size
  return size
}
