/**
 * A static member that restarts replaces its previous incarnation under a new member id, and the old id is fenced
 * (KIP-345). A stable group does not rebalance for this (KIP-814), but it persists the new id before it responds.
 * Unlike in Kafka, it does rebalance if a consumer returns with other topics, because nobody would read the new ones.
 *
 * Source: Kafka's `GroupMetadataManager.updateStaticMemberThenRebalanceOrCompleteJoin`.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { isSameList } from '../../../world/same-list.ts'
import { identityOf, memberLabel, memberRemoved, memberReplaced } from '../members/group-reporter.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { CONSUMERS, readSubscription } from './consumer-metadata.ts'
import type { GroupEffect, GroupWrite, JoinAnswer, JoinRequest } from './group-events.ts'
import { chooseProtocol, metadataOf } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import { andThen, refuseWaiting, reported, type Step, type Surroundings, sessionOf, unchanged } from './group-step.ts'
import { joinedAnswer, joinedMembers, rebalance } from './rebalance.ts'

type Replacement = Extract<GroupWrite, { readonly reason: 'replaced' }>

/** Replaces the member `previousId` with the sender of the request, which has the same instance id. */
export function replaceStaticMember(
  group: ClassicGroup,
  previousId: string,
  token: number,
  request: JoinRequest,
  around: Surroundings,
): Step {
  const previous = group.members.get(previousId)!
  const { freshId, protocols, rebalanceTimeoutMs, sessionTimeoutMs, canSkipAssignment } = request
  const member = {
    ...previous,
    id: freshId,
    protocols,
    rebalanceTimeoutMs,
    sessionTimeoutMs,
    joining: token,
    syncing: undefined,
    isNew: false,
  }
  const replaced = unchanged(
    inPlaceOf(group, previousId, member),
    ...refuseWaiting(previous, errorCode.FENCED_INSTANCE_ID),
    { type: 'cancel-timer', timer: { memberId: previousId } },
    sessionOf(freshId, sessionTimeoutMs),
    ...memberReplaced(previous, member).map(reported),
  )
  return andThen(replaced, (next) => {
    const why = reasonToRebalance(next, previous, member, around)
    if (why !== undefined) return rebalance(next, `static ${memberLabel(member)} rejoined ${why}`, around)
    const assignments = new Map([...next.members.values()].map(({ id, assignment }) => [id, assignment]))
    const { generation } = next
    const write: Replacement = { reason: 'replaced', generation, memberId: freshId, previous, canSkipAssignment }
    return unchanged(next, { type: 'write', write, metadata: metadataToWrite(next, assignments) })
  })
}

function reasonToRebalance(
  group: ClassicGroup,
  previous: ClassicMember,
  member: ClassicMember,
  { rules }: Surroundings,
): string | undefined {
  // A leader that is assigning uses the old id, so the new id would get nothing without another rebalance.
  if (group.phase.kind !== 'stable') return 'before the assignment was complete'
  if (chooseProtocol(group.members) !== group.protocol) return 'with other protocols'
  const before = topicsOf(previous, group)
  const after = topicsOf(member, group)
  return rules.keepsAssignment(!isSameList(before, after)) ? undefined : 'with other topics'
}

/**
 * The sorted topics of a consumer. The rest of its metadata, such as its owned partitions, changes with every restart. Metadata that
 * is not a subscription has no topics.
 */
function topicsOf(member: ClassicMember, { protocolType, protocol }: ClassicGroup): readonly string[] {
  const metadata = protocolType === CONSUMERS ? metadataOf(member, protocol) : undefined
  return [...new Set(metadata && readSubscription(metadata)?.topics)].sort()
}

/**
 * The write of the new id has ended. The old id is restored only if nothing was appended: after a timeout the record is in the log
 * and may still be committed. If a rebalance has started meanwhile, it sends the response.
 */
export function onReplaced(group: ClassicGroup, write: Replacement, error: ErrorCode): Step {
  const member = group.members.get(write.memberId)
  const isOver = group.phase.kind !== 'stable' || group.generation !== write.generation
  if (isOver || member?.joining === undefined) return unchanged(group)
  const { joining: token, id, sessionTimeoutMs } = member
  const { previous, canSkipAssignment } = write
  const answer = joinedAnswer(group, member)
  const isLeader = group.leaderId === id
  // A client that cannot skip the assignment gets its old id as the leader, so that it does not assign.
  const leaderId = isLeader && !canSkipAssignment ? previous.id : answer.leaderId
  if (error !== errorCode.NONE) {
    const refusal: JoinAnswer = { ...answer, error, memberId: '', leaderId, members: [] }
    const kept = error === errorCode.COORDINATOR_NOT_AVAILABLE ? member : previous
    return unchanged(
      inPlaceOf(group, id, { ...kept, joining: undefined, syncing: undefined }),
      ...(kept === member ? [] : restoration(previous, member)),
      { type: 'answer', token, answer: refusal },
      { type: 'cancel-timer', timer: { memberId: id } },
      sessionOf(kept.id, kept.sessionTimeoutMs),
    )
  }
  const skipAssignment = isLeader && canSkipAssignment
  const members = skipAssignment ? joinedMembers(group) : []
  const settled = inPlaceOf(group, id, { ...member, joining: undefined })
  return unchanged(
    settled,
    { type: 'answer', token, answer: { ...answer, leaderId, skipAssignment, members } },
    sessionOf(id, sessionTimeoutMs),
  )
}

function restoration(previous: ClassicMember, member: ClassicMember): readonly GroupEffect[] {
  return [
    reported(memberRemoved(member, { cause: 'write-failure', reason: 'its id could not be stored' })),
    reported({ type: 'MemberJoined', ...identityOf(previous), replacedId: member.id }),
  ]
}

/** Replaces the member with this id. If it was the leader, so is its replacement. */
function inPlaceOf(group: ClassicGroup, id: string, member: ClassicMember): ClassicGroup {
  if (id !== member.id) group.members.delete(id)
  group.members.set(member)
  return { ...group, leaderId: group.leaderId === id ? member.id : group.leaderId }
}
