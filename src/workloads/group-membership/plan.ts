/**
 * Generates the plan of the workload *group membership*.
 *
 * Actors: `GROUP-0` … (members), `group-owner`, which works on groups, `topic-owner`, which works on topics, and
 * `importer`, which commits offsets in transactions. A plan has several
 * groups of different kinds (`groups.ts`). Each uses a random part of the kinds of operation, so that rare ones are not always
 * disturbed by common ones.
 */

import { type Draft, numbered } from '../choices/operation-order.ts'
import type { Choose, WorkloadPlan } from '../workload.ts'
import { allGroupIds } from './administrator.ts'
import { clientStyles } from './client-styles.ts'
import { chooseMembers, chooserOfGroup, GROUPS_MAX, type PlannedMember } from './groups.ts'

const topicNames = ['events-a', 'events-b', 'events-c', 'events-late'] as const

/** It is never deleted. A producer would retry a commit for a missing topic until its timeout. */
const KEPT_TOPIC = topicNames[0]

/** How long the members stay after their last misbehaviour, in milliseconds. */
const CALM_MS = 2000

/** How long some groups have no members in the middle of a plan, so that they can be deleted and their offsets can expire. */
const RECESS_MS = 2500

/** The part of a plan's size that one group stands for. */
const SIZE_PER_GROUP = 15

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
    ['remove-members', 2],
    ['configure-group', 1],
  ] as const),
]
const ofTopicOwner: Mix = [
  ['create-topic', 4, [1, 3, 7]],
  ['delete-topic', 2],
  ['grow-topic', 3, [1, 2]],
  ['limit-batches', 2, [200, 300, 600]],
]
const ofImporter: Mix = [
  ['overwrite-offsets', 3, [0, 200, 500]],
  ['import-offsets', 1, [0, 500, 1000]],
]

type Unassigned = Omit<Draft, 'actor'>

/** Generates the topics and about five times `size` operations, which are cheap. */
export function planMembership(choose: Choose, size: number): WorkloadPlan {
  const names = topicNames.slice(0, 2 + choose('topics', 0, 2))
  const topics = names.map((name, ordinal) => ({
    name,
    partitions: pick(choose, 'partitions', ordinal, [1, 2, 3, 5, 8]),
    settings: {},
  }))
  const spanMs = 8000 + choose('span', 0, 4001)
  const groups = Math.min(Math.max(2, Math.floor(size / SIZE_PER_GROUP)), GROUPS_MAX)
  const ofMembersOf = (ordinal: number) => {
    const own = chooserOfGroup(choose, ordinal)
    const members = chooseMembers(choose, ordinal, spanMs)
    return [...paceOf(own, members[0]!), ...planGroup(own, members, names, spanMs)]
  }
  // The third id is that of the group without members.
  const inGroup = (draft: Unassigned, ordinal: number) => ({
    ...draft,
    partition: choose('which-group', ordinal, Math.min(groups + 1, allGroupIds.length)),
  })
  const drafts = [
    ...Array.from({ length: groups }, (_, ordinal) => ofMembersOf(ordinal)).flat(),
    // The owner of the groups stays until the sessions and some offsets have expired.
    ...drawMix(choose, 'group-owner', ofGroupOwner, 2 * size, spanMs + 5000)
      .map(inGroup)
      .map((draft) => ({ ...draft, topic: '', actor: 'group-owner' })),
    ...drawMix(choose, 'topic-owner', ofTopicOwner, size >> 2, spanMs)
      .map(inGroup)
      .flatMap((draft, ordinal) => withLimitLifted(draft, 100 + choose('limit-for', ordinal, 700)))
      .filter(({ kind, topic }) => kind !== 'delete-topic' || topic !== KEPT_TOPIC)
      .map((draft) => ({ ...draft, actor: 'topic-owner' })),
    ...drawMix(choose, 'importer', ofImporter, size >> 3, spanMs)
      .map(inGroup)
      .map((draft) => ({ ...draft, topic: KEPT_TOPIC, actor: 'importer' })),
  ]
  return { topics, operations: numbered(drafts) }
}

/** Kafka computes one target a second by default. Other groups get that only from the settings of their plan. */
function paceOf(choose: Choose, { isRedeployed, profileAt }: PlannedMember): readonly Draft[] {
  if (!isRedeployed) return []
  const partition = (allGroupIds as readonly string[]).indexOf(profileAt(0).group)
  const count = pick(choose, 'pace', 0, [0, 500, 1000, 1000])
  return [{ kind: 'pace-group', actor: 'group-owner', atMs: 0, topic: '', partition, count }]
}

