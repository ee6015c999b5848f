/**
 * Kafka's `uniform` assignor: members get equal numbers of partitions, as far as their subscriptions allow, and keep
 * the ones they have.
 *
 * If all members have the same subscription, their counts differ by at most one and as few partitions as possible move.
 * Otherwise partitions move from members with more to members with fewer until nothing improves, for a bounded number
 * of rounds.
 */

import type { Uuid } from '../../../../protocol/uuid.ts'
import { getOrInsert } from '../../../../world/maps.ts'
import { type Assignment, partitionKey } from '../assignment.ts'
import type { Applicant, PartitionCounts } from './assignor.ts'

/** Rounds over all topics. Each roughly halves the remaining imbalance. */
const ROUNDS_MAX = 16

interface Share {
  readonly id: string
  readonly topicIds: ReadonlySet<Uuid>
  readonly partitions: Map<Uuid, Set<number>>
  size: number
}

interface Topic {
  readonly id: Uuid
  readonly count: number
  readonly readers: readonly Share[]
}

export function assignUniform(
  applicants: readonly Applicant[],
  counts: PartitionCounts,
): ReadonlyMap<string, Assignment> {
  const ordered = [...applicants].sort((a, b) => (a.id < b.id ? -1 : 1))
  const taken = new Set<string>()
  const shares = ordered.map((applicant) => shareOf(applicant, counts, taken))
  const common = commonTopics(shares)
  if (common === undefined) {
    const topics = topicsOf(shares, counts)
    for (const topic of topics) hand([topic], topic.readers, taken)
    evenOut(topics)
  } else {
    const topics = [...common].sort().map((id) => ({ id, count: counts.get(id)!, readers: shares }))
    takeSurplus(shares, topics, taken)
    hand(topics, shares, taken)
  }
  return new Map(shares.map(({ id, partitions }) => [id, withoutEmpty(partitions)]))
}

/** The topics that all members subscribe to. Returns undefined if their subscriptions differ. */
function commonTopics(shares: readonly Share[]): ReadonlySet<Uuid> | undefined {
  const [first = new Set<Uuid>(), ...others] = new Set(shares.map(({ topicIds }) => topicIds))
  const isSame = (other: ReadonlySet<Uuid>) => other.size === first.size && other.isSubsetOf(first)
  return others.every(isSame) ? first : undefined
}

/** The part of a member's previous target that is still valid. */
function shareOf({ id, topicIds, target }: Applicant, counts: PartitionCounts, taken: Set<string>): Share {
  const share: Share = { id, topicIds, partitions: new Map(), size: 0 }
  for (const [topicId, partitions] of target) {
    if (!topicIds.has(topicId)) continue
    for (const partition of partitions) {
      if (partition < 0 || partition >= counts.get(topicId)! || taken.has(partitionKey(topicId, partition))) continue
      taken.add(partitionKey(topicId, partition))
      give(share, topicId, partition)
    }
  }
  return share
}

/** Topics with few subscribers come first, because the other topics can then restore the balance. */
function topicsOf(shares: readonly Share[], counts: PartitionCounts): readonly Topic[] {
  const readers = new Map<Uuid, Share[]>()
  for (const share of shares) {
    for (const topicId of share.topicIds) getOrInsert(readers, topicId, () => []).push(share)
  }
  return [...readers]
    .map(([id, those]) => ({ id, count: counts.get(id)!, readers: those }))
    .sort((a, b) => a.readers.length - b.readers.length || (a.id < b.id ? -1 : 1))
}

/**
 * Takes away what exceeds an equal share. If the partitions do not divide evenly, the members with the most keep one
 * more.
 */
function takeSurplus(shares: readonly Share[], topics: readonly Topic[], taken: Set<string>): void {
  const total = topics.reduce((sum, { count }) => sum + count, 0)
  const least = Math.floor(total / shares.length)
  let withOneMore = total % shares.length
  for (const share of [...shares].sort((a, b) => b.size - a.size)) {
    const part = share.size > least && withOneMore > 0 ? least + 1 : least
    if (part > least) withOneMore--
    for (const [topicId, partitions] of share.partitions) {
      for (const partition of [...partitions].sort((a, b) => b - a)) {
        if (share.size <= part) break
        take(share, topicId, partition)
        taken.delete(partitionKey(topicId, partition))
      }
    }
  }
}

/** Assigns each unassigned partition of these topics to the subscriber that has the fewest partitions. */
function hand(topics: readonly Topic[], readers: readonly Share[], taken: Set<string>): void {
  let ordered: readonly Share[] | undefined
  let place = 0
  for (const { id, count } of topics) {
    for (let partition = 0; partition < count; partition++) {
      if (taken.has(partitionKey(id, partition))) continue
      ordered ??= [...readers].sort((a, b) => a.size - b.size)
      const share = ordered[place]!
      give(share, id, partition)
      // The members before this one have as many partitions as it has now, and those after it at least as many as it had.
      const next = ordered[place + 1]
      place = next !== undefined && next.size < share.size ? place + 1 : 0
    }
  }
}

function evenOut(topics: readonly Topic[]): void {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    let hasMoved = false
    for (const { id, readers } of topics) while (moveOne(id, readers)) hasMoved = true
    if (!hasMoved) return
  }
}

/**
 * Moves one partition of the topic from the most loaded owner to the least loaded subscriber. Returns false if that
 * would not help.
 */
function moveOne(topicId: Uuid, readers: readonly Share[]): boolean {
  let most: Share | undefined
  let least = readers[0]!
  for (const share of readers) {
    if (share.size < least.size) least = share
    const isLarger = share.size > Math.max(most?.size ?? 0, 1)
    if (isLarger && (share.partitions.get(topicId)?.size ?? 0) > 0) most = share
  }
  if (most === undefined || most.size - least.size < 2) return false
  let last = -1
  for (const partition of most.partitions.get(topicId)!) last = Math.max(last, partition)
  take(most, topicId, last)
  give(least, topicId, last)
  return true
}

function give(share: Share, topicId: Uuid, partition: number): void {
  getOrInsert(share.partitions, topicId, () => new Set()).add(partition)
  share.size++
}

function take(share: Share, topicId: Uuid, partition: number): void {
  share.partitions.get(topicId)!.delete(partition)
  share.size--
}

function withoutEmpty(partitions: ReadonlyMap<Uuid, ReadonlySet<number>>): Assignment {
  return new Map([...partitions].filter(([, those]) => those.size > 0))
}
