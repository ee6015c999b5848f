/** A follower's fetch also reports its progress: it has every record below each fetch offset. */

import type { ErrorCode } from '../../protocol/errors.ts'
import type { FetchServices } from './fetch-services.ts'
import type { FetchTarget } from './fetch-sessions.ts'

interface Follower {
  readonly replicaId: number
  readonly replicaEpoch: number
}

/**
 * Reports a follower's positions to the partitions. Returns the targets of which it is not a replica, with their
 * errors.
 */
export function noteFollower(
  { partitions, image }: FetchServices,
  { replicaId, replicaEpoch }: Follower,
  targets: readonly FetchTarget[],
  usesTopicIds: boolean,
): ReadonlyMap<FetchTarget, ErrorCode> {
  const refused = new Map<FetchTarget, ErrorCode>()
  for (const target of targets) {
    const topic = usesTopicIds ? image.topicById(target.topicId)?.name : target.topic
    const partition = topic === undefined ? undefined : partitions.led(topic, target.partition)
    // Errors of the target itself are reported when it is read.
    if (partition === undefined || typeof partition === 'number') continue
    if (partition.fetchProblem(target, true) !== undefined) continue
    const { fetchOffset: offset, logStartOffset } = target
    const problem = partition.asLeader.noteFetch(replicaId, { offset, logStartOffset, brokerEpoch: replicaEpoch })
    if (problem !== undefined) refused.set(target, problem)
  }
  partitions.completeWaiting()
  return refused
}