/** While batches are limited, most writes of every group fail. */
function withLimitLifted(draft: Unassigned, afterMs: number): readonly Unassigned[] {
  return draft.kind === 'limit-batches' ? [draft, { ...draft, atMs: draft.atMs + afterMs, count: 0 }] : [draft]
}

/** The operations of the members of one group. Some groups are busy, and others are stable most of the time. */
function planGroup(
  choose: Choose,
  members: readonly PlannedMember[],
  names: readonly string[],
  spanMs: number,
): readonly Draft[] {
  const recessMs = choose('has-recess', 0, 3) === 0 ? (spanMs >> 2) + choose('recess', 0, spanMs >> 2) : Infinity
  const isInRecess = ({ atMs }: Unassigned) => atMs >= recessMs && atMs < recessMs + RECESS_MS
  const scheduled = members.flatMap((member, index) => {
    const at = (kind: string, atMs: number, count = 1) => ({
      member,
      draft: {
        kind,
        atMs,
        count,
        partition: 0,
        topic: pick(choose, 'first-topic', member.isRedeployed ? atMs : index, names),
      },
    })
    const end = pick(choose, 'last-kind', index, ['stop', 'leave'])
    // A static member of the consumer protocol must leave to release its instance id, and a classic one must not.
    const endAt = (atMs: number): string => {
      if (!member.isRedeployed) return end
      return member.profileAt(atMs - 1).protocol === 'consumer' ? 'leave' : 'stop'
    }
    // In a busy group, the next rebalance soon repairs a timeout that the coordinator has missed. So each group ends with one
    // misbehaving member, one change of a subscription, and then calm.
    const misbehaviour = pick(choose, 'last-misbehaviour', 0, ['delay-sync', 'delay-sync', 'stall', 'freeze'])
    return [
      at('start', choose('first-when', index, pick(choose, 'first-span', 0, [300, 1500]))),
      ...member.restartsMs.flatMap((atMs) => [at(endAt(atMs), atMs), at('start', atMs + 1)]),
      ...(recessMs < spanMs ? [at(end, recessMs - 1), at('start', recessMs + RECESS_MS)] : []),
      ...(index === 0 ? [at(misbehaviour, spanMs, 16)] : index === 1 ? [at('subscribe', spanMs + 100)] : []),
      at(end, spanMs + CALM_MS + choose('last-when', index, 1500)),
    ]
  })
  const count = pick(choose, 'operations', 0, members[0]!.isRedeployed ? [0, 8] : [25, 50, 90])
  const random = drawMix(choose, 'member', ofMembers, count, spanMs).map((draft, ordinal) => ({
    draft,
    member: pick(choose, 'who', ordinal, members),
  }))
  return [...scheduled, ...random]
    .filter(({ draft }) => !isInRecess(draft))
    .map(({ draft, member: { actor, profileAt, readsAll } }, ordinal) => ({
      ...draft,
      actor,
      member: profileAt(draft.atMs),
      partition: choose('style', ordinal, clientStyles.length),
      topic: draft.kind === 'subscribe' || (draft.kind === 'start' && !readsAll) ? draft.topic : '',
    }))
}

function drawMix(choose: Choose, purpose: string, mix: Mix, count: number, lastMs: number): readonly Unassigned[] {
  const used = mix.filter((_, ordinal) => ordinal === 0 || choose(`${purpose}-uses`, ordinal, 4) > 0)
  const weighted = used.flatMap((entry) => Array<Mix[number]>(entry[1]).fill(entry))
  return Array.from({ length: count }, (_, ordinal) => {
    const [kind, , counts = [1]] = pick(choose, `${purpose}-kind`, ordinal, weighted)
    return {
      atMs: choose(`${purpose}-when`, ordinal, lastMs),
      kind,
      topic: pick(choose, `${purpose}-topic`, ordinal, topicNames),
      partition: 0,
      count: pick(choose, `${purpose}-count`, ordinal, counts),
    }
  })
}

function pick<T>(choose: Choose, purpose: string, ordinal: number, items: readonly T[]): T {
  return items[choose(purpose, ordinal, items.length)]!
}
