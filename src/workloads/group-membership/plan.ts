/**
 * Generates the plan of the workload *group membership*.
 *
 * Actors: `GROUP-0` … (members), `group-owner`, which works on groups, and `topic-owner`, which works on topics. One group has
 * only classic members, and the other has members of the consumer protocol or of both. Each plan uses a random part of the kinds
 * of operation, so that rare ones are not always disturbed by common ones.
 */

import { type Draft, numbered } from '../choices/operation-order.ts'
import type { MemberProfile } from '../history/operation.ts'
import type { Choose, PlannedOperation, PlannedTopic } from '../workload.ts'
import { groupIds } from './administrator.ts'
import { clientStyles } from './client-styles.ts'

const topicNames = ['events-a', 'events-b', 'events-c', 'events-late'] as const

/** How long the members stay after their last misbehaviour, in milliseconds. */
const CALM_MS = 2000

/** Kinds of operation, each with its weight and the values of its `count`. */
type Mix = readonly (readonly [kind: string, weight: number, counts?: readonly number[]])[]

const ofMembers: Mix = [
  ...([
    ['start', 6],
    ['stop', 2],
    ['leave', 3],
    ['rejoin', 2],
    ['miss-response', 3],
    ['subscribe', 4],
  ] as const),
  ...([
    ['commit', 6],
    ['fetch-offsets', 2],
  ] as const),
  ['freeze', 2, [2, 3, 5, 8]],
  ['stall', 3, [3, 8, 16]],
  ['delay-sync', 6, [1, 6, 16, 16]],
  ['reconfigure', 5, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]],
  ['forge', 8, [1, 2, 4]],
]
const ofGroupOwner: Mix = [
  ...([
    ['describe-groups', 4],
    ['list-groups', 3],
    ['commit-as-outsider', 5],
    ['fetch-as-outsider', 5],
  ] as const),
  ...([
    ['delete-offsets', 2],
    ['delete-group', 2],
    ['remove-members', 1],
    ['configure-group', 1],
  ] as const),
]
const ofTopicOwner: Mix = [
  ['create-topic', 4, [1, 3, 7]],
  ['delete-topic', 2],
  ['grow-topic', 3, [1, 2]],
  ['limit-batches', 2, [200, 300, 600, 0, 0]],
  ['import-offsets', 2, [0, 500, 1000]],
]

