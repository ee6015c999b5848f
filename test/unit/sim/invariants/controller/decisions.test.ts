import { expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { controllerRefusals, isrResponses } from '../../../../../src/sim/invariants/controller/broker-responses.ts'
import { operatorResponses } from '../../../../../src/sim/invariants/controller/operator-responses.ts'
import { producerIdBlocks } from '../../../../../src/sim/invariants/controller/producer-id-blocks.ts'
import { noOpRecords, timelyDecisions } from '../../../../../src/sim/invariants/controller/progress.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { membership } from '../../../../../src/sim/invariants/metadata/registrations.ts'
import { brokerChange, ClusterScript, change, describeCases, SESSION_MS, uuid } from '../cluster-script.ts'

const create = (invariant: AnyInvariant) => new ClusterScript(invariant, { 'metadata.max.idle.interval.ms': '0' })
const fence3 = [brokerChange(3, { fenced: 1 }), change({ isr: [1, 2] })]
const newProcess = { brokerId: 3, incarnationId: uuid('J'), rack: null }
const block = (nextProducerId: number) =>
  ({ type: 'ProducerIdsRecord', version: 0, brokerId: 2, brokerEpoch: 1, nextProducerId }) as const

function fenceAfter(cluster: ClusterScript, ms: number, records = fence3): void {
  cluster.pass(ms)
  cluster.commitMetadata(...records)
}

/** The leader removes both followers, which become eligible. */
function shrinkToLeader(cluster: ClusterScript, code: number): void {
  const respond = cluster.propose([1])
  cluster.commitMetadata(change({ isr: [1], eligibleLeaderReplicas: [2, 3] }))
  respond({ errorCode: code, leaderEpoch: 0, partitionEpoch: 1, isr: [1] })
}

describeCases(isrResponses, create, [
  [
    'a leader that may have an old minimum does not get its new ISR',
    (it) => shrinkToLeader(it, errorCode.NONE),
    'has not applied the latest',
  ],
  ['it waits for the metadata instead', (it) => shrinkToLeader(it, errorCode.INVALID_UPDATE_VERSION), null],
  [
    'a leader with the current minimum gets its new ISR',
    (it) => {
      it.heartbeat(1, { currentMetadataOffset: it.model.metadata.endOffset - 1 })({})
      shrinkToLeader(it, errorCode.NONE)
    },
    null,
  ],
  [
    'a valid ISR is committed and reported',
    (it) => {
      const respond = it.propose([1, 2])
      it.commitMetadata(change({ isr: [1, 2] }))
      respond({ leaderEpoch: 0, partitionEpoch: 1, isr: [1, 2] })
    },
    null,
  ],
  [
    'an ISR is not reported before its commit',
    (it) => it.propose([1, 2])({ leaderEpoch: 0, partitionEpoch: 1, isr: [1, 2] }),
    'which is not committed',
  ],
  [
    'a valid ISR is not refused',
    (it) => it.propose([1, 2])({ errorCode: errorCode.INVALID_UPDATE_VERSION }),
    'INVALID_UPDATE_VERSION instead of NONE',
  ],
  [
    'a refusal raises the partition epoch',
    (it) => {
      it.commitMetadata(...fence3)
      it.propose([1, 2, 3])({ errorCode: errorCode.INELIGIBLE_REPLICA })
    },
    'a delayed copy can still be accepted',
  ],
  [
    'a replica that is being fenced may be refused, even if its broker is back before the response',
    (it) => {
      it.commitMetadata(change({ isr: [1, 2] }))
      it.pass(SESSION_MS)
      const respond = it.propose([1, 2, 3])
      it.commitMetadata(change({}))
      it.commitMetadata(brokerChange(3, { fenced: 1 }))
      it.heartbeat(3)
      it.commitMetadata(brokerChange(3, { fenced: -1 }))
      respond({ errorCode: errorCode.INELIGIBLE_REPLICA })
    },
    null,
  ],
])

function cancel(cluster: ClusterScript, code: number): void {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: null }] }]
  cluster.ask(apis.alterPartitionReassignments, { topics })({ responses: [{ partitions: [{ errorCode: code }] }] })
}

