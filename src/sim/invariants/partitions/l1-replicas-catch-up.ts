/**
 * L1 and L4, of partitions: in a healed core every partition that somebody may lead has a leader, every replica of the core
 * is in sync and has all that the leader has, and everything is committed, and reassignments end. Sources: KIP-497, KIP-631, KIP-966; TigerBeetle's
 * convergence in its liveness mode.
 *
 * A partition of which no replica is left that may lead is excused: its last leaders are all outside of the core.
 */

import type { ClusterState, CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { Ghost } from '../ghost.ts'
import type { ReplicatedLog } from './replicated-log.ts'

/** The name of the promise. */
export const CATCHES_UP = 'L1 replicas catch up'

/** What is missing, and of which partition. */
export interface PartitionLag {
  readonly message: string
  readonly partition: string
  readonly offset?: number
}

export interface CatchingUp {
  readonly state: ClusterState
  /** Brokers of the core. */
  readonly brokers: readonly number[]
  ghostOf(node: number): Ghost
  logOf(key: string): ReplicatedLog | undefined
}

/** The first that is missing; undefined where nothing is. */
export function catchUpProblem(of: CatchingUp): PartitionLag | undefined {
  for (const partition of of.state.partitions.values()) {
    const problem = partitionProblem(of, partition)
    if (problem !== undefined) return problem
  }
  return undefined
}

function partitionProblem(of: CatchingUp, committed: CommittedPartition): PartitionLag | undefined {
  const { topicId, index, isr, elr, leader, replicas } = committed
  const partition = `${of.state.topics.get(topicId)}-${index}`
  const isHere = (node: number): boolean => of.brokers.includes(node)
  if (![...isr, ...elr].some(isHere)) return undefined
  const candidates = [...isr, ...elr].filter(isHere).join(', ')
  if (!isHere(leader)) {
    const is = leader < 0 ? 'no node leads' : `node ${leader}, which is cut off, leads`
    return { partition, message: `${is} ${partition}, although nodes ${candidates} are eligible` }
  }
  const endOffset = endAt(of, leader, partition)
  for (const node of replicas.filter(isHere)) {
    const end = endAt(of, node, partition)
    const behind = { partition, offset: end }
    if (end !== endOffset)
      return {
        ...behind,
        message: `node ${node} has ${partition} up to ${end}, but its leader has it up to ${endOffset}`,
      }
    if (!isr.includes(node))
      return { ...behind, message: `node ${node} has all of ${partition} but is not in its ISR ${isr.join(', ')}` }
  }
  if (committed.adding.length > 0 && replicas.every(isHere)) {
    return { partition, message: `all replicas of ${partition} are in sync, but its reassignment does not complete` }
  }
  const committedEnd = of.logOf(`${topicId}/${index}`)?.endOffset ?? 0
  if (committedEnd >= endOffset) return undefined
  return {
    partition,
    offset: committedEnd,
    message: `${partition} is committed only up to ${committedEnd}, but ends at ${endOffset}`,
  }
}

function endAt({ ghostOf }: CatchingUp, node: number, partition: string): number {
  return ghostOf(node).partitions.get(partition)?.endOffset ?? 0
}
