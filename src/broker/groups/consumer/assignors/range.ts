/**
 * Kafka's `range` assignor: each subscriber of a topic gets one contiguous range of its partitions, in the order of the
 * members' ids. Topics with the same partition count and subscribers are split alike, so records with the same key
 * reach the same member.
 */

import type { Uuid } from '../../../../protocol/uuid.ts'
import { getOrInsert } from '../../../../world/maps.ts'
import type { Assignment } from '../assignment.ts'
import type { Applicant, PartitionCounts } from './assignor.ts'

export function assignRange(
  applicants: readonly Applicant[],
  counts: PartitionCounts,
): ReadonlyMap<string, Assignment> {
  const ordered = [...applicants].sort(byName)
  const readers = new Map<Uuid, Applicant[]>()
  for (const applicant of ordered) {
    for (const topicId of applicant.topicIds) getOrInsert(readers, topicId, () => []).push(applicant)
  }
  const assigned = new Map(ordered.map(({ id }) => [id, new Map<Uuid, ReadonlySet<number>>()]))
  for (const [topicId, those] of readers) {
    const count = counts.get(topicId)!
    const least = Math.floor(count / those.length)
    const withOneMore = count % those.length
    let next = 0
    for (const [place, { id }] of those.entries()) {
      const size = place < withOneMore ? least + 1 : least
      if (size === 0) break
      assigned.get(id)!.set(topicId, new Set(Array.from({ length: size }, (_, index) => next + index)))
      next += size
    }
  }
  return assigned
}

/** Static members come first, ordered by instance id. That id survives a restart, so the assignment does too. */
function byName(one: Applicant, other: Applicant): number {
  if ((one.instanceId === null) !== (other.instanceId === null)) return one.instanceId === null ? 1 : -1
  return (one.instanceId ?? one.id) < (other.instanceId ?? other.id) ? -1 : 1
}
