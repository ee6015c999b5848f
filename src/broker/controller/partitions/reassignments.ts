/**
 * Starts, changes, cancels and lists partition reassignments (KIP-455).
 *
 * A reassignment first adds the new replicas. `partition-change.ts` removes the old ones when the new ones are
 * in sync. Until then `addingReplicas` holds the replicas that the partition did not have originally, so cancelling
 * restores the original assignment even after the target has changed. Messages and codes match Kafka's
 * `ReplicationControlManager`.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { isActive } from '../../metadata/broker-image.ts'
import type { PartitionImage } from '../../metadata/partition-image.ts'
import type { TopicImage } from '../../metadata/topic-table.ts'
import { replicasProblem } from '../assignments.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { Controller } from '../controller.ts'
import { type Deadline, whyNotBegin } from '../deadline.ts'
import type { PartitionChange } from '../records.ts'
import { Refusal } from '../refusal.ts'
import { mayBeUnclean } from '../topic-defaults.ts'
import { type PartitionGoal, RECOVERING } from './partition-change.ts'
import { changesOfTopic } from './surroundings.ts'

/** The target replicas for partitions of one topic. Null `replicas` cancels a reassignment. */
export interface Reassignment {
  readonly name: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly replicas: readonly number[] | null }[]
}

/** An AlterPartitionReassignments request. Without a deadline it never times out. */
export interface Reassignments {
  readonly topics: readonly Reassignment[]
  /** Whether the replication factor may change. */
  readonly mayChangeFactor: boolean
  readonly deadline?: Deadline
}

export interface ReassignmentOutcome {
  readonly name: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly errorCode: ErrorCode
    readonly errorMessage: string | null
  }[]
}

/** A reassignment in progress. `replicas` has both the old and the new ones. */
export type OngoingReassignment = Pick<PartitionImage, 'replicas' | 'addingReplicas' | 'removingReplicas'> & {
  readonly partitionIndex: number
}

/** Applies the valid reassignments. `done` gets one outcome per partition, in request order, after the commit. */
export function alterReassignments(
  controller: Controller,
  { topics, mayChangeFactor, deadline }: Reassignments,
  done: (outcomes: readonly ReassignmentOutcome[] | Refusal) => void,
): void {
  controller.perform(() => {
    // An empty request cannot time out.
    const notBegun = whyNotBegin(controller, topics.length === 0 ? undefined : deadline)
    if (notBegun !== undefined) return done(notBegun)
    // Each change is computed from the state before the request, so only the last one of a partition may be written.
    const changes = new Map<string, PartitionChange | undefined>()
    const outcomes = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, replicas }) => {
        const change = alter(controller, name, partitionIndex, replicas, mayChangeFactor)
        if (change instanceof Refusal) {
          return { partitionIndex, errorCode: change.errorCode, errorMessage: change.errorMessage }
        }
        changes.set(`${name}/${partitionIndex}`, change)
        return { partitionIndex, errorCode: errorCode.NONE, errorMessage: null }
      }),
    }))
    const records = [...changes.values()].filter((change) => change !== undefined)
    if (records.length > 0) controller.options.observer.enter('reassigning')
    controller.decide(records, (refusal) => done(refusal ?? outcomes))
  })
}

/** The reassignments in progress for these partitions, or for all if null. Topics without one are omitted. */
export function ongoingReassignments(
  state: ClusterState,
  asked: readonly { readonly name: string; readonly partitionIndexes: readonly number[] }[] | null,
): { readonly name: string; readonly partitions: readonly OngoingReassignment[] }[] {
  const topics = asked?.map(({ name, partitionIndexes }) => ({ topic: state.topicNamed(name), partitionIndexes }))
  return (topics ?? [...state.topics()].map((topic) => ({ topic, partitionIndexes: indexesOf(topic) })))
    .map(({ topic, partitionIndexes }) => ({
      name: topic?.name ?? '',
      partitions: partitionIndexes.flatMap((index) => {
        const partition = topic === undefined ? undefined : state.partition(topic.id, index)
        return partition !== undefined && isGoingOn(partition) ? [{ ...partition, partitionIndex: index }] : []
      }),
    }))
    .filter(({ partitions }) => partitions.length > 0)
}

function indexesOf({ partitions }: TopicImage): number[] {
  return partitions.map(({ index }) => index)
}

function isGoingOn({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length + removingReplicas.length > 0
}

function alter(
  controller: Controller,
  name: string,
  index: number,
  target: readonly number[] | null,
  mayChangeFactor: boolean,
): PartitionChange | undefined | Refusal {
  const unknown = (what: string): Refusal => new Refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION, what)
  const topic = controller.state.topicNamed(name)
  if (topic === undefined) return unknown(`Unable to find a topic named ${name}.`)
  const partition = topic.partitions[index]
  if (partition === undefined) return unknown(`Unable to find partition ${name}:${index}.`)
  if (target === null) return cancel(controller, name, partition)
  const problem = replicasProblem(controller.state, target)
  if (problem !== undefined) return new Refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, problem)
  const { replicas, removingReplicas } = partition
  const factor = replicas.length - removingReplicas.length
  if (!mayChangeFactor && target.length !== factor) {
    const why = `The replication factor is changed from ${factor} to ${target.length}`
    return new Refusal(errorCode.INVALID_REPLICATION_FACTOR, why)
  }
  // A new replica has no records, so it must not lead even if the topic allows unclean elections.
  return changesOfTopic(controller, name)(partition, { ...moveTo(partition, target), election: 'online' })
}

/** The old replicas stay, listed after the new ones, until those are in sync. */
function moveTo({ replicas, addingReplicas }: PartitionImage, target: readonly number[]): PartitionGoal {
  const removingReplicas = replicas.filter((id) => !target.includes(id))
  const all = [...target, ...removingReplicas]
  const wasThere = (id: number): boolean => replicas.includes(id) && !addingReplicas.includes(id)
  return { replicas: all, addingReplicas: all.filter((id) => !wasThere(id)), removingReplicas }
}

/** Restores the replicas that the partition had before the reassignment. */
function cancel(
  controller: Controller,
  name: string,
  partition: PartitionImage,
): PartitionChange | undefined | Refusal {
  if (!isGoingOn(partition)) return new Refusal(errorCode.NO_REASSIGNMENT_IN_PROGRESS, null)
  const { index, replicas, addingReplicas, isr, eligibleLeaderReplicas, lastKnownElr } = partition
  const wasThere = (id: number): boolean => !addingReplicas.includes(id)
  const before = replicas.filter(wasThere)
  const goal = { replicas: before, addingReplicas: [], removingReplicas: [], isr: isr.filter(wasThere) }
  const changeTo = changesOfTopic(controller, name)
  // An ELR that is left from before the feature was turned off counts only for a partition without an ISR.
  const complete = [...isr, ...(isr.length === 0 || controller.state.tracksEligible ? eligibleLeaderReplicas : [])]
  if ((complete.length > 0 ? complete : lastKnownElr).some(wasThere)) return changeTo(partition, goal)
  // Only the replicas being dropped are in sync.
  if (!mayBeUnclean(controller, name)) {
    const why = `Unable to revert partition assignment for ${name}:${index} because it would require an unclean leader election.`
    return new Refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, why)
  }
  const heir = before.find((id) => isActive(controller.state.broker(id))) ?? before[0]!
  return changeTo(partition, { ...goal, isr: [heir], leaderRecoveryState: RECOVERING })
}
