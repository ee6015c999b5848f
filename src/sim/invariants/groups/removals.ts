import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import { type Call, type Deadline, isRestartOf } from '../../model/groups/call.ts'
import type { ChangeOf } from '../../model/groups/classic/changes.ts'
import type { ClassicMember } from '../../model/groups/classic/classic-group.ts'
import { type ConsumerMember, membersOf } from '../../model/groups/consumer-group.ts'
import type { AtGroup } from '../../model/groups/facts.ts'
import type { ShareMember } from '../../model/groups/share-group.ts'
import type { GroupState, Term } from '../../model/groups/term.ts'
import { type Finding, findProblem } from '../findings.ts'
import { guarantee, protocolRule } from '../invariant.ts'
import { ofGroup, ofSuccess } from './listeners.ts'

type Member = ClassicMember | ConsumerMember | ShareMember

export const membersAreRemovedForACause = protocolRule('S16 members are removed for a cause', {
  statement: 'A member is removed only if it leaves, is replaced, does not fit in the group, or has missed a deadline.',
  source: 'KIP-62; KIP-345; KIP-394; KIP-848',
  ClassicGroupChanged: ofGroup((fact) => {
    const { change, classic } = fact
    if (change.type !== 'MemberRemoved' && change.type !== 'MemberIdDropped') return undefined
    const who = classic.members.get(change.memberId)?.clientId ?? `the pending id ${change.memberId}`
    const why = change.type === 'MemberRemoved' ? change.reason : change.cause
    return !mayRemoveClassic(fact, change) && `${who} was removed for a reason that does not hold: ${why}`
  }),
  GroupWritten: ofGroup(({ term, group, call, before, after: { classic, consumer, share } }) =>
    findProblem<ConsumerMember | ShareMember>(before.share?.all ?? membersOf(before.consumer), (member) => {
      if ((consumer ?? share)?.members.has(member.id) ?? classic?.members.some((one) => one.memberId === member.id))
        return
      const isAsked =
        call !== undefined &&
        ['JoinGroup', 'LeaveGroup', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat'].includes(call.api)
      const hasCause = isAsked
        ? isRestartOf(call, member) || call.removes?.includes(member.id)
        : missedBy(group, member, (deadline) => term.mayHaveExpired(deadline))
      return !hasCause && `${member.clientId} was removed, although it has not left and has missed no deadline`
    }),
  ),
})

function mayRemoveClassic(
  { term, classic, call }: FactOf<'ClassicGroupChanged'>,
  { memberId, cause }: ChangeOf<'MemberRemoved' | 'MemberIdDropped'>,
): boolean | undefined {
  const { members, pendingIds, joinDeadline } = classic
  const member = members.get(memberId)
  const { join, sync, isNew, owesSync, instanceId, session = pendingIds.get(memberId) } = member ?? {}
  if (cause === 'leave') return classic.leaving.has(memberId)
  // A member that waits for a response cannot send heartbeats.
  if (cause === 'session') return !join && !sync && term.mayHaveExpired(session)
  if (cause === 'first-rebalance') return isNew && term.mayHaveExpired(session)
  if (cause === 'join') return instanceId === null && !join && term.mayHaveExpired(joinDeadline?.earliest)
  if (cause === 'sync') return owesSync && term.mayHaveExpired(classic.syncDeadline)
  if (cause === 'replacement') return member && call?.waitsFor === 'members' && isRestartOf(call, member)
  if (cause !== 'size') return join?.writes.some((error) => error !== errorCode.NONE)
  const isRefused = call?.api === 'JoinGroup' && call.errors.includes(errorCode.GROUP_MAX_SIZE_REACHED)
  if (isRefused) return call.body.memberId === memberId
  const [oldest] = pendingIds.keys()
  return oldest === memberId && pendingIds.size >= term.node.setting('internal.group.pending.members')
}

export const silentMembersAreRemoved = guarantee('L6 silent members are removed', {
  statement:
    'A member is removed when it leaves, and as soon as it misses a heartbeat or a deadline for rejoining or revoking.',
  source: 'KIP-62; KIP-394; KIP-848',
  GroupTick: ofGroup(overdueIn),
  // A late removal may happen between two ticks.
  ClassicGroupChanged: ofGroup((fact) => (fact.change.type === 'MemberRemoved' ? overdueIn(fact) : undefined)),
  GroupWritten: ofGroup((fact) => (fact.call === undefined ? overdueIn(fact) : undefined)),
  GroupSettled: ofGroup(({ group }) => findProblem(group.classic?.leaving ?? [], (id) => `${id} has left but stays`)),
  GroupCallAnswered: ofSuccess('after', {
    LeaveGroup: stayingAfter,
    ConsumerGroupHeartbeat: stayingAfter,
    ShareGroupHeartbeat: stayingAfter,
  }),
})

function stayingAfter({ removes = [], after }: Call): Finding {
  return findProblem(removes, (id) => (after.consumer ?? after.share)?.members.has(id) && `${id} is still a member`)
}

function overdueIn({ term, group }: AtGroup): Finding {
  const { classic, consumer } = group
  const isOver = (deadline?: Deadline) => term.mustHaveExpired(deadline)
  for (const [id, deadline] of classic?.pendingIds ?? []) if (isOver(deadline)) return `the unused id ${id} stays`
  return findProblem<Member>(classic?.all ?? group.stored.share?.all ?? membersOf(consumer), (member) => {
    const missed = missedBy(group, member, isOver)
    return missed && `${member.clientId} is still a member, although it ${missed}`
  })
}

/** Which of its own deadlines a member has missed. */
function missedBy(group: GroupState, member: Member, isOver: Term['mayHaveExpired']): Finding {
  const missed = (what: string, deadline?: Deadline) => isOver(deadline) && `${what} ${deadline?.ms} ms`
  if ('session' in member)
    return (member.isNew || !(member.join ?? member.sync)) && missed('sent no heartbeat for', member.session)
  const { session, rebalance, join, sync } = group.deadlines.get(member.id) ?? {}
  if (isOver(session)) return missed('sent no heartbeat for', session)
  if (!('revoking' in member)) return false
  if (member.isClassic) return missed('has not rejoined in', join) || missed('sent no SyncGroup in', sync)
  return member.revoking.length > 0 && missed('has not revoked its partitions in', rebalance)
}
