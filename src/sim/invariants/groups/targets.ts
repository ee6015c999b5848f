import type { Catalog } from '../../model/groups/catalog.ts'
import { type ConsumerGroup, type Identity, membersOf } from '../../model/groups/consumer-group.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { type Finding, findProblem } from '../findings.ts'
import { innerCheck } from '../invariant.ts'
import { ofConsumerGroup } from './listeners.ts'
import { problemOfShareTarget } from './share-targets.ts'

export const targetsAreBalancedAndSticky = innerCheck('S16 targets are balanced and sticky', {
  statement:
    'A new target gives each subscribed partition to one subscriber. The range assignor splits each topic evenly and in order. ' +
    'The uniform assignor balances the members and moves no more partitions than that needs. In a share group, every member gets a partition, and loads differ by at most one.',
  source: 'KIP-848; KIP-932',
  GroupWritten: ofConsumerGroup(({ term, group }, after, before) => {
    // An upgrade takes the assignment of the classic group as its first target.
    const lastEpoch = before?.targetEpoch ?? (group.hasMembers ? group.classic?.generation : undefined)
    if (after.targetEpoch === lastEpoch || after.members.size === 0) return undefined
    const assignor = after.preferredAssignor(term.text('group.consumer.assignors').split(','))
    const problemOf = assignor === 'range' ? problemOfRanges : problemOfUniform
    const problem = after.gapInTarget(term.catalog) || problemOf(term.catalog, after, before)
    return problem && `the ${assignor} assignor is wrong in epoch ${after.targetEpoch}: ${problem}`
  }, problemOfShareTarget),
})

/** Static members come first, so that a restart does not move their ranges. */
function problemOfRanges(catalog: Catalog, group: ConsumerGroup): Finding {
  const rankOf = ({ id, instanceId }: Identity): string => (instanceId === null ? `1${id}` : `0${instanceId}`)
  const ordered = membersOf(group).toSorted((one, other) => (rankOf(one) < rankOf(other) ? -1 : 1))
  return findProblem(catalog.topics, (topic) => {
    const readers = ordered.filter((member) => group.subscribedNames([member]).includes(topic.name))
    const left = [...topic.keys]
    return findProblem(readers.entries(), ([place, member]) => {
      const range = left.splice(0, Math.ceil(left.length / (readers.length - place)))
      const missing = without(range, group.targetOf(member))
      return missing.length > 0 && `${member.clientId} lacks ${catalog.namesOf(missing)} of its range`
    })
  })
}

function problemOfUniform(catalog: Catalog, group: ConsumerGroup, before?: ConsumerGroup): Finding {
  const shares = membersOf(group).map((member) => {
    const subscribed = group.subscribedPartitions(catalog, member)
    const earlier = before?.successorOf(member)
    const previous = earlier === undefined ? [] : before!.targetOf(earlier).filter((key) => subscribed.includes(key))
    return { name: member.clientId, subscribed, target: group.targetOf(member), previous }
  })
  const imbalanceOf = (of: 'target' | 'previous') =>
    findProblem(shares, ({ name, [of]: keys }) => {
      const poorer = shares.filter((one) => one[of].length + 1 < keys.length)
      const taker = poorer.find((one) => keys.some((key) => one.subscribed.includes(key)))
      if (taker === undefined) return false
      return `${name} has ${keys.length} partitions and ${taker.name} has ${taker[of].length}, although it could take one`
    })
  const sum = (counts: readonly number[]): number => counts.reduce((all, count) => all + count, 0)
  const descending = (counts: readonly number[]): readonly number[] => counts.toSorted((one, other) => other - one)
  const sizes = descending(shares.map(({ target }) => target.length))
  const previousSizes = descending(shares.map(({ previous }) => previous.length))
  const moved = sum(shares.map(({ previous, target }) => without(previous, target).length))
  // With equal subscriptions the least number of moves is known. Otherwise it is known only if none is needed.
  const isHomogeneous = shares.every(({ subscribed }) => subscribed.join() === shares[0]!.subscribed.join())
  const wasFine = sum(previousSizes) === sum(sizes) && !imbalanceOf('previous')
  const needed = sum(previousSizes.map((size, at) => Math.max(0, size - sizes[at]!)))
  const movesMax = isHomogeneous ? needed : wasFine ? 0 : Infinity
  return imbalanceOf('target') || (moved > movesMax && `${moved} partitions move, but ${movesMax} would be enough`)
}
