/** Plausible requests that brokers and voters send to controllers. The hosts they name exist only in the simulation. */

import { encodeSender } from '../../../src/broker/handlers/envelope-sender.ts'
import { anonymousSession } from '../../../src/broker/handlers/request-context.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { METADATA_TOPIC_ID } from '../../../src/protocol/uuid.ts'
import type { Body } from './encode.ts'
import { maker, type RequestMaker, type Scenario } from './scenario.ts'
import { CLUSTER_ID } from './test-cluster.ts'

const METADATA_TOPIC = '__cluster_metadata'

/** A request about the metadata partition. */
function quorumBody(partition: Body, more: Body = {}): Body {
  const names = { topic: METADATA_TOPIC, topicName: METADATA_TOPIC, name: METADATA_TOPIC, topicId: METADATA_TOPIC_ID }
  return { clusterId: CLUSTER_ID, topics: [{ ...names, partitions: [partition] }], ...more }
}

export function metadataFetch(scenario: Scenario) {
  const { quorum, dice, image } = scenario
  const replicaId = scenario.brokerId()
  const position = { fetchOffset: dice.below(image.endOffset + 1), lastFetchedEpoch: quorum.epoch }
  const partition = { ...position, currentLeaderEpoch: quorum.epoch, partitionMaxBytes: 1000 }
  const limits = { maxWaitMs: dice.oneOf([0, 5]), minBytes: 1, maxBytes: 1000 }
  return { to: quorum.leader, body: quorumBody(partition, { replicaId, replicaState: { replicaId }, ...limits }) }
}

function fromBroker(scenario: Scenario, brokerId: number, more: Body = {}) {
  const brokerEpoch = scenario.image.broker(brokerId)?.brokerEpoch ?? -1
  return { to: scenario.quorum.leader, body: { brokerId, brokerEpoch, ...more } }
}

function registration(scenario: Scenario): Body {
  const listeners = [{ name: 'PLAINTEXT', host: 'nowhere', port: 9092, securityProtocol: 0 }]
  const features = scenario.image.broker(1)?.features ?? []
  return { clusterId: CLUSTER_ID, incarnationId: scenario.uuid(), listeners, features, logDirs: [scenario.uuid()] }
}

export const controllerRequests: readonly RequestMaker[] = [
  maker(apis.describeQuorum, 2, ({ quorum, cluster }) => ({
    body: quorumBody({}),
    learn({ topics }) {
      const { leaderId = -1, leaderEpoch = 0 } = topics[0]?.partitions[0] ?? {}
      if (cluster.ids.includes(leaderId)) Object.assign(quorum, { leader: leaderId, epoch: leaderEpoch })
    },
  })),
  maker(apis.vote, 1, (scenario) => {
    const { quorum, dice, image } = scenario
    const to = scenario.node()
    const log = { lastOffsetEpoch: quorum.epoch - dice.below(2), lastOffset: image.endOffset }
    const replicaEpoch = quorum.epoch + (dice.onceIn(20) ? 1 : 0)
    const candidate = { replicaEpoch, replicaId: scenario.brokerId(), ...log, preVote: dice.onceIn(2) }
    return { to, body: quorumBody(candidate, { voterId: to }) }
  }),
  maker(apis.beginQuorumEpoch, 1, (scenario) => {
    const { leader, epoch } = scenario.quorum
    const to = scenario.node()
    const leaderEndpoints = [{ name: 'CONTROLLER', host: `node-${leader}`, port: 9093 }]
    return { to, body: quorumBody({ leaderId: leader, leaderEpoch: epoch }, { voterId: to, leaderEndpoints }) }
  }),
  maker(apis.endQuorumEpoch, 1, (scenario) => {
    const { leader, epoch } = scenario.quorum
    const successors = {
      preferredSuccessors: [scenario.node()],
      preferredCandidates: [{ candidateId: scenario.node() }],
    }
    return {
      body: quorumBody({ leaderId: leader, leaderEpoch: epoch - (scenario.dice.onceIn(10) ? 0 : 1), ...successors }),
    }
  }),
  maker(apis.fetchSnapshot, 1, (scenario) => {
    const { leader, epoch } = scenario.quorum
    const partition = {
      currentLeaderEpoch: epoch,
      snapshotId: scenario.snapshotId(),
      position: scenario.dice.below(200),
    }
    return { to: leader, body: quorumBody(partition, { replicaId: scenario.brokerId(), maxBytes: 1000 }) }
  }),
  maker(apis.brokerRegistration, 1, (scenario) =>
    fromBroker(scenario, scenario.brokerId(), { ...registration(scenario), rack: 'rack' }),
  ),
  maker(apis.controllerRegistration, 1, (scenario) => ({
    to: scenario.quorum.leader,
    body: { ...registration(scenario), controllerId: scenario.brokerId() },
  })),
  maker(apis.brokerHeartbeat, 2, (scenario) => {
    const brokerId = scenario.dice.onceIn(10) ? scenario.node() : 7 + scenario.dice.below(2)
    const wishes = { wantFence: scenario.dice.onceIn(10), wantShutDown: scenario.dice.onceIn(20) }
    const offlineLogDirs = scenario.dice.onceIn(20) ? scenario.image.broker(brokerId)?.logDirs : []
    return fromBroker(scenario, brokerId, {
      currentMetadataOffset: scenario.image.endOffset,
      ...wishes,
      offlineLogDirs,
    })
  }),
  maker(apis.allocateProducerIds, 1, (scenario) => fromBroker(scenario, scenario.brokerId())),
  maker(apis.alterPartition, 2, (scenario) => {
    const { topicId, index, leader, epoch, state } = scenario.partition()
    const newIsr = (state?.isr ?? []).filter((id) => id === leader || scenario.dice.onceIn(2))
    const newIsrWithEpochs = newIsr.map((id) => fromBroker(scenario, id).body)
    const change = { leaderEpoch: epoch, partitionEpoch: state?.partitionEpoch, newIsr, newIsrWithEpochs }
    return fromBroker(scenario, leader, { topics: [{ topicId, partitions: [{ partitionIndex: index, ...change }] }] })
  }),
  maker(apis.assignReplicasToDirs, 1, (scenario) => {
    const { topicId, index, leader } = scenario.partition()
    const topics = [{ topicId, partitions: [{ partitionIndex: index }] }]
    return fromBroker(scenario, leader, { directories: [{ id: scenario.image.broker(leader)?.logDirs[0], topics }] })
  }),
  maker(apis.envelope, 2, (scenario, { enclosed }) => ({
    to: scenario.quorum.leader,
    body: { requestData: enclosed(), ...encodeSender(anonymousSession('127.0.0.1')) },
  })),
]
