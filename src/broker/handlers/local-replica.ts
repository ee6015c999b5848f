/**
 * Finds the replica for a request, with Kafka's order of checks: the replica is on this broker, the client's leader
 * epoch is current (KIP-320), and this broker is the leader if the request needs the leader.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Partition } from '../replication/partition.ts'
import type { Services } from './services.ts'

/** A partition as a request identifies it. */
export interface Asked {
  readonly topic: string
  readonly index: number
  /** The leader epoch in the client's metadata, or −1 if it sent none. */
  readonly currentLeaderEpoch: number
}

/** Returns this broker's replica, or the error. `who` says whether it must be the leader. */
export function localReplica(
  { partitions, image }: Pick<Services, 'partitions' | 'image'>,
  { topic, index, currentLeaderEpoch }: Asked,
  who: 'leader' | 'any',
): Partition | ErrorCode {
  const partition = partitions.get(topic, index)
  if (partition === undefined) {
    const isElsewhere = image.topic(topic)?.partitions[index] !== undefined
    return isElsewhere ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION
  }
  const problem = partition.epochProblem(currentLeaderEpoch)
  if (problem !== undefined) return problem
  return who === 'any' || partition.isLeader ? partition : errorCode.NOT_LEADER_OR_FOLLOWER
}
