/** How a classic group must treat the requests of members: which errors apply, and what an accepted request changes. Sources: KIP-559, KIP-814. */

import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../error-codes.ts'
import { type Call, fail, identityErrors, type RequestOf, refuse } from '../call.ts'
import type { Term } from '../term.ts'
import type { ClassicGroup, ClassicMember } from './classic-group.ts'

/** The shortest time that a coordinator waits again if only absent static members are left. */
const WAIT_AGAIN_MS = 1000

export function join(term: Term, group: ClassicGroup, call: Call<'JoinGroup'>): void {
  const { memberId, groupInstanceId: instanceId, protocolType, protocols } = call.body
  const isCompatible =
    group.phase === 'Empty'
      ? protocolType !== '' && protocols.length > 0
      : protocolType === group.protocolType && protocols.some(({ name }) => group.allSupport(name))
  const isPending = group.pendingIds.has(memberId)
  // While members rejoin, only those that have rejoined count towards the size.
  const counted = group.all.filter((member) => group.phase !== 'PreparingRebalance' || member.join !== undefined)
  const errors = codesIf({
    GROUP_MAX_SIZE_REACHED: !term.hasRoom('group.max.size', counted, memberId),
    INCONSISTENT_GROUP_PROTOCOL: !isCompatible,
    UNKNOWN_SERVER_ERROR: isPending && instanceId !== null,
  })
  const ofSender = memberId === '' || isPending ? [] : identityErrors(group.all, memberId, instanceId)
  if (refuse(call, ofSender, errors)) return
  if (memberId === '' && instanceId === null && call.version >= 4) return fail(call, errorCode.MEMBER_ID_REQUIRED)
  call.waitsFor = 'members'
  const member = group.members.get(memberId)
  // The coordinator chooses the id of a new member, and reports it.
  if (member === undefined) return
  const fingerprint = (list: typeof protocols) =>
    list.map(({ name, metadata }) => `${name}:${metadata.join()}`).join(';')
  const isChanged = fingerprint(member.protocols) !== fingerprint(protocols)
  const asksForRebalance = isChanged || (group.phase === 'Stable' && group.leaderId === memberId)
  if (group.phase !== 'PreparingRebalance' && !asksForRebalance) return completeJoin(group, member, call)
  fail(member.join, errorCode.REBALANCE_IN_PROGRESS)
  noteJoin(term, group)
  Object.assign(member, fieldsOfJoin(call))
  group.needsRebalance(`${member.clientId} rejoined ${isChanged ? 'with other metadata' : 'as the leader'}`)
}

export function fieldsOfJoin(call: Call<'JoinGroup'>) {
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
  const differs = isOther(protocolType, group.protocolType) || isOther(protocolName, group.protocol)
  if (refuse(call, senderErrors(group, call.body), codesIf({ INCONSISTENT_GROUP_PROTOCOL: differs }))) return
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

export function restartSession(term: Term, member: ClassicMember | undefined): void {
  if (member !== undefined) member.session = term.deadline(member.sessionMs)
}

export function senderErrors(group: ClassicGroup, sender: RequestOf<'Heartbeat'>): readonly number[] {
  const errors = identityErrors(group.all, sender.memberId, sender.groupInstanceId)
  return errors.length > 0 ? errors : codesIf({ ILLEGAL_GENERATION: sender.generationId !== group.generation })
}

/** `isReplacement`: a static member has returned to a stable group, so it must not assign even if it is the leader. */
export function completeJoin(group: ClassicGroup, member: ClassicMember, call: Call, isReplacement = false): void {
  const isLeader = group.leaderId === member.id
  const hidesLeadership = isLeader && isReplacement && call.version < 9
  call.expected = {
    memberId: member.id,
    generationId: group.generation,
    protocolType: call.version >= 7 ? group.protocolType : null,
    protocolName: group.protocol,
    leader: hidesLeadership ? member.previous?.id : group.leaderId,
    skipAssignment: isLeader && isReplacement && !hidesLeadership,
    members: (isLeader && !hidesLeadership ? group.all : []).map((each) => ({
      memberId: each.id,
      groupInstanceId: call.version >= 5 ? each.instanceId : null,
      metadata: group.metadataOf(each),
    })),
  }
  if (!isReplacement) call.waitsFor = 'nothing'
}

/** An assignment that was loaded may not be committed yet. */
export function completeSync(term: Term, group: ClassicGroup, member: ClassicMember, call: Call): void {
  const protocol = call.version >= 5 ? { protocolType: group.protocolType, protocolName: group.protocol } : {}
  call.expected = { ...protocol, assignment: member.assignment }
  Object.assign(call, { waitsFor: 'commit', waitsSinceUs: term.nowUs, needsEnd: term.loadedEnd })
  Object.assign(member, { sync: undefined, session: term.deadline(member.sessionMs) })
}
