/** Reads the state of this broker's replicas, and of all partitions of the cluster. */

import type { MonitoredNode } from '../../broker/broker.ts'
import type { PartitionImage } from '../../broker/metadata/partition-image.ts'
import type { Partition } from '../../broker/replication/partition.ts'
import { NO_LEADER } from '../../protocol/constants.ts'
import { labelText } from './family.ts'
import type { Pace } from './pace.ts'

export interface ReplicaReading {
  readonly topic: string
  readonly labels: string
  readonly bytes: number
  readonly segments: number
  readonly startOffset: number
  readonly endOffset: number
  readonly producers: number
  /** The offsets by which a follower is behind its leader's high watermark. */
  readonly lag: number
  /** Undefined on a follower. */
  readonly led: LeaderReading | undefined
}

export interface LeaderReading {
  readonly leader: number
  readonly isPreferred: boolean
  readonly startOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly replicas: number
  readonly inSync: number
  /** `min.insync.replicas`, but no more than there are replicas. */
  readonly inSyncMin: number
  readonly isUnderReplicated: boolean
  readonly isReassigning: boolean
  /** When the oldest open transaction last wrote, if there is one. */
  readonly transactionTimestamp: number | undefined
}

export interface ClusterReading {
  readonly topics: readonly { readonly labels: string; readonly partitions: number }[]
  readonly partitions: number
  readonly offline: number
  /** The partitions that their preferred replica does not lead. */
  readonly imbalanced: number
}

export async function readReplicas({ partitions, image }: MonitoredNode, pace: Pace): Promise<ReplicaReading[]> {
  const readings: ReplicaReading[] = []
  for (const partition of [...partitions.all()]) {
    if (pace.isDue) await pace.pause()
    const { topic, topicId, index, log } = partition
    const state = image.topicById(topicId)?.partitions[index]
    if (state === undefined || partition.isRemoved) continue
    readings.push({
      topic,
      labels: labelText({ topic, partition: index }),
      bytes: log.segments.reduce((sum, { bytes }) => sum + bytes, 0),
      segments: log.segments.length,
      startOffset: log.startOffset,
      endOffset: log.endOffset,
      producers: log.producers.size,
      lag: partition.asFollower.lag,
      led: partition.isLeader ? leaderReading(partition, state) : undefined,
    })
  }
  return readings
}

function leaderReading(partition: Partition, state: PartitionImage): LeaderReading {
  const { leader, replicas, isr, addingReplicas, removingReplicas } = state
  return {
    leader,
    isPreferred: leader === replicas[0],
    startOffset: partition.log.startOffset,
    highWatermark: partition.highWatermark,
    lastStableOffset: partition.readableEnd('committed'),
    replicas: replicas.length,
    inSync: isr.length,
    inSyncMin: Math.min(partition.log.config.minInsyncReplicas, replicas.length),
    // As in Kafka, replicas that a reassignment is still adding are not missed.
    isUnderReplicated: isr.length < replicas.length - addingReplicas.length,
    isReassigning: addingReplicas.length + removingReplicas.length > 0,
    transactionTimestamp: partition.log.producers.oldestTransactionTimestamp,
  }
}

export async function readCluster({ image }: MonitoredNode, pace: Pace): Promise<ClusterReading> {
  const topics: ClusterReading['topics'][number][] = []
  const counts = { partitions: 0, offline: 0, imbalanced: 0 }
  for (const { name, partitions } of [...image.topics()]) {
    if (pace.isDue) await pace.pause()
    topics.push({ labels: labelText({ topic: name }), partitions: partitions.length })
    for (const { leader, replicas } of partitions) {
      counts.partitions++
      if (leader === NO_LEADER) counts.offline++
      if (leader !== replicas[0]) counts.imbalanced++
    }
  }
  return { topics, ...counts }
}
