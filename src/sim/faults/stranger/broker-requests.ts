/** Requests of brokers that the active controller must refuse. KIP-497, KIP-584, KIP-631, KIP-704, KIP-858. */

import { REGISTERED_FEATURES } from '../../../broker/metadata/features.ts'
import { apis } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import {
  type ClusterView,
  type LedPartition,
  OTHER_CLUSTER,
  requestsOf,
  UNKNOWN_ID,
  UNKNOWN_NODE,
  UNKNOWN_PARTITION,
} from './invalid-request.ts'

const { INVALID_REGISTRATION, INVALID_REQUEST, NOT_CONTROLLER, STALE_BROKER_EPOCH, UNSUPPORTED_VERSION } = errorCode
const { UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } = errorCode

const NOT_ACTIVE = [NOT_CONTROLLER]
/** The partition has changed, or the controller is deposed and does not know it yet. */
const OUTDATED = [
  ...[NOT_CONTROLLER, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION],
  ...[errorCode.FENCED_LEADER_EPOCH, errorCode.INVALID_UPDATE_VERSION],
]

const errorOf = (response: { readonly errorCode: number }): number => response.errorCode

function registration(expected: ErrorCode, flaw: object) {
  return requestsOf(
    apis.brokerRegistration,
    errorOf,
    NOT_ACTIVE,
  )(expected, ({ clusterId }) => ({
    brokerId: UNKNOWN_NODE,
    clusterId,
    incarnationId: UNKNOWN_ID,
    rack: null,
    logDirs: [UNKNOWN_ID],
    listeners: [{ name: 'PLAINTEXT', host: 'stranger', port: 9092, securityProtocol: 0 }],
    features: REGISTERED_FEATURES,
    ...flaw,
  }))
}

function withFeature(name: string, minSupportedVersion: number, maxSupportedVersion: number) {
  const others = REGISTERED_FEATURES.filter((feature) => feature.name !== name)
  return { features: [...others, { name, minSupportedVersion, maxSupportedVersion }] }
}

/** A request in the name of the partition's leader. */
function isrChange(expected: ErrorCode, flaw: (partition: LedPartition) => { isr?: number[] } & object, topic = {}) {
  const define = requestsOf(apis.alterPartition, ({ topics }) => topics[0]?.partitions[0]?.errorCode, OUTDATED)
  return define(expected, ({ partition }) => {
    if (partition === undefined) return undefined
    const { topicId, index: partitionIndex, leader, brokerEpoch, leaderEpoch, partitionEpoch } = partition
    const { isr = [leader], ...fields } = flaw(partition)
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch }))
    const partitions = [{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs, ...fields }]
    return { brokerId: leader, brokerEpoch, topics: [{ topicId, partitions, ...topic }] }
  })
}

/** A request that would be valid if its sender led the partition. */
function isrChangeOfOtherBroker() {
  const request = isrChange(INVALID_REQUEST, () => ({}))
  const body = ({ partition, ...view }: ClusterView) => {
    if (partition?.other === undefined) return undefined
    const { brokerId: leader, brokerEpoch } = partition.other
    return request.body({ ...view, partition: { ...partition, leader, brokerEpoch } })
  }
  return { ...request, body }
}

function directoryAssignment(expected: ErrorCode, topic: object) {
  const define = requestsOf(
    apis.assignReplicasToDirs,
    ({ directories }) => directories[0]?.topics[0]?.partitions[0]?.errorCode,
    [UNKNOWN_TOPIC_ID],
  )
  return define(expected, ({ partition }) => {
    if (partition === undefined) return undefined
    const topics = [{ topicId: partition.topicId, partitions: [{ partitionIndex: UNKNOWN_PARTITION }], ...topic }]
    return { brokerId: partition.leader, brokerEpoch: partition.brokerEpoch, directories: [{ id: UNKNOWN_ID, topics }] }
  })
}

const unregistered = { brokerId: UNKNOWN_NODE, brokerEpoch: 1 }

export const brokerRequests = {
  'broker-of-other-cluster': registration(errorCode.INCONSISTENT_CLUSTER_ID, { clusterId: OTHER_CLUSTER }),
  'zookeeper-broker': registration(errorCode.BROKER_ID_NOT_REGISTERED, { isMigratingZkBroker: true }),
  'broker-without-directory': registration(INVALID_REGISTRATION, { logDirs: [] }),
  'broker-with-reserved-directory': registration(INVALID_REGISTRATION, { logDirs: [UNKNOWN_ID, ZERO_UUID] }),
  'broker-with-repeated-directory': registration(INVALID_REGISTRATION, { logDirs: [UNKNOWN_ID, UNKNOWN_ID] }),
  'broker-without-features': registration(INVALID_REGISTRATION, { features: [] }),
  'older-broker': registration(UNSUPPORTED_VERSION, withFeature('metadata.version', 7, 8)),
  'newer-broker': registration(UNSUPPORTED_VERSION, withFeature('later.feature', 1, 2)),
  'heartbeat-of-unregistered': requestsOf(
    apis.brokerHeartbeat,
    errorOf,
    NOT_ACTIVE,
  )(STALE_BROKER_EPOCH, () => ({
    ...unregistered,
    currentMetadataOffset: 0,
    wantFence: false,
    wantShutDown: false,
  })),
  'producer-ids-for-unregistered': requestsOf(
    apis.allocateProducerIds,
    errorOf,
    NOT_ACTIVE,
  )(STALE_BROKER_EPOCH, () => unregistered),
  'directories-of-unregistered': requestsOf(
    apis.assignReplicasToDirs,
    errorOf,
    NOT_ACTIVE,
  )(STALE_BROKER_EPOCH, () => ({
    ...unregistered,
    directories: [],
  })),
  'directory-of-unknown-topic': directoryAssignment(UNKNOWN_TOPIC_ID, { topicId: UNKNOWN_ID }),
  'directory-of-unknown-partition': directoryAssignment(UNKNOWN_TOPIC_OR_PARTITION, {}),
  'isr-of-unknown-topic': isrChange(UNKNOWN_TOPIC_ID, () => ({}), { topicId: UNKNOWN_ID }),
  'isr-of-unknown-partition': isrChange(UNKNOWN_TOPIC_OR_PARTITION, () => ({ partitionIndex: UNKNOWN_PARTITION })),
  'isr-in-later-leader-epoch': isrChange(NOT_CONTROLLER, () => ({ leaderEpoch: 1_000_000 })),
  'isr-in-later-partition-epoch': isrChange(NOT_CONTROLLER, () => ({ partitionEpoch: 1_000_000 })),
  'isr-from-other-broker': isrChangeOfOtherBroker(),
  'isr-without-leader': isrChange(INVALID_REQUEST, () => ({ isr: [] })),
  'isr-with-repeated-replica': isrChange(INVALID_REQUEST, ({ leader }) => ({ isr: [leader, leader] })),
  'isr-with-other-broker': isrChange(INVALID_REQUEST, ({ leader }) => ({ isr: [leader, UNKNOWN_NODE] })),
  'isr-of-recovering-leader': isrChange(INVALID_REQUEST, () => ({ leaderRecoveryState: 1 })),
  // Its refusal raises the partition epoch, so later requests about the partition are outdated.
  'isr-with-other-incarnation': isrChange(errorCode.INELIGIBLE_REPLICA, ({ leader }) => ({
    newIsrWithEpochs: [{ brokerId: leader, brokerEpoch: 1_000_000 }],
  })),
}