/** Generates the topics and about three times `size` operations, which are cheap. */
export function planMembership(
  choose: Choose,
  size: number,
): { readonly topics: readonly PlannedTopic[]; readonly operations: readonly PlannedOperation[] } {
  const pick = <T>(purpose: string, ordinal: number, items: readonly T[]): T =>
    items[choose(purpose, ordinal, items.length)]!
  const names = topicNames.slice(0, 2 + choose('topics', 0, 2))
  const topics = names.map((name, ordinal) => ({
    name,
    partitions: pick('partitions', ordinal, [1, 2, 3, 5, 8]),
    settings: {},
  }))
  const spanMs = 6000 + choose('span', 0, 6001)
  const members = groupIds.slice(0, 2).flatMap((group, ordinal) => chooseMembers(choose, ordinal, group))
  const draw = (purpose: string, mix: Mix, count: number, lastMs: number): readonly Omit<Draft, 'actor'>[] => {
    const used = mix.filter((_, ordinal) => ordinal === 0 || choose(`${purpose}-uses`, ordinal, 4) > 0)
    const weighted = used.flatMap((entry) => Array<Mix[number]>(entry[1]).fill(entry))
    return Array.from({ length: count }, (_, ordinal) => {
      const [kind, , counts = [1]] = pick(`${purpose}-kind`, ordinal, weighted)
      const [atMs, topic] = [choose(`${purpose}-when`, ordinal, lastMs), pick(`${purpose}-topic`, ordinal, topicNames)]
      return {
        atMs,
        kind,
        topic,
        partition: choose(`${purpose}-group`, ordinal, groupIds.length),
        count: pick(`${purpose}-count`, ordinal, counts),
      }
    })
  }
  const asMember = (
    draft: Omit<Draft, 'actor'>,
    ordinal: number,
    { actor, profiles, readsAll } = pick('who', ordinal, members),
  ): Draft => ({
    ...{
      ...draft,
      actor,
      member: pick('protocol', ordinal, profiles),
      partition: choose('style', ordinal, clientStyles.length),
    },
    topic: draft.kind === 'subscribe' || (draft.kind === 'start' && !readsAll) ? draft.topic : '',
  })
  const ends = members.flatMap((member, ordinal) =>
    [
      { kind: 'start', atMs: choose('first-when', ordinal, pick('first-span', 0, [300, 1500])) },
      {
        kind: pick('last-kind', ordinal, ['stop', 'leave']),
        atMs: spanMs + CALM_MS + choose('last-when', ordinal, 1500),
      },
    ].map((end) =>
      asMember({ ...end, topic: pick('first-topic', ordinal, names), partition: 0, count: 1 }, 1000 + ordinal, member),
    ),
  )
  // In a busy group, the next rebalance soon repairs a timeout that the coordinator has missed. So each group ends with one
  // misbehaving member, one change of a subscription, and then calm.
  const finale = groupIds.slice(0, 2).flatMap((group, ordinal) => {
    const [one, other] = members.filter(({ actor }) => actor.startsWith(`${group}-`))
    const kind = pick('last-misbehaviour', ordinal, ['delay-sync', 'delay-sync', 'stall', 'freeze'])
    const usual = { topic: names[0]!, partition: 0, count: 16 }
    return [
      asMember({ ...usual, kind, atMs: spanMs }, 2000 + ordinal, one),
      asMember({ ...usual, kind: 'subscribe', atMs: spanMs + 100 }, 3000 + ordinal, other),
    ]
  })
  const drafts = [
    ...ends,
    ...finale,
    ...draw('member', ofMembers, 2 * size, spanMs).map((draft, ordinal) => asMember(draft, ordinal)),
    // The owner of the groups stays until the sessions and some offsets have expired.
    ...draw('group-owner', ofGroupOwner, size, spanMs + 5000).map((draft) => ({
      ...draft,
      topic: '',
      actor: 'group-owner',
    })),
    ...draw('topic-owner', ofTopicOwner, size >> 2, spanMs).map((draft) => ({
      ...draft,
      partition: 0,
      actor: 'topic-owner',
    })),
  ]
  return { topics, operations: numbered(drafts) }
}

/** Each member has the profiles with which its processes may start. */
function chooseMembers(choose: Choose, ordinal: number, group: string) {
  const pick = <T>(purpose: string, at: number, items: readonly T[]): T =>
    items[choose(purpose, 100 * ordinal + at, items.length)]!
  const isClassic = choose('classic-group', 0, 2) === ordinal
  const protocols = isClassic
    ? ['classic']
    : pick('protocols', 0, [['consumer'], ['classic', 'consumer'], ['classic', 'classic', 'classic', 'consumer']])
  const [staticOneIn, readsAll] = [pick('static', 0, [1, 2, 100]), pick('reads-all', 0, [true, false])]
  const assignor = pick('assignor', 0, [0, 1])
  // A group waits as long as its most patient member, so in a busy group only short rebalance timeouts ever expire.
  const pollsMs = pick('polls', 0, [[200], [300, 400], [400, 900, 2000]])
  const pattern = pick('pattern', 0, [{}, {}, { pattern: 'events-.*' }])
  return Array.from({ length: pick('members', 0, ordinal === 0 ? [2, 3, 4, 5, 6, 12] : [2, 3]) }, (_, index) => {
    // Now and then two members have the same instance id.
    const instance =
      choose('is-static', 100 * ordinal + index, staticOneIn) === 0
        ? { instance: `desk-${pick('desk', index, [index, index, 0])}` }
        : {}
    const timeouts = {
      sessionMs: pick('session', index, [600, 1000, 1600]),
      pollMs: pick('poll', index, pollsMs),
    }
    const usual = { group, commits: 'after', ...instance, ...timeouts } as const
    const profiles = protocols.map(
      (protocol): MemberProfile =>
        protocol === 'consumer'
          ? { ...usual, ...pattern, protocol, assignor: assignor === 0 ? 'range' : 'uniform' }
          : { ...usual, assignor: assignor === 0 ? 'range' : 'cooperative-sticky' },
    )
    return { actor: `${group}-${index}`, profiles, readsAll }
  })
}
