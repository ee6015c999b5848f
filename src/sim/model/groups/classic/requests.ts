/** How a classic group must treat the requests of members: which errors apply, and what an accepted request changes. */

import { errorCode } from '../../../../protocol/errors.ts'
import { applicable, type Call, fail } from '../call.ts'
import { identityErrors, leaveErrors, refuse } from '../identity.ts'
import type { Term } from '../term.ts'
import { areSameProtocols, type ClassicGroup, type ClassicMember } from './classic-group.ts'
import { completeJoin, completeSync } from './responses.ts'

/** The shortest time that a coordinator waits again if only absent static members are left. */
const WAIT_AGAIN_MS = 1000

export function join(term: Term, group: ClassicGroup, call: Call<'JoinGroup'>): void {
  const { memberId, groupInstanceId: instanceId, protocolType, protocols } = call.body
  const isCompatible =
    group.phase === 'Empty'
      ? protocolType !== '' && protocols.length > 0
      : protocolType === group.protocolType && protocols.some(({ name }) => group.allSupport(name))
  const isPending = group.pendingIds.has(memberId)
  const errors = applicable(
    [isFull(term, group, memberId), errorCode.GROUP_MAX_SIZE_REACHED],
    [!isCompatible, errorCode.INCONSISTENT_GROUP_PROTOCOL],
    [isPending && instanceId !== null, errorCode.UNKNOWN_SERVER_ERROR],
  )
  const ofSender = memberId === '' || isPending ? [] : identityErrors(group.all, memberId, instanceId)
  if (refuse(call, ofSender, errors)) return
  if (memberId === '' && instanceId === null && call.version >= 4) return fail(call, errorCode.MEMBER_ID_REQUIRED)
  call.waitsFor = 'members'
  const member = group.members.get(memberId)
  // The coordinator chooses the id of a new member, and reports it.
  if (member === undefined) return
  const isChanged = !areSameProtocols(member.protocols, protocols)
  const asksForRebalance = isChanged || (group.phase === 'Stable' && group.leaderId === memberId)
  if (group.phase !== 'PreparingRebalance' && !asksForRebalance) return completeJoin(group, member, call)
  fail(member.join, errorCode.REBALANCE_IN_PROGRESS)
  noteJoin(term, group)
  Object.assign(member, fieldsOfJoin(call))
  group.needsRebalance(`${member.clientId} rejoined ${isChanged ? 'with other metadata' : 'as the leader'}`)
}

/** While members rejoin, only those that have rejoined count towards `group.max.size`. */
function isFull(term: Term, group: ClassicGroup, memberId: string): boolean {
  const counted = group.all.filter((member) => group.phase !== 'PreparingRebalance' || member.join !== undefined)
  return counted.length >= term.node.setting('group.max.size') && !counted.some(({ id }) => id === memberId)
}

export function fieldsOfJoin(
  call: Call<'JoinGroup'>,
): Pick<ClassicMember, 'sessionMs' | 'rebalanceMs' | 'protocols' | 'join'> {
  const { sessionTimeoutMs: sessionMs, rebalanceTimeoutMs, protocols } = call.body
  return { sessionMs, rebalanceMs: call.version === 0 ? sessionMs : rebalanceTimeoutMs, protocols, join: call }
}

/** A rebalance that found no joined member at its deadline waits for one more period. */
export function noteJoin(term: Term, { joinDeadline, all, rebalanceMs }: ClassicGroup): void {
  if (joinDeadline === undefined) return
  joinDeadline.longestMs = Math.max(joinDeadline.longestMs, rebalanceMs)
  if (all.some((member) => member.join !== undefined) || !term.mayHaveExpired(joinDeadline.earliest)) return
  joinDeadline.latest = term.deadline(Math.max(joinDeadline.longestMs, joinDeadline.latest.ms, WAIT_AGAIN_MS))
}

export function sync(term: Term, group: ClassicGroup, call: Call<'SyncGroup'>): void {
  const { memberId, protocolType, protocolName } = call.body
  const isOther = (asked: string | null, known: string | null) => asked !== null && known !== null && asked !== known
  const errors = applicable([
    isOther(protocolType, group.protocolType) || isOther(protocolName, group.protocol),
    errorCode.INCONSISTENT_GROUP_PROTOCOL,
  ])
  if (refuse(call, senderErrors(group, call.body), errors)) return
  if (group.phase === 'PreparingRebalance') return fail(call, errorCode.REBALANCE_IN_PROGRESS)
  const member = group.members.get(memberId)!
  fail(member.sync, errorCode.REBALANCE_IN_PROGRESS)
  Object.assign(member, { sync: call, owesSync: false })
  call.waitsFor = 'members'
  if (group.phase === 'Stable') completeSync(term, group, member, call)
  else if (group.leaderId === memberId) group.proposal ??= call
}

export function heartbeat(term: Term, group: ClassicGroup, call: Call<'Heartbeat'>): void {
  if (refuse(call, senderErrors(group, call.body))) return
  restartSession(term, group.members.get(call.body.memberId))
  if (group.phase === 'PreparingRebalance') fail(call, errorCode.REBALANCE_IN_PROGRESS)
}

export function leave(group: ClassicGroup, call: Call<'LeaveGroup'>): void {
  for (const id of leaveErrors(call, group.all, [...group.pendingIds.keys()], 'once')) group.leaving.add(id)
}

/** A commit of a member counts as a heartbeat. Others may commit only while the group is empty. */
export function commit(term: Term, group: ClassicGroup, call: Call<'OffsetCommit'>): void {
  const { generationIdOrMemberEpoch: generationId, memberId } = call.body
  if (generationId < 0 && group.phase === 'Empty') return
  if (refuse(call, senderErrors(group, { ...call.body, generationId }))) return
  if (group.phase === 'CompletingRebalance') fail(call, errorCode.REBALANCE_IN_PROGRESS)
  else restartSession(term, group.members.get(memberId))
}

export function restartSession(term: Term, member: ClassicMember | undefined): void {
  if (member !== undefined) member.session = term.deadline(member.sessionMs)
}

export function senderErrors(
  group: ClassicGroup,
  { memberId, groupInstanceId, generationId }: Call<'Heartbeat'>['body'],
) {
  const errors = identityErrors(group.all, memberId, groupInstanceId)
  return errors.length > 0 ? errors : applicable([generationId !== group.generation, errorCode.ILLEGAL_GENERATION])
}
