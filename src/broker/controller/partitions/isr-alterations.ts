/**
 * Handles AlterPartition, by which leaders change their ISRs (KIP-497). A change is accepted only if the leader's
 * epochs are current and every replica in the new ISR is on an eligible broker.
 *
 * The checks, their order and their codes match Kafka's `ReplicationControlManager.alterPartition`.
 * `partition-change.ts` computes the resulting state. Unlike in Kafka, INELIGIBLE_REPLICA raises the partition epoch,
 * which voids delayed copies of the request, and INVALID_UPDATE_VERSION may follow an accepted change (`src/broker/differences.md`).
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponseInput,
} from '../../../protocol/messages/56-alter-partition.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { LOST_DIRECTORY, type Uuid } from '../../../protocol/uuid.ts'
import { changedPartition, type PartitionImage } from '../../metadata/partition-image.ts'
import { staleEpoch } from '../brokers.ts'
import type { Controller } from '../controller.ts'
import { partitionChange } from '../records.ts'
import { notController } from '../refusal.ts'
import { liesIn } from './leaders.ts'
import { RECOVERED, RECOVERING } from './partition-change.ts'
import { changesOfTopic, departingBrokers } from './surroundings.ts'

type Asked = AlterPartitionRequest['topics'][number]['partitions'][number]
type Answered = AlterPartitionResponseInput['topics'][number]['partitions'][number]

/** Applies the valid changes and calls `done` after the commit. */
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

/** Adds the change to `records` and returns the resulting partition state, or an error. */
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
  const change = changesOfTopic(controller, topic.name)(partition, { isr, leaderRecoveryState })
  if (change === undefined) return answerOf(partition)
  records.push(change)
  const next = changedPartition(partition, change)
  // The new ISR completed a reassignment that moves the leadership. The change was made, and the old leader must be
  // notified.
  if (next.leader !== brokerId) return refused(partitionIndex, errorCode.NEW_LEADER_ELECTED)
  // After this error the leader keeps the larger ISR until the change arrives in the metadata, behind the current minimum.
  const growsElr = next.eligibleLeaderReplicas.some((id) => partition.isr.includes(id))
  const mustWait = growsElr && !hasCurrentMinInSync(controller, brokerId)
  return mustWait ? refused(partitionIndex, errorCode.INVALID_UPDATE_VERSION) : answerOf(next)
}

/** Whether a heartbeat in this term has shown that the broker has applied every change of `min.insync.replicas`. */
function hasCurrentMinInSync({ sessions, state, options }: Controller, brokerId: number): boolean {
  return options.rules.knowsMinInSync(sessions.metadataOffset(brokerId), state.minInSyncChangedAt)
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
  // The leader has newer metadata, so another node must be the active controller by now.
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
  // If leaders could add a departing broker again, its departure might never end.
  const isReturning = departingBrokers(controller).some((id) => isr.includes(id) && !partition.isr.includes(id))
  // A lost replica is about to truncate its log, so its fetches so far prove nothing.
  const isLost = isr.some((id) => liesIn(partition, id, [LOST_DIRECTORY]))
  const areEligible =
    !isReturning && !isLost && asked.newIsrWithEpochs.every((replica) => mayBeInSync(controller, replica))
  return recoveryProblem(partition, asked) ?? (areEligible ? undefined : errorCode.INELIGIBLE_REPLICA)
}

/** Only an election starts leader recovery, and a recovering leader is alone in the ISR. KIP-704. */
function recoveryProblem(partition: PartitionImage, { leaderRecoveryState, newIsrWithEpochs }: Asked) {
  if (leaderRecoveryState === RECOVERED) return undefined
  const mayRecover =
    leaderRecoveryState === RECOVERING && partition.leaderRecoveryState === RECOVERING && newIsrWithEpochs.length === 1
  return mayRecover ? undefined : errorCode.INVALID_REQUEST
}

/** Whether the replica's broker is active and has the broker epoch that the leader saw. */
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
