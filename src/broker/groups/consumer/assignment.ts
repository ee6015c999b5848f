/** An immutable set of partitions by topic id, such as the partitions that a member owns, must revoke or is to receive. */

import type { Uuid } from '../../../protocol/uuid.ts'
import { getOrInsert } from '../../../world/maps.ts'

/** Every topic in it has at least one partition. */
export type Assignment = ReadonlyMap<Uuid, ReadonlySet<number>>

/** The form in records and requests, where a topic may appear twice. */
export interface TopicPartitions {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

export function nothing(): Assignment {
  return new Map()
}

export function assignmentFrom(listed: readonly TopicPartitions[]): Assignment {
  const assignment = new Map<Uuid, Set<number>>()
  for (const { topicId, partitions } of listed) {
    if (partitions.length === 0) continue
    const known = getOrInsert(assignment, topicId, () => new Set())
    for (const partition of partitions) known.add(partition)
  }
  return assignment
}

/** Sorted by topic id and partition, so that equal assignments give equal lists. */
export function listed(assignment: Assignment): readonly TopicPartitions[] {
  return [...assignment]
    .map(([topicId, partitions]) => ({ topicId, partitions: [...partitions].sort((a, b) => a - b) }))
    .sort((a, b) => (a.topicId < b.topicId ? -1 : 1))
}

export function includes(assignment: Assignment, topicId: Uuid, partition: number): boolean {
  return assignment.get(topicId)?.has(partition) === true
}

/** Whether every listed partition is in the assignment. */
export function isWithin(inner: readonly TopicPartitions[], outer: Assignment): boolean {
  return inner.every(({ topicId, partitions }) => partitions.every((each) => includes(outer, topicId, each)))
}

/** Whether any listed partition is in the assignment. */
export function meets(some: readonly TopicPartitions[], others: Assignment): boolean {
  return some.some(({ topicId, partitions }) => partitions.some((each) => includes(others, topicId, each)))
}

export function isSameAssignment(one: Assignment, other: Assignment): boolean {
  if (one === other) return true
  if (one.size !== other.size) return false
  for (const [topicId, partitions] of one) {
    const others = other.get(topicId)
    if (others?.size !== partitions.size) return false
    for (const partition of partitions) if (!others.has(partition)) return false
  }
  return true
}

/** The partitions for which `isIn` returns true. */
export function where(assignment: Assignment, isIn: (topicId: Uuid, partition: number) => boolean): Assignment {
  const kept = new Map<Uuid, ReadonlySet<number>>()
  for (const [topicId, partitions] of assignment) {
    const passing = new Set([...partitions].filter((partition) => isIn(topicId, partition)))
    if (passing.size > 0) kept.set(topicId, passing)
  }
  return kept
}

/** The union of two assignments. */
export function joined(one: Assignment, other: Assignment): Assignment {
  if (one.size === 0) return other
  const both = new Map(one)
  for (const [topicId, partitions] of other) {
    both.set(topicId, new Set([...(both.get(topicId) ?? []), ...partitions]))
  }
  return both
}

/** A map key for a partition. */
export function partitionKey(topicId: Uuid, partition: number): string {
  return `${topicId}${partition}`
}