/** The controller refuses to elect broker 1, after it has appended these records. */
function refuseElection(it: ClusterScript, ...records: readonly MetadataRecordInput[]): void {
  it.commitMetadata(change({ leader: 2 }))
  const respond = it.ask(apis.electLeaders, { electionType: 0, topicPartitions: null })
  if (records.length > 0) it.append(1, { at: it.model.metadata.endOffset, epoch: 1, records })
  const partitionResult = [{ partitionId: 0, errorCode: errorCode.PREFERRED_LEADER_NOT_AVAILABLE }]
  respond({ replicaElectionResults: [{ topic: 'orders', partitionResult }] })
}

describeCases(operatorResponses, create, [
  [
    'without a reassignment there is nothing to cancel',
    (it) => cancel(it, errorCode.NO_REASSIGNMENT_IN_PROGRESS),
    null,
  ],
  [
    'a cancellation without a reassignment does not succeed',
    (it) => cancel(it, errorCode.NONE),
    'instead of NO_REASSIGNMENT_IN_PROGRESS',
  ],
  [
    'an election does not refuse an available preferred replica',
    (it) => refuseElection(it),
    'PREFERRED_LEADER_NOT_AVAILABLE',
  ],
  [
    'it may refuse one that is fenced before the response',
    (it) => refuseElection(it, brokerChange(1, { fenced: 1 })),
    null,
  ],
  [
    'an election of all preferred leaders omits none',
    (it) => {
      it.commitMetadata(change({ leader: 2 }))
      it.ask(apis.electLeaders, { electionType: 0, topicPartitions: null })({ replicaElectionResults: [] })
    },
    'an election in orders-0 with ELECTION_NOT_NEEDED',
  ],
  ['an unregistered broker is gone', (it) => it.ask(apis.unregisterBroker, { brokerId: 3 })({}), 'still registered'],
  [
    'a feature has its new level',
    (it) => {
      it.ask(apis.updateFeatures, {
        featureUpdates: [{ feature: 'group.version', maxVersionLevel: 1, upgradeType: 1 }],
      })({})
    },
    'level 1 of group.version',
  ],
])

describeCases(controllerRefusals, create, [
  [
    'an old broker epoch is stale',
    (it) => it.heartbeat(3, { brokerEpoch: 1 })({ errorCode: errorCode.STALE_BROKER_EPOCH }),
    null,
  ],
  [
    'the current broker epoch is not stale',
    (it) => it.heartbeat(3)({ errorCode: errorCode.STALE_BROKER_EPOCH }),
    'the request of broker 3 is valid',
  ],
  [
    'the controller knows that it is active',
    (it) => it.heartbeat(3)({ errorCode: errorCode.NOT_CONTROLLER }),
    'it is active in epoch 1',
  ],
])

function allocate(cluster: ClusterScript, next: number, producerIdStart: number): void {
  const respond = cluster.ask(apis.allocateProducerIds, { brokerId: 2, brokerEpoch: 1 })
  cluster.commitMetadata(block(next))
  respond({ producerIdStart, producerIdLen: 1000 })
}

describeCases(producerIdBlocks, create, [
  ['a block is committed and handed out', (it) => allocate(it, 1000, 0), null],
  ['it has its full size', (it) => allocate(it, 999, 0), 'a block has 1000'],
  [
    'it is handed out once',
    (it) => {
      allocate(it, 1000, 0)
      allocate(it, 2000, 0)
    },
    'for the second time',
  ],
])

describeCases(timelyDecisions, create, [
  ['a session may run out', (it) => it.pass(SESSION_MS), null],
  [
    'a broker is fenced soon after its session',
    (it) => it.pass(SESSION_MS + 2000),
    'has not fenced the silent broker 1',
  ],
  [
    'a fencing waits for an earlier request',
    (it) => {
      it.ask(apis.createAcls, { creations: [] })
      it.pass(SESSION_MS + 2000)
    },
    null,
  ],
  [
    'it does not wait for one that arrived when it was already late',
    (it) => {
      const respond = it.ask(apis.createAcls, { creations: [] })
      it.pass(SESSION_MS + 2000)
      it.ask(apis.createAcls, { creations: [] })
      respond({})
      it.pass(1000)
    },
    'has not fenced the silent broker 1',
  ],
  [
    'its next slice does',
    (it) => {
      const respond = it.ask(apis.createAcls, { creations: [] })
      it.pass(SESSION_MS + 2000)
      it.ask(apis.createAcls, { creations: [] })
      respond({})
      it.commitMetadata(change({ leader: 2 }))
      it.pass(1000)
    },
    null,
  ],
])

