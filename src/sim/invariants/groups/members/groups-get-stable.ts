import type { ClassicGroup, ClassicMember } from '../../../model/groups/classic/classic-group.ts'
import { subscriptionIn } from '../../../model/groups/partition-keys.ts'
import type { Term } from '../../../model/groups/term.ts'
import { guarantee } from '../../invariant.ts'
import { firstProblem, inGroup } from '../messages.ts'

/** A change of members takes two generations if they keep their partitions. Members may also ask for more. */
const REPETITIONS_MAX = 20

/** For each group, the members of its last generation with their subscriptions, and how many in a row had the same. */
type Repetitions = WeakMap<ClassicGroup, { readonly members: string; readonly count: number }>

export const groupsGetStable = guarantee<Repetitions>('L6 groups get stable', {
  statement:
    'A rebalance of a classic group ends when all members have joined and the assignment is committed, and waits for no member ' +
    'beyond the rebalance timeout. A group does not rebalance forever with the same members.',
  source: 'KIP-62; KAFKA-12890',
  initial: () => new WeakMap(),
  on: {
    GroupSettled: (_, fact) => {
      const { classic } = fact.group
      if (classic?.joinDeadline?.isInitial !== false) return undefined
      return inGroup(
        fact,
        classic.hasAllJoined ? 'the rebalance continues, although all members have joined' : undefined,
      )
    },
    GroupTick: (_, fact) => fact.group.classic && inGroup(fact, overdueIn(fact.term, fact.group.classic)),
    ClassicGroupChanged: (repetitions, fact) => {
      const { change, classic } = fact
      // These changes end a wait, which may have been overdue since the last tick.
      if (change.type === 'GenerationBegun' || change.type === 'RebalanceBegun' || change.type === 'MemberRemoved')
        return inGroup(fact, overdueIn(fact.term, classic))
      if (change.type !== 'GenerationCompleted') return undefined
      const members = JSON.stringify(
        classic.all.map((member) => [member.id, subscriptionIn(classic.metadataOf(member))?.topics]),
      )
      const last = repetitions.get(classic)
      const count = last?.members === members ? last.count + 1 : 0
      repetitions.set(classic, { members, count })
      return inGroup(
        fact,
        count > REPETITIONS_MAX ? `${count} generations in a row have had the same members` : undefined,
      )
    },
  },
})

function overdueIn(
  term: Term,
  { all, joinDeadline, syncDeadline, proposal, phase, generation, hasOnlyAbsentStaticMembers }: ClassicGroup,
): string | undefined {
  const names = (members: readonly ClassicMember[]): string =>
    members.map(({ clientId }) => clientId).join(', ') || 'nobody'
  const absent = all.filter(({ join }) => join === undefined)
  const owing = all.filter(({ owesSync }) => owesSync)
  const isWriting = phase === 'CompletingRebalance' && proposal !== undefined
  return firstProblem(
    [
      !hasOnlyAbsentStaticMembers && term.mustHaveExpired(joinDeadline?.latest),
      `the rebalance still waits for ${names(absent)} after ${joinDeadline?.latest.ms} ms`,
    ],
    [
      owing.length > 0 && term.mustHaveExpired(syncDeadline),
      `generation ${generation} continues, although ${names(owing)} sent no SyncGroup within ${syncDeadline?.ms} ms`,
    ],
    [
      isWriting && term.mustHaveExpired(term.commitDeadlineOf(proposal)),
      `generation ${generation} still waits for its assignment to be stored`,
    ],
  )
}
