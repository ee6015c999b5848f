/**
 * How the leader of a classic group shares partitions out. Every assignor is a function of the members' subscriptions and the
 * topics' partitions alone, so that any member can lead.
 *
 * - `range`: topic by topic, each member gets partitions that lie side by side. Members give everything up before they join.
 * - `cooperative-sticky` (KIP-429, KIP-54): members keep what they have as far as the balance allows. What moves is given to
 *   nobody until who has it has given it up: the group joins once more then.
 *
 * Members that share an instance id or, without one, a member id keep their place in the order.
 */

import type { TopicPartition } from '../consumer.ts'

export type AssignorName = 'range' | 'cooperative-sticky'

/** A member as the leader sees it. */
export interface Subscriber {
  readonly memberId: string
  readonly instanceId: string | null
  readonly topics: readonly string[]
  /** What it says it has, and since which generation; −1 where it does not say. */
  readonly owned: readonly TopicPartition[]
  readonly generation: number
}

/** By member id; every member has an entry. */
export type Assignments = ReadonlyMap<string, readonly TopicPartition[]>

/** How many partitions a topic has; 0 where it is not known. */
export type PartitionCount = (topic: string) => number

export interface Assignor {
  /** Whether members keep their partitions while they join. */
  readonly isCooperative: boolean
  assign(members: readonly Subscriber[], countOf: PartitionCount): Assignments
}

export const assignors: Readonly<Record<AssignorName, Assignor>> = {
  range: { isCooperative: false, assign: assignRanges },
  'cooperative-sticky': { isCooperative: true, assign: assignSticky },
}

function assignRanges(members: readonly Subscriber[], countOf: PartitionCount): Assignments {
  const ordered = inOrder(members)
  const assigned = new Map<string, TopicPartition[]>(ordered.map(({ memberId }) => [memberId, []]))
  for (const [topic, readers] of subscribersByTopic(ordered)) {
    const count = countOf(topic)
    const [share, left] = [Math.floor(count / readers.length), count % readers.length]
    let next = 0
    for (const [index, memberId] of readers.entries()) {
      const end = next + share + (index < left ? 1 : 0)
      for (; next < end; next++) assigned.get(memberId)!.push({ topic, partition: next })
    }
  }
  return assigned
}

/** A partition, who may read it, and who does. */
interface Place extends TopicPartition {
  readonly readers: readonly string[]
  readonly owner: string | undefined
  member: string
}

function assignSticky(members: readonly Subscriber[], countOf: PartitionCount): Assignments {
  const ordered = inOrder(members)
  const owners = ownersOf(ordered)
  const load = new Map(ordered.map(({ memberId }) => [memberId, 0]))
  const add = (member: string, by: number): void => {
    load.set(member, load.get(member)! + by)
  }
  const leastLoaded = (readers: readonly string[]): string =>
    readers.reduce((least, one) => (load.get(one)! < load.get(least)! ? one : least))
  const places = placesOf(ordered, countOf, owners)
  for (const { member } of places) if (member !== '') add(member, 1)
  // Who can be read by few is given away first: those that everybody may read even out what is left.
  for (const place of places
    .filter(({ member }) => member === '')
    .sort((a, b) => a.readers.length - b.readers.length)) {
    place.member = leastLoaded(place.readers)
    add(place.member, 1)
  }
  // Each move takes a partition from a member to one that has at least two fewer: the sum of squares falls, and it ends.
  for (let hasMoved = true; hasMoved; ) {
    hasMoved = false
    for (const place of places) {
      const least = leastLoaded(place.readers)
      if (load.get(place.member)! - load.get(least)! < 2) continue
      add(place.member, -1)
      add(least, 1)
      place.member = least
      hasMoved = true
    }
  }
  const assigned = new Map<string, TopicPartition[]>(ordered.map(({ memberId }) => [memberId, []]))
  for (const { topic, partition, owner, member } of places) {
    if (owner === undefined || owner === member) assigned.get(member)!.push({ topic, partition })
  }
  return assigned
}

function placesOf(
  members: readonly Subscriber[],
  countOf: PartitionCount,
  owners: ReadonlyMap<string, string>,
): readonly Place[] {
  return subscribersByTopic(members).flatMap(([topic, readers]) => {
    const isReader = new Set(readers)
    return Array.from({ length: countOf(topic) }, (_, partition): Place => {
      const owner = owners.get(`${topic}-${partition}`)
      return { topic, partition, readers, owner, member: owner !== undefined && isReader.has(owner) ? owner : '' }
    })
  })
}

/** Who has each partition. Of two that say so, the one that got it later; of the same generation neither is believed. */
function ownersOf(members: readonly Subscriber[]): ReadonlyMap<string, string> {
  const claims = new Map<string, { readonly memberId: string | undefined; readonly generation: number }>()
  for (const { memberId, owned, generation } of members) {
    for (const { topic, partition } of owned) {
      const key = `${topic}-${partition}`
      const other = claims.get(key)
      if (other === undefined || generation > other.generation) claims.set(key, { memberId, generation })
      else if (generation === other.generation) claims.set(key, { memberId: undefined, generation })
    }
  }
  return new Map([...claims].flatMap(([key, { memberId }]) => (memberId === undefined ? [] : [[key, memberId]])))
}

/** Each topic with the ids of its subscribers, sorted by topic. */
function subscribersByTopic(members: readonly Subscriber[]): readonly (readonly [string, readonly string[]])[] {
  const byTopic = new Map<string, string[]>()
  for (const { memberId, topics } of members) {
    for (const topic of topics) {
      const ids = byTopic.get(topic)
      if (ids === undefined) byTopic.set(topic, [memberId])
      else if (ids.at(-1) !== memberId) ids.push(memberId)
    }
  }
  return [...byTopic].sort(([a], [b]) => (a < b ? -1 : 1))
}

function inOrder(members: readonly Subscriber[]): readonly Subscriber[] {
  const placeOf = ({ instanceId, memberId }: Subscriber): string => instanceId ?? memberId
  return [...members].sort((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1))
}