describeCases(
  timelyDecisions,
  (invariant) => new ClusterScript(invariant, { 'leader.imbalance.check.interval.seconds': '1' }),
  [
    ['an idle log gets NoOp records', (it) => it.pass(2500), 'has appended no NoOp record'],
    [
      'the preferred leader returns',
      (it) => {
        it.commitMetadata(change({ leader: 2 }))
        for (let second = 0; second < 3; second++) fenceAfter(it, 1000, [{ type: 'NoOpRecord', version: 0 }])
      },
      'has not elected the preferred leader of orders-0',
    ],
  ],
)

const noOp = [{ type: 'NoOpRecord', version: 0 }] as const

describeCases(noOpRecords, (invariant) => new ClusterScript(invariant), [
  ['a NoOp record follows an idle interval', (it) => fenceAfter(it, 500, [...noOp]), null],
  ['it may come earlier', (it) => fenceAfter(it, 100, [...noOp]), null],
  [
    'they do not keep coming far too early',
    (it) => {
      for (let count = 0; count < 9; count++) fenceAfter(it, 100, [...noOp])
    },
    'after 100 ms, but its interval is 500 ms',
  ],
])

function stop(cluster: ClusterScript, node: number): void {
  cluster.trace(node, { type: 'BrokerRegistered', brokerId: node, brokerEpoch: node - 1 })
  cluster.trace(node, { type: 'BrokerStopping' })
  cluster.trace(node, { type: 'LogsClosing' })
}

test.each([
  ['has refused its epoch', { errorCode: errorCode.STALE_BROKER_EPOCH }],
  ['has told it to stop', { shouldShutDown: true }],
])('S21: a broker that the metadata shows as unfenced may stop if the controller %s', (_what, response) => {
  const cluster = create(membership)
  cluster.trace(3, { type: 'BrokerRegistered', brokerId: 3, brokerEpoch: 2 })
  cluster.trace(3, { type: 'BrokerStopping' })
  cluster.heartbeat(3, { wantShutDown: true })(response)
  cluster.trace(3, { type: 'LogsClosing' })
  expect(cluster.messages).toEqual([])
})

describeCases(membership, create, [
  [
    'a broker stops after it is fenced',
    (it) => {
      it.commitMetadata(...fence3)
      stop(it, 3)
    },
    null,
  ],
  ['it does not stop earlier', (it) => stop(it, 3), 'node 3 stops before its controlled shutdown has finished'],
  ['a quorum leader resigns before it stops', (it) => stop(it, 1), 'node 1 stops without resigning'],
  [
    'a broker reports no offset that it has not applied',
    (it) => {
      it.trace(3, { type: 'BrokerRegistered', brokerId: 3, brokerEpoch: 2 })
      it.heartbeat(3, { currentMetadataOffset: 7 })
    },
    'has applied only those below 7',
  ],
  [
    'a broker reports its clean shutdown',
    (it) => {
      it.trace(3, { type: 'BrokerRegistered', brokerId: 3, brokerEpoch: 2 })
      it.trace(3, { type: 'BrokerStarting', clean: true })
      it.trace(3, { type: 'BrokerRegistering', incarnationId: newProcess.incarnationId })
      it.ask(apis.brokerRegistration, { ...newProcess, previousBrokerEpoch: -1 })
    },
    'but it was in epoch 2',
  ],
  [
    'it may report no epoch if the controller has refused its epoch',
    (it) => {
      it.trace(3, { type: 'BrokerRegistered', brokerId: 3, brokerEpoch: 2 })
      it.heartbeat(3)({ errorCode: errorCode.STALE_BROKER_EPOCH })
      it.trace(3, { type: 'BrokerStarting', clean: true })
      it.trace(3, { type: 'BrokerRegistering', incarnationId: newProcess.incarnationId })
      it.ask(apis.brokerRegistration, { ...newProcess, previousBrokerEpoch: -1 })
    },
    null,
  ],
])
