import type { GroupChange } from '../../../../broker/observe/group-events.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import { membersOf, usesClassicProtocol } from '../../../model/groups/consumer-group.ts'
import type { ConsumerMember } from '../../../model/groups/stored-group.ts'
import { checkEach, protocolRule } from '../../invariant.ts'
import { inGroup } from '../messages.ts'

export const membersAreRemovedForACause = protocolRule('S16 members are removed for a cause', {
  statement: 'A member is removed only if it leaves, is replaced, does not fit in the group, or has missed a deadline.',
  source: 'KIP-62; KIP-345; KIP-394; KIP-848',
  on: {
    ClassicGroupChanged: (_, fact) => {
      const { change, classic } = fact
      if (change.type !== 'MemberRemoved' && change.type !== 'MemberIdDropped') return undefined
      const who = classic.members.get(change.memberId)?.clientId ?? `the pending id ${change.memberId}`
      const why = change.type === 'MemberRemoved' ? change.reason : change.cause
      return inGroup(
        fact,
        mayRemoveClassic(fact, change) ? undefined : `${who} was removed for a reason that does not hold: ${why}`,
      )
    },
    GroupWritten: (_, fact) => {
      const { before, after } = fact
      const remains = ({ id }: ConsumerMember): boolean =>
        after.consumer?.members.has(id) ?? after.classic?.members.some(({ memberId }) => memberId === id) ?? false
      return checkEach(
        membersOf(before.consumer).filter((member) => !remains(member)),
        (member) => {
          const problem = `${member.subscriber.clientId} was removed, although it has not left and has missed no deadline`
          return inGroup(fact, mayRemoveConsumer(fact, member) ? undefined : problem)
        },
      )
    },
  },
})

function mayRemoveClassic(
  { term, classic, call }: FactOf<'ClassicGroupChanged'>,
  { memberId, cause }: Extract<GroupChange, { readonly cause: string }>,
): boolean {
  const member = classic.members.get(memberId)
  const join = call?.api === 'JoinGroup' ? call : undefined
  switch (cause) {
    case 'leave':
      return classic.leaving.has(memberId)
    case 'session':
      // A member that waits for a response cannot send heartbeats.
      return (
        (member?.join ?? member?.sync) === undefined &&
        term.mayHaveExpired(member?.session ?? classic.pendingIds.get(memberId))
      )
    case 'first-rebalance':
      return member?.isNew === true && term.mayHaveExpired(member.session)
    case 'join':
      return (
        member?.instanceId === null && member.join === undefined && term.mayHaveExpired(classic.joinDeadline?.earliest)
      )
    case 'sync':
      return member?.owesSync === true && term.mayHaveExpired(classic.syncDeadline)
    case 'size': {
      if (join?.errors.includes(errorCode.GROUP_MAX_SIZE_REACHED)) return join.body.memberId === memberId
      const [oldest] = classic.pendingIds.keys()
      return oldest === memberId && classic.pendingIds.size >= term.node.setting('internal.group.pending.members')
    }
    case 'replacement':
      return (
        join?.waitsFor === 'members' && join.body.memberId === '' && join.body.groupInstanceId === member?.instanceId
      )
    default:
      return member?.join?.writes.some((error) => error !== errorCode.NONE) === true
  }
}

function mayRemoveConsumer({ term, group, call }: FactOf<'GroupWritten'>, member: ConsumerMember): boolean {
  const { id, subscriber, revoking } = member
  const isItsInstance = (instanceId: string | null): boolean =>
    instanceId !== null && instanceId === subscriber.instanceId
  if (call?.api === 'JoinGroup') return call.body.memberId === '' && isItsInstance(call.body.groupInstanceId)
  if (call?.api === 'LeaveGroup') return call.removes?.includes(id) === true
  if (call?.api === 'ConsumerGroupHeartbeat') {
    const { memberEpoch, memberId, instanceId } = call.body
    return memberEpoch === -1 ? memberId === id : memberEpoch === 0 && isItsInstance(instanceId)
  }
  const { session, rebalance, join, sync } = group.deadlines.get(id) ?? {}
  const deadlines = usesClassicProtocol(member)
    ? [session, join, sync]
    : [session, revoking.length > 0 ? rebalance : undefined]
  return deadlines.some((deadline) => term.mayHaveExpired(deadline))
}
