/**
 * What a user's rule knows when it chooses a partition's leader. Kafka's controller knows nothing about the logs, so the
 * simulator adds them from its model, as if the controller had asked every replica and all had responded at once.
 */

import type { Vacancy } from '../broker/controller/rules.ts'
import type { Model } from '../sim/model/model.ts'
import type { ReplicaLog } from './facts.ts'
import { replicaLog } from './stored-records.ts'

/** A partition that has no leader, or whose leader Kafka is about to replace. This type is public. */
export interface LeaderElection {
  readonly topic: string
  readonly partition: number
  /** The leader until now, or −1. */
  readonly leader: number
  /** The epoch until now. It rises when the leader changes, also to −1. */
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  /** Without the replicas whose failure causes the election. */
  readonly isr: readonly number[]
  /**
   * The replicas that are running and not fenced, in the order of `replicas`. One whose `leaderEpoch` is behind may still be
   * fetching from an earlier leader, so its log can grow after the election.
   */
  readonly live: readonly Pick<ReplicaLog, 'node' | 'leaderEpoch' | 'lastEpoch' | 'endOffset'>[]
}

export function leaderElection(topic: string, vacancy: Vacancy, models: readonly Model[]): LeaderElection {
  const { topicId, index, leader, leaderEpoch } = vacancy.partition
  const logs = models.flatMap((model) => {
    const log = model.logs.get(`${topicId}/${index}`)
    return log === undefined ? [] : vacancy.available.flatMap((node) => replicaLog(log, node, model) ?? [])
  })
  const live = logs
    .filter(({ role }) => role !== 'none')
    .map(({ node, leaderEpoch, lastEpoch, endOffset }) => ({ node, leaderEpoch, lastEpoch, endOffset }))
  return { topic, partition: index, leader, leaderEpoch, replicas: [...vacancy.replicas], isr: [...vacancy.isr], live }
}
