/** The subscriptions of members: the topics that they name, and those that their patterns match. */

import type { Uuid } from '../../../protocol/uuid.ts'
import { isSameList } from '../../../world/same-list.ts'
import { count } from '../members/topic-lists.ts'
import type { ConsumerGroup, ConsumerGroupRecordInput, Subscriber } from './consumer-group.ts'
import { patternTombstone } from './group-records.ts'
import type { TopicsOfCluster } from './group-step.ts'

type Matches = ConsumerGroup['matches']

/** The names of the topics that these members subscribe to. */
export function topicsReadBy(members: Iterable<Pick<Subscriber, 'topics' | 'pattern'>>, matches: Matches): Set<string> {
  const lists = new Set<readonly string[]>()
  for (const { topics, pattern } of members) {
    lists.add(topics)
    const matched = matches.get(pattern)
    if (matched !== undefined) lists.add(matched)
  }
  const names = new Set<string>()
  for (const list of lists) for (const name of list) names.add(name)
  return names
}

export interface Resubscription {
  /** Whether the member's topic names or pattern have changed. */
  readonly isNew: boolean
  /** Whether the resulting topics are known, so that a new target can be computed. A new pattern must be matched first. */
  readonly isKnown: boolean
}

export function resubscription(before: Subscriber, after: Subscriber, { matches }: ConsumerGroup): Resubscription {
  const hasNewNames = !isSameList(before.topics, after.topics)
  const hasNewPattern = before.pattern !== after.pattern
  const isPatternKnown = after.pattern === '' || matches.has(after.pattern)
  return { isNew: hasNewNames || hasNewPattern, isKnown: hasNewNames || (hasNewPattern && isPatternKnown) }
}

export interface GroupSubscription {
  /** The names of the subscribed topics, each once. */
  readonly topics: Iterable<string>
  /** The records that delete the matches of patterns that no member uses any more. */
  readonly tombstones: readonly ConsumerGroupRecordInput[]
}

/** What the group subscribes to once the members with these ids are removed and `added` is added. It visits no other member. */
export function subscriptionAfter(
  group: ConsumerGroup,
  removedIds: ReadonlySet<string>,
  added?: Subscriber,
): GroupSubscription {
  const removed = [...removedIds].flatMap((id) => group.members.get(id) ?? [])
  const users = new Map(group.patterns)
  count(
    users,
    removed.map(({ pattern }) => pattern),
    -1,
  )
  const abandoned = [...group.matches.keys()].filter((each) => (users.get(each) ?? 0) <= 0 && each !== added?.pattern)
  const remaining = group.topicsWithout(removed, abandoned)
  return {
    topics: added === undefined ? remaining : new Set([...remaining, ...added.topics]),
    tombstones: abandoned.map((pattern) => patternTombstone(group.id, pattern)),
  }
}

/** The ids of those topics that exist. */
export function idsOf(names: Iterable<string>, topics: TopicsOfCluster): ReadonlySet<Uuid> {
  return new Set(Array.from(names).flatMap((name) => topics.topic(name)?.id ?? []))
}
