/** Applies the decisions that a coordinator reports about a classic group. Invariants check each one before it is applied. */

import type { GroupChange, MemberIdentity } from '../../../../broker/observe/group-events.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { type Call, fail } from '../call.ts'
import type { Term } from '../term.ts'
import { type ClassicGroup, type ClassicMember, NO_BYTES } from './classic-group.ts'
import { completeJoin, completeSync, fieldsOfJoin, noteJoin, restartSession } from './requests.ts'

export type ChangeOf<Type> = Extract<GroupChange, { readonly type: Type }>

/** `call` is the request that the coordinator is handling, if any. */
export function applyChange(term: Term, group: ClassicGroup, change: GroupChange, call: Call | undefined): void {
  const join = call?.api === 'JoinGroup' ? call : undefined
  switch (change.type) {
    case 'MemberIdIssued':
      group.pendingIds.set(change.memberId, term.deadline(join?.body.sessionTimeoutMs ?? 0))
      if (join !== undefined) join.expected = { memberId: change.memberId }
      return
    case 'MemberIdDropped':
    case 'MemberRemoved':
      // A pending member id may keep the group waiting for the current period after its last member is gone.
      if (group.hasOnlyAbsentStaticMembers) noteJoin(term, group)
      return remove(group, change)
    case 'MemberJoined':
      if (change.replacedId !== undefined) return replace(term, group, change, join)
      return join && add(term, group, change, join)
    case 'RebalanceBegun':
      return prepare(term, group)
    case 'GenerationBegun':
      return begin(term, group, change)
    case 'GenerationCompleted':
      group.phase = 'Stable'
      for (const member of group.all) {
        member.assignment = group.proposedFor(member)
        if (member.sync !== undefined) completeSync(term, group, member, member.sync)
      }
      return
    case 'GroupEmptied':
      Object.assign(group, { phase: 'Empty', generation: change.generation, protocol: null, leaderId: null })
      Object.assign(group, { joinDeadline: undefined, emptySinceMs: term.node.wallMs })
  }
}

function add(term: Term, group: ClassicGroup, { memberId: id }: MemberIdentity, call: Call<'JoinGroup'>): void {
  if (group.members.size === 0) group.protocolType = call.body.protocolType
  noteJoin(term, group)
  group.pendingIds.delete(id)
  const session = term.deadline(term.node.setting('internal.group.new.member.timeout.ms'))
  const instanceId = call.body.groupInstanceId
  const clientId = call.clientId
  group.members.set(id, { id, instanceId, clientId, assignment: NO_BYTES, isNew: true, session, ...fieldsOfJoin(call) })
  group.leaderId ??= id
  group.needsRebalance(`${call.clientId} joined`)
  const { joinDeadline } = group
  if (joinDeadline?.isInitial !== true) return
  // The initial delay is extended while members arrive, up to the rebalance timeout.
  const delayMs = term.node.setting('group.initial.rebalance.delay.ms')
  const { earliest } = joinDeadline
  joinDeadline.latest = term.deadline(2 * delayMs + term.node.momentUs / 1000)
  const extendedMs = Math.min((term.nowUs - earliest.sinceUs) / 1000 + delayMs, joinDeadline.firstMs)
  joinDeadline.earliest = { ...earliest, ms: Math.max(earliest.ms, extendedMs) }
}

/** A static member takes the place of its previous incarnation, or gives it back because the write has failed. */
function replace(term: Term, group: ClassicGroup, change: ChangeOf<'MemberJoined'>, call?: Call<'JoinGroup'>): void {
  const { memberId: id, replacedId = '' } = change
  const previous = group.members.get(replacedId)
  if (previous === undefined) return
  const isRestored = previous.previous?.id === id
  if (!isRestored && call === undefined) return
  if (!isRestored) failPending(previous, errorCode.FENCED_INSTANCE_ID)
  noteJoin(term, group)
  const member: ClassicMember = isRestored
    ? { ...previous.previous!, join: undefined, sync: undefined }
    : { ...previous, ...fieldsOfJoin(call!), id, sync: undefined, isNew: false, previous }
  restartSession(term, member)
  group.members.delete(replacedId)
  group.members.set(id, member)
  if (group.leaderId === replacedId) group.leaderId = id
  if (isRestored) return
  if (group.topicsOf(member).join() !== group.topicsOf(previous).join()) {
    group.needsRebalance(`the static member ${member.clientId} returned with other topics`)
  } else if (group.phase !== 'Stable' || group.preferredProtocols[0] !== group.protocol) {
    group.needsRebalance(`the static member ${member.clientId} returned`)
  } else call!.waitsFor = 'commit'
}

function remove(group: ClassicGroup, { memberId, cause }: Extract<GroupChange, { readonly cause: string }>): void {
  if (cause === 'replacement' || cause === 'write-failure') return
  const member = group.members.get(memberId)
  group.leaving.delete(memberId)
  group.pendingIds.delete(memberId)
  group.members.delete(memberId)
  if (member !== undefined) failPending(member, errorCode.UNKNOWN_MEMBER_ID)
  if (group.leaderId === memberId) group.leaderId = group.all[0]?.id ?? null
  if (member !== undefined || (cause === 'leave' && group.phase !== 'Empty'))
    group.needsRebalance('a member was removed')
  // As in Kafka, an expiry ends the initial delay if all remaining members have joined.
  const isExpiry = cause === 'session' || cause === 'first-rebalance'
  if (isExpiry && group.joinDeadline !== undefined && group.hasAllJoined) group.joinDeadline.isInitial = false
}

export function failPending({ join, sync }: ClassicMember, error: Call['errors'][number]): void {
  fail(join, error)
  fail(sync, error)
}

function prepare(term: Term, group: ClassicGroup): void {
  const { phase, proposal, rebalanceMs } = group
  const failures = proposal === undefined ? [] : term.commitFailuresOf(proposal)
  for (const member of group.all) {
    if (member.sync !== undefined) restartSession(term, member)
    fail(member.sync, ...(group.rebalanceCause === undefined ? failures : [errorCode.REBALANCE_IN_PROGRESS]))
    if (member.join !== undefined) member.join.waitsFor = 'members'
    Object.assign(member, { sync: undefined, owesSync: false })
    if (phase === 'CompletingRebalance') member.assignment = NO_BYTES
  }
  const isInitial = phase === 'Empty'
  const deadline = term.deadline(isInitial ? term.node.setting('group.initial.rebalance.delay.ms') : rebalanceMs)
  group.joinDeadline = { earliest: deadline, latest: deadline, firstMs: rebalanceMs, longestMs: rebalanceMs, isInitial }
  group.phase = 'PreparingRebalance'
  group.rebalanceCause = group.syncDeadline = group.proposal = undefined
}

function begin(term: Term, group: ClassicGroup, { generation, protocol, leaderId }: ChangeOf<'GenerationBegun'>): void {
  Object.assign(group, { phase: 'CompletingRebalance', generation, protocol, leaderId, joinDeadline: undefined })
  group.syncDeadline = term.deadline(group.rebalanceMs)
  for (const member of group.all) {
    if (member.join !== undefined) completeJoin(group, member, member.join)
    Object.assign(member, { join: undefined, isNew: false, owesSync: true })
    restartSession(term, member)
  }
}

/** A static member that has returned to a stable group gets its response when the write of its new id has ended. */
export function endReplacement(term: Term, group: ClassicGroup, call: Call): void {
  const member = group.all.find(({ join }) => join === call)
  if (member === undefined || call.waitsFor !== 'commit') return
  completeJoin(group, member, call, true)
  member.join = undefined
  restartSession(term, member)
}
