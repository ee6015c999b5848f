/**
 * The member epoch in which a member received each of its partitions (KIP-1251). No other member has had the partition since, so
 * a commit from that epoch on cannot overwrite the offset of another owner.
 */

import { type Assignment, listed, partitionKey, type TopicPartitions } from './assignment.ts'

/** By `partitionKey`. */
export type AssignmentEpochs = ReadonlyMap<string, number>

/** The form in records. */
interface StoredPartitions extends TopicPartitions {
  readonly assignmentEpochs: readonly number[] | null
}

/** Gives all partitions of the assignment this epoch. Other partitions keep the one in `earlier`. */
export function assignedIn(epoch: number, assignment: Assignment, earlier?: AssignmentEpochs): AssignmentEpochs {
  const epochs = new Map(earlier)
  for (const [topicId, partitions] of assignment)
    for (const partition of partitions) epochs.set(partitionKey(topicId, partition), epoch)
  return epochs
}

/** Older coordinators store no epochs. The member's own then stands in, which admits no earlier commit. */
export function epochsFrom(stored: readonly StoredPartitions[], memberEpoch: number): AssignmentEpochs {
  const epochs = new Map<string, number>()
  for (const { topicId, partitions, assignmentEpochs } of stored) {
    const known = assignmentEpochs?.length === partitions.length ? assignmentEpochs : []
    for (const [at, partition] of partitions.entries())
      epochs.set(partitionKey(topicId, partition), known[at] ?? Math.max(memberEpoch, 0))
  }
  return epochs
}

export function listedWithEpochs(assignment: Assignment, epochs: AssignmentEpochs): readonly StoredPartitions[] {
  return listed(assignment).map(({ topicId, partitions }) => ({
    topicId,
    partitions,
    assignmentEpochs: partitions.map((partition) => epochs.get(partitionKey(topicId, partition))!),
  }))
}
