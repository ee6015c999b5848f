/**
 * A static member that comes back: it takes the place of its last life, with a new id, and whoever still uses the old one is
 * fenced (KIP-345). A stable group does not rebalance for that (KIP-814), but puts the new id on record first.
 *
 * Source: Kafka's `GroupMetadataManager.updateStaticMemberThenRebalanceOrCompleteJoin`.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { ClassicGroup, ClassicMember } from './classic-group.ts'
import type { GroupWrite, JoinAnswer, JoinRequest } from './group-events.ts'
import { chooseProtocol } from './group-protocols.ts'
import { metadataToWrite } from './group-record.ts'
import { andThen, refuseWaiting, type Step, type Surroundings, sessionOf, unchanged } from './group-step.ts'
import { joinedAnswer, joinedMembers, rebalance } from './rebalance.ts'

type Replacement = Extract<GroupWrite, { readonly reason: 'replaced' }>

/** The member with the id `previousId` is another life of who joins now. */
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
  )
  return andThen(replaced, (next) => {
    // While the leader assigns, it assigns to the old id: the new one would get nothing.
    if (next.phase.kind !== 'stable' || chooseProtocol(next) !== next.protocol) return rebalance(next, around)
    const assignments = new Map([...next.members.values()].map(({ id, assignment }) => [id, assignment]))
    const { generation } = next
    const write: Replacement = { reason: 'replaced', generation, memberId: freshId, previous, canSkipAssignment }
    return unchanged(next, { type: 'write', write, metadata: metadataToWrite(next, assignments) })
  })
}

/** The new id is on record, or may not be: then the old one is valid again. A rebalance that began meanwhile answers. */
export function onReplaced(group: ClassicGroup, write: Replacement, error: ErrorCode): Step {
  const member = group.members.get(write.memberId)
  const isOver = group.phase.kind !== 'stable' || group.generation !== write.generation
  if (isOver || member?.joining === undefined) return unchanged(group)
  const { joining: token, id, sessionTimeoutMs } = member
  const { previous, canSkipAssignment } = write
  const answer = joinedAnswer(group, member)
  const isLeader = group.leaderId === id
  // Who cannot skip the assignment is told that its old life leads, so that it does not assign.
  const leaderId = isLeader && !canSkipAssignment ? previous.id : answer.leaderId
  if (error !== errorCode.NONE) {
    const restored = inPlaceOf(group, id, { ...previous, joining: undefined, syncing: undefined })
    const refusal: JoinAnswer = { ...answer, error, memberId: '', leaderId, members: [] }
    return unchanged(
      restored,
      { type: 'answer', token, answer: refusal },
      { type: 'cancel-timer', timer: { memberId: id } },
      sessionOf(previous.id, previous.sessionTimeoutMs),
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

/** The group with another member where one was. */
function inPlaceOf(group: ClassicGroup, id: string, member: ClassicMember): ClassicGroup {
  const members = new Map([...group.members].map(([key, each]) => (key === id ? [member.id, member] : [key, each])))
  return { ...group, members, leaderId: group.leaderId === id ? member.id : group.leaderId }
}
