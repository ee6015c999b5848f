import type { Catalog } from '../../../model/groups/catalog.ts'
import { gapInTarget, membersOf, patternOf, successorOf } from '../../../model/groups/consumer-group.ts'
import type { ConsumerGroup } from '../../../model/groups/stored-group.ts'
import { topicsOf } from '../../../model/groups/writes.ts'
import { protocolRule } from '../../invariant.ts'
import { findProblem, inGroup } from '../messages.ts'

export const rebalancesHaveACause = protocolRule('S16 rebalances have a cause', {
  statement:
    'A group rebalances if and only if its members, their subscriptions or their topics change, or its assignment cannot be stored.',
  source: 'KIP-345; KIP-848',
  on: {
    ClassicGroupChanged: (_, fact) => {
      const { term, change, classic } = fact
      if (change.type !== 'RebalanceBegun') return undefined
      const isUnstored =
        classic.phase === 'CompletingRebalance' &&
        classic.proposal !== undefined &&
        term.commitFailuresOf(classic.proposal).length > 0
      const hasCause = classic.rebalanceCause !== undefined || isUnstored
      return inGroup(fact, hasCause ? undefined : `a rebalance began for a reason that does not hold: ${change.reason}`)
    },
    GroupSettled: (_, fact) => {
      const cause = fact.group.classic?.rebalanceCause
      return cause === undefined ? undefined : inGroup(fact, `no rebalance began, although ${cause}`)
    },
    GroupWritten: (_, fact) => {
      const [before, after] = [fact.before.consumer, fact.after.consumer]
      if (before === undefined || after === undefined || before === after) return undefined
      const change = changeOf(before, after)
      if (after.epoch === before.epoch)
        return inGroup(fact, change && `the epoch stays ${after.epoch}, although ${change}`)
      const hasOtherTopics =
        after.topicsHash !== before.topicsHash && topicsOf(fact.term, after) !== fact.group.topicsAtEpoch
      const hasCause = change !== undefined || hasOtherTopics || hasOtherMatches(fact.term.catalog, before, after)
      return inGroup(
        fact,
        hasCause ? undefined : `the epoch rose to ${after.epoch}, although no member and no topic has changed`,
      )
    },
  },
})

/** A change of the members that needs a new target assignment. A new pattern needs one only when it has been matched. */
function changeOf(before: ConsumerGroup, after: ConsumerGroup): string | undefined {
  const left = membersOf(before).find((member) => successorOf(member, after) === undefined)
  if (left !== undefined) return `${left.subscriber.clientId} was removed`
  return findProblem(membersOf(after), (member) => {
    const earlier = successorOf(member, before)
    const pattern = patternOf(member)
    const isMatched = pattern === '' || before.matches.has(pattern)
    const hasOtherNames =
      member.subscriber.subscribedTopicNames.join() !== (earlier?.subscriber.subscribedTopicNames.join() ?? '')
    const isChanged = hasOtherNames || (isMatched && pattern !== (earlier === undefined ? '' : patternOf(earlier)))
    return isChanged ? `${member.subscriber.clientId} has a new subscription` : undefined
  })
}

/** A pattern that matches nothing matters only if a member has switched to it and must give up its partitions. */
function hasOtherMatches(catalog: Catalog, before: ConsumerGroup, after: ConsumerGroup): boolean {
  const isChanged = [...after.matches].some(
    ([pattern, names]) => names.join() !== (before.matches.get(pattern) ?? []).join(),
  )
  return isChanged || (after.matches !== before.matches && gapInTarget(catalog, after) !== undefined)
}
