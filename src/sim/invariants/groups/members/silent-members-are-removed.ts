import { errorCode } from '../../../../protocol/errors.ts'
import type { ClassicGroup } from '../../../model/groups/classic/classic-group.ts'
import { membersOf, usesClassicProtocol } from '../../../model/groups/consumer-group.ts'
import type { AtGroup } from '../../../model/groups/facts.ts'
import type { ConsumerMember } from '../../../model/groups/stored-group.ts'
import type { Term } from '../../../model/groups/term.ts'
import { checkEach, guarantee, type Outcome } from '../../invariant.ts'
import { firstProblem, inGroup, nameOf } from '../messages.ts'

export const silentMembersAreRemoved = guarantee('L6 silent members are removed', {
  statement:
    'A member is removed when it leaves, and as soon as it misses a heartbeat or a deadline for rejoining or revoking.',
  source: 'KIP-62; KIP-394; KIP-848',
  on: {
    GroupTick: (_, fact) => checkDeadlines(fact),
    // A late removal may happen between two ticks.
    ClassicGroupChanged: (_, fact) => (fact.change.type === 'MemberRemoved' ? checkDeadlines(fact) : undefined),
    GroupWritten: (_, fact) => (fact.call === undefined ? checkDeadlines(fact) : undefined),
    GroupSettled: (_, fact) => {
      const [staying] = fact.group.classic?.leaving ?? []
      return staying === undefined ? undefined : inGroup(fact, `the member ${staying} has left but was not removed`)
    },
    GroupCallAnswered: (_, { call }) => {
      const { consumer } = call.after
      if (call.error !== errorCode.NONE || consumer === undefined) return undefined
      const hasLeft = call.api === 'ConsumerGroupHeartbeat' && call.body.memberEpoch === -1
      return checkEach(hasLeft ? [call.body.memberId] : (call.removes ?? []), (id) => {
        return !consumer.members.has(id) || `${nameOf(call)} succeeded, but the member ${id} was not removed`
      })
    },
  },
})

function checkDeadlines(fact: AtGroup): Outcome {
  const { classic, stored } = fact.group
  if (classic !== undefined) return inGroup(fact, overdueClassic(fact.term, classic))
  return checkEach(membersOf(stored.consumer), (member) => inGroup(fact, overdueConsumer(fact, member)))
}

function overdueClassic(term: Term, { all, pendingIds }: ClassicGroup): string | undefined {
  const silent = all.find(
    ({ isNew, join, sync, session }) => (isNew || (join ?? sync) === undefined) && term.mustHaveExpired(session),
  )
  if (silent !== undefined)
    return `${silent.clientId} is still a member, although its session of ${silent.session.ms} ms has expired`
  const [id] = [...pendingIds].find(([, deadline]) => term.mustHaveExpired(deadline)) ?? []
  return id && `the unused member id ${id} has not expired`
}

function overdueConsumer({ term, group }: AtGroup, member: ConsumerMember): string | undefined {
  const { session, rebalance, join, sync } = group.deadlines.get(member.id) ?? {}
  const isClassic = usesClassicProtocol(member)
  const missed = firstProblem(
    [term.mustHaveExpired(session), `sent no heartbeat for ${session?.ms} ms`],
    [
      !isClassic && member.revoking.length > 0 && term.mustHaveExpired(rebalance),
      `has not revoked its partitions in ${rebalance?.ms} ms`,
    ],
    [isClassic && term.mustHaveExpired(join), `has not rejoined in ${join?.ms} ms`],
    [isClassic && term.mustHaveExpired(sync), `has not sent SyncGroup in ${sync?.ms} ms`],
  )
  return missed && `${member.subscriber.clientId} is still a member, although it ${missed}`
}
