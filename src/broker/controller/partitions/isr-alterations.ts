/**
 * Changes of ISRs, as the leaders of partitions ask for them (AlterPartition, KIP-497): each is made only if the partition is
 * still as its leader knows it, and if every replica that is to be in sync is served by a broker that may be.
 *
 * The checks, their order and their codes are Kafka's (`ReplicationControlManager.alterPartition`); what follows from the ISR is
 * decided in `partition-change.ts`. Unlike in Kafka, INELIGIBLE_REPLICA raises the partition epoch, which voids delayed copies of
 * the request.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponseInput,
} from '../../../protocol/messages/56-alter-partition.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { changedPartition, type PartitionImage } from '../../metadata/partition-image.ts'
import { staleEpoch } from '../brokers.ts'
import type { Controller } from '../controller.ts'
import { partitionChange } from '../records.ts'
import { notController } from '../refusal.ts'
import { RECOVERED, RECOVERING } from './partition-change.ts'
import { changesOfTopic } from './surroundings.ts'

type Asked = AlterPartitionRequest['topics'][number]['partitions'][number]
type Answered = AlterPartitionResponseInput['topics'][number]['partitions'][number]

/** Makes the changes that can be made; `done` once they are committed. */
export function alterIsrs(
  controller: Controller,
  request: AlterPartitionRequest,
  done: (response: AlterPartitionResponseInput) => void,
): void {
  controller.perform(() => {
    const refuse = (code: ErrorCode): void => done({ errorCode: code, topics: [] })
    if (!controller.isActive) return refuse(notController().errorCode)
    const stale = staleEpoch(controller, request.brokerId, request.brokerEpoch)
    if (stale !== undefined) return refuse(stale.errorCode)
    const records: MetadataRecord[] = []
    const topics = request.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map((asked) => alter(controller, request.brokerId, topicId, asked, records)),
    }))
    controller.decide(records, (refusal) =>
      refusal === undefined ? done({ errorCode: errorCode.NONE, topics }) : refuse(refusal.errorCode),
    )
  })
}

/** The partition as it is once `records` are committed, to which this adds; or why its leader has to look again. */
function alter(
  controller: Controller,
  brokerId: number,
  topicId: Uuid,
  asked: Asked,
  records: MetadataRecord[],
): Answered {
  const { partitionIndex, newIsrWithEpochs, leaderRecoveryState } = asked
  const topic = controller.state.topic(topicId)
  const partition = topic?.partitions[partitionIndex]
  if (topic === undefined) return refused(partitionIndex, errorCode.UNKNOWN_TOPIC_ID)
  if (partition === undefined) return refused(partitionIndex, errorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const problem = problemOf(controller, brokerId, partition, asked)
  if (problem === errorCode.INELIGIBLE_REPLICA && controller.options.rules.refusalRaisesPartitionEpoch) {
    records.push(partitionChange(partition, {}))
  }
  if (problem !== undefined) return refused(partitionIndex, problem)
  const isr = newIsrWithEpochs.map((replica) => replica.brokerId)
  const goal = {
    isr,
    leaderRecoveryState,
    ...(isInformed(controller, brokerId) ? {} : { unsafeReplicas: partition.isr }),
  }
  const change = changesOfTopic(controller, topic.name)(partition, goal)
  if (change === undefined) return answerOf(partition)
  records.push(change)
  const next = changedPartition(partition, change)
  // The ISR has ended a move of replicas, after which somebody else leads: done as asked, and the leader must learn of it.
  return next.leader === brokerId ? answerOf(next) : refused(partitionIndex, errorCode.NEW_LEADER_ELECTED)
}

/**
 * Whether a leader knows how many replicas must be in sync. One that does not may commit with fewer than the controller takes to
 * be needed, and whoever leaves the ISR then has not everything.
 */
function isInformed({ sessions, state }: Controller, brokerId: number): boolean {
  return sessions.metadataOffset(brokerId) >= state.minInSyncChangedAt
}

function answerOf(partition: PartitionImage): Answered {
  const { index, leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = partition
  const state = { leaderId: leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch }
  return { partitionIndex: index, errorCode: errorCode.NONE, ...state }
}

function refused(partitionIndex: number, code: ErrorCode): Answered {
  return { partitionIndex, errorCode: code, leaderId: 0, leaderEpoch: 0, isr: [], partitionEpoch: 0 }
}

function problemOf(
  controller: Controller,
  brokerId: number,
  partition: PartitionImage,
  asked: Asked,
): ErrorCode | undefined {
  const { rules } = controller.options
  // Its leader knows more: somebody else is the controller now, and has decided since.
  if (asked.leaderEpoch > partition.leaderEpoch || asked.partitionEpoch > partition.partitionEpoch) {
    return errorCode.NOT_CONTROLLER
  }
  if (asked.leaderEpoch < partition.leaderEpoch) return errorCode.FENCED_LEADER_EPOCH
  if (brokerId !== partition.leader) return errorCode.INVALID_REQUEST
  if (!rules.isPartitionEpochCurrent(partition.partitionEpoch, asked.partitionEpoch)) {
    return errorCode.INVALID_UPDATE_VERSION
  }
  const isr = asked.newIsrWithEpochs.map((replica) => replica.brokerId)
  const isSubset = new Set(isr).size === isr.length && isr.every((id) => partition.replicas.includes(id))
  if (!isSubset || !isr.includes(brokerId)) return errorCode.INVALID_REQUEST
  return (
    recoveryProblem(partition, asked) ??
    (asked.newIsrWithEpochs.every((replica) => mayBeInSync(controller, replica))
      ? undefined
      : errorCode.INELIGIBLE_REPLICA)
  )
}

/** A leader that recovers does so alone, and only an election makes it one. KIP-704. */
function recoveryProblem(partition: PartitionImage, { leaderRecoveryState, newIsrWithEpochs }: Asked) {
  if (leaderRecoveryState === RECOVERED) return undefined
  const mayRecover =
    leaderRecoveryState === RECOVERING && partition.leaderRecoveryState === RECOVERING && newIsrWithEpochs.length === 1
  return mayRecover ? undefined : errorCode.INVALID_REQUEST
}

/** Whether the broker of a replica serves, in the life that its leader has heard of. */
function mayBeInSync(
  { state, options }: Controller,
  { brokerId, brokerEpoch }: Asked['newIsrWithEpochs'][number],
): boolean {
  const { rules } = options
  const broker = state.broker(brokerId)
  return (
    broker !== undefined && rules.mayBeInSync(broker) && rules.isReplicaEpochCurrent(broker.brokerEpoch, brokerEpoch)
  )
}
