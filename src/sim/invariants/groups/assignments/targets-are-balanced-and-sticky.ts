import type { Catalog } from '../../../model/groups/catalog.ts'
import {
  gapInTarget,
  membersOf,
  preferredAssignor,
  subscribedNames,
  subscribedPartitions,
  subscribedTopics,
  successorOf,
  targetOf,
} from '../../../model/groups/consumer-group.ts'
import { keysOfTopic, namesOf, type PartitionKeys, without } from '../../../model/groups/partition-keys.ts'
import type { ConsumerGroup, ConsumerMember } from '../../../model/groups/stored-group.ts'
import { innerCheck } from '../../invariant.ts'
import { findProblem, inGroup } from '../messages.ts'

export const targetsAreBalancedAndSticky = innerCheck('S16 targets are balanced and sticky', {
  statement:
    'A new target gives each subscribed partition to one subscriber. The range assignor splits each topic evenly and in order. ' +
    'The uniform assignor balances the members and moves no more partitions than that needs.',
  source: 'KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const { term, group, before } = fact
      const after = fact.after.consumer
      // An upgrade takes the assignment of the classic group as its first target.
      const lastEpoch = before.consumer?.targetEpoch ?? (group.hasMembers ? group.classic?.generation : undefined)
      if (after === undefined || after.targetEpoch === lastEpoch || after.members.size === 0) return undefined
      const assignor = preferredAssignor(after, term.text('group.consumer.assignors').split(','))
      const problem =
        gapInTarget(term.catalog, after) ??
        (assignor === 'range'
          ? problemOfRanges(term.catalog, after)
          : problemOfUniform(term.catalog, before.consumer, after))
      return inGroup(fact, problem && `the ${assignor} assignor is wrong in epoch ${after.targetEpoch}: ${problem}`)
    },
  },
})

/** Static members come first, so that a restart does not move their ranges. */
function problemOfRanges(catalog: Catalog, group: ConsumerGroup): string | undefined {
  const rankOf = ({ id, subscriber: { instanceId } }: ConsumerMember): string =>
    instanceId === null ? `1${id}` : `0${instanceId}`
  const ordered = membersOf(group).toSorted((one, other) => (rankOf(one) < rankOf(other) ? -1 : 1))
  return findProblem(subscribedTopics(catalog, group), (topic) => {
    const readers = ordered.filter((member) => subscribedNames(group, [member]).includes(topic.name))
    const left = [...keysOfTopic(topic)]
    return findProblem(readers.entries(), ([place, member]) => {
      const range = left.splice(0, Math.ceil(left.length / (readers.length - place)))
      const missing = without(range, targetOf(group, member))
      return missing.length === 0
        ? undefined
        : `${member.subscriber.clientId} lacks ${namesOf(catalog, missing)} of its range`
    })
  })
}

interface Share {
  readonly name: string
  readonly subscribed: PartitionKeys
  readonly target: PartitionKeys
}

function problemOfUniform(
  catalog: Catalog,
  before: ConsumerGroup | undefined,
  group: ConsumerGroup,
): string | undefined {
  const shares = membersOf(group).map((member) => {
    const subscribed = subscribedPartitions(catalog, group, [member])
    const earlier = before && successorOf(member, before)
    const previous = earlier === undefined ? [] : targetOf(before!, earlier).filter((key) => subscribed.includes(key))
    return { name: member.subscriber.clientId, subscribed, target: targetOf(group, member), previous }
  })
  const imbalance = imbalanceOf(shares)
  if (imbalance !== undefined) return imbalance
  const sum = (counts: readonly number[]): number => counts.reduce((all, count) => all + count, 0)
  const descending = (counts: readonly number[]): readonly number[] => counts.toSorted((one, other) => other - one)
  const sizes = descending(shares.map(({ target }) => target.length))
  const previousSizes = descending(shares.map(({ previous }) => previous.length))
  const moved = sum(shares.map(({ previous, target }) => without(previous, target).length))
  // With equal subscriptions the least number of moves is known. Otherwise it is known only if none is needed.
  const isHomogeneous = shares.every(({ subscribed }) => subscribed.join() === shares[0]!.subscribed.join())
  const wasFine =
    sum(previousSizes) === sum(sizes) &&
    imbalanceOf(shares.map((share) => ({ ...share, target: share.previous }))) === undefined
  const needed = sum(previousSizes.map((size, at) => Math.max(0, size - sizes[at]!)))
  const movesMax = isHomogeneous ? needed : wasFine ? 0 : Infinity
  return moved > movesMax ? `${moved} partitions move, but ${movesMax} would be enough` : undefined
}

function imbalanceOf(shares: readonly Share[]): string | undefined {
  return findProblem(shares, ({ name, target }) => {
    const poorer = shares.find(
      (other) => other.target.length + 1 < target.length && target.some((key) => other.subscribed.includes(key)),
    )
    return (
      poorer &&
      `${name} has ${target.length} partitions and ${poorer.name} has ${poorer.target.length}, although it could take one`
    )
  })
}
