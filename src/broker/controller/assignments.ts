/**
 * Assigns the replicas of new partitions, automatically or from a validated manual assignment. The active replicas form
 * the first ISR, and the first of them leads. Messages and codes match Kafka's `ReplicationControlManager`.
 */

import { errorCode } from '../../protocol/errors.ts'
import { isActive, isCordoned } from '../metadata/broker-image.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'
import type { ClusterState } from './cluster-state.ts'
import type { Controller } from './controller.ts'
import { directoryOf } from './directories.ts'
import { replicaPlacer, usableBrokers } from './placement.ts'
import { Refusal } from './refusal.ts'

/** The replicas, ISR and log directories of a new partition. */
export type Assignment = Pick<PartitionImage, 'replicas' | 'isr' | 'directories'>

/** Places new partitions automatically. Yields after each one. */
export function* placed(
  controller: Controller,
  partitions: number,
  replicas: number,
): Generator<void, readonly Assignment[] | Refusal> {
  const { state, options } = controller
  const refuse = (why: string): Refusal => {
    const cordoned = [...state.brokers()].filter(isCordoned).map(({ brokerId }) => brokerId)
    const note =
      cordoned.length === 0 ? '' : ` Brokers with cordoned log directories do not count: ${cordoned.join(', ')}.`
    const text = `Unable to replicate the partition ${replicas} time(s): ${why}${note}`
    return new Refusal(errorCode.INVALID_REPLICATION_FACTOR, text)
  }
  const place = replicaPlacer(options.world.random, usableBrokers(state), replicas)
  if (typeof place === 'string') return refuse(place)
  const assignments: Assignment[] = []
  for (let count = 0; count < partitions; count++) {
    const assigned = assignment(state, place())
    if (assigned.isr.length === 0) return refuse('All brokers are currently fenced or in controlled shutdown.')
    assignments.push(assigned)
    yield
  }
  return assignments
}

/**
 * Validates the manual assignment of one partition. `replicas` is the replication factor of the earlier partitions, or
 * undefined for the first.
 */
export function byHand(
  state: ClusterState,
  partition: number,
  brokerIds: readonly number[],
  replicas: number | undefined,
): Assignment | Refusal {
  const refuse = (why: string): Refusal => new Refusal(errorCode.INVALID_REPLICA_ASSIGNMENT, why)
  const problem = replicasProblem(state, brokerIds)
  if (problem !== undefined) return refuse(problem)
  if (replicas !== undefined && brokerIds.length !== replicas) {
    return refuse(
      `The manual partition assignment includes a partition with ${brokerIds.length} replica(s), but this is not consistent with previous partitions, which have ${replicas} replica(s).`,
    )
  }
  const assigned = assignment(state, brokerIds)
  if (assigned.isr.length > 0) return assigned
  return refuse(
    `All brokers specified in the manual partition assignment for partition ${partition} are fenced or in controlled shutdown.`,
  )
}

/** The problem with a manual replica list, whether or not its brokers are fenced, or undefined. */
export function replicasProblem(state: ClusterState, brokerIds: readonly number[]): string | undefined {
  if (brokerIds.length === 0) return 'The manual partition assignment includes an empty replica list.'
  const sorted = [...brokerIds].sort((a, b) => a - b)
  for (const [index, brokerId] of sorted.entries()) {
    const broker = state.broker(brokerId)
    if (broker === undefined) {
      return `The manual partition assignment includes broker ${brokerId}, but no such broker is registered.`
    }
    if (isCordoned(broker)) {
      return `The manual partition assignment includes broker ${brokerId}, but all its log directories are cordoned.`
    }
    if (brokerId === sorted[index - 1]) {
      return `The manual partition assignment includes the broker ${brokerId} more than once.`
    }
  }
  return undefined
}

function assignment(state: ClusterState, replicas: readonly number[]): Assignment {
  return {
    replicas,
    isr: replicas.filter((brokerId) => isActive(state.broker(brokerId))),
    directories: replicas.map((brokerId) => directoryOf(state, brokerId)),
  }
}
