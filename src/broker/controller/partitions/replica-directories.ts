/**
 * Records which log directory holds each of a broker's replicas. A replica may lead only from a directory that its
 * broker has registered. So a replica in a new directory may lead again, and one in a lost directory leaves the ISR.
 * Unlike in Kafka, a replica that its broker calls lost also leaves the eligible leaders, because it may lack records. KIP-858.
 * A replica on a full disk stays in both, and only gives up its leadership (`replication/full-replicas.ts`).
 */

import { errorCode } from '../../../protocol/errors.ts'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../protocol/messages/73-assign-replicas-to-dirs.ts'
import { FULL_DIRECTORY, LOST_DIRECTORY, type Uuid } from '../../../protocol/uuid.ts'
import type { BrokerImage } from '../../metadata/broker-image.ts'
import type { PartitionImage } from '../../metadata/partition-image.ts'
import { staleEpoch } from '../brokers.ts'
import type { Controller } from '../controller.ts'
import { isOnlineDirectory } from '../directories.ts'
import { notController, type Refusal } from '../refusal.ts'
import { liesIn, pursue } from './leaders.ts'
import type { PartitionGoal } from './partition-change.ts'

/** `done` gets the result for each partition once the changes are committed. */
export function assignDirectories(
  controller: Controller,
  { brokerId, brokerEpoch, directories }: AssignReplicasToDirsRequest,
  done: (outcome: AssignReplicasToDirsResponse['directories'] | Refusal) => void,
): void {
  controller.perform(() => {
    const refusal = controller.isActive ? staleEpoch(controller, brokerId, brokerEpoch) : notController()
    if (refusal !== undefined) return done(refusal)
    const wanted = new Map<string, Uuid>()
    const answers = directories.map(({ id, topics }) => ({
      id,
      topics: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          wanted.set(`${topicId}/${partitionIndex}`, id)
          return { partitionIndex, errorCode: codeOf(controller, brokerId, topicId, partitionIndex) }
        }),
      })),
    }))
    const goalOf = (partition: PartitionImage): PartitionGoal | undefined => {
      const directory = wanted.get(`${partition.topicId}/${partition.index}`)
      // The broker may register again between two slices.
      const broker = controller.state.broker(brokerId)
      if (directory === undefined || broker?.brokerEpoch !== brokerEpoch) return undefined
      return goalOfAssignment(partition, broker, directory)
    }
    pursue(controller, goalOf, (problem) => done(problem ?? answers))
  })
}

/** What follows if a broker assigns its replica to this directory. Undefined if the assignment is ignored. */
export function goalOfAssignment(
  partition: PartitionImage,
  broker: BrokerImage,
  directory: Uuid,
): PartitionGoal | undefined {
  const { replicas, isr } = partition
  const { brokerId } = broker
  if (!replicas.includes(brokerId)) return undefined
  // The report of a full disk may be older than that of the damage.
  if (directory === FULL_DIRECTORY && liesIn(partition, brokerId, [LOST_DIRECTORY])) return undefined
  const inSync = isOnlineDirectory(directory, broker) ? isr : isr.filter((id) => id !== brokerId)
  const unsafeReplicas = directory === LOST_DIRECTORY ? [brokerId] : []
  return { directories: new Map([[brokerId, directory]]), isr: inSync, unsafeReplicas }
}

function codeOf({ state }: Controller, brokerId: number, topicId: Uuid, index: number): number {
  const topic = state.topic(topicId)
  if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID
  const partition = topic.partitions[index]
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  return partition.replicas.includes(brokerId) ? errorCode.NONE : errorCode.NOT_LEADER_OR_FOLLOWER
}
