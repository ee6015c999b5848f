import { expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { controllerRefusals, isrResponses } from '../../../../../src/sim/invariants/controller/broker-responses.ts'
import { brokerChanges, heartbeatResponses } from '../../../../../src/sim/invariants/controller/brokers.ts'
import { operatorResponses } from '../../../../../src/sim/invariants/controller/operator-responses.ts'
import { producerIdBlocks } from '../../../../../src/sim/invariants/controller/producer-id-blocks.ts'
import { noOpRecords, timelyDecisions } from '../../../../../src/sim/invariants/controller/progress.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { membership } from '../../../../../src/sim/invariants/metadata/registrations.ts'
import {
  brokerChange,
  ClusterScript,
  change,
  describeCases,
  registration,
  SESSION_MS,
  uuid,
} from '../cluster-script.ts'

const create = (invariant: AnyInvariant) => new ClusterScript(invariant, { 'metadata.max.idle.interval.ms': '0' })
const fence3 = [brokerChange(3, { fenced: 1 }), change({ isr: [1, 2] })]
const newProcess = { brokerId: 3, incarnationId: uuid('J'), rack: null }
const block = (nextProducerId: number) =>
  ({ type: 'ProducerIdsRecord', version: 0, brokerId: 2, brokerEpoch: 1, nextProducerId }) as const

function fenceAfter(cluster: ClusterScript, ms: number, records = fence3): void {
  cluster.pass(ms)
  cluster.commitMetadata(...records)
}

/** Broker 1 begins a controlled shutdown, and asks again after the others have reported this offset. */
function shutDown(cluster: ClusterScript, offset: number, shouldShutDown: boolean): void {
  const first = cluster.heartbeat(1, { wantShutDown: true })
  cluster.commitMetadata(brokerChange(1, { inControlledShutdown: 1 }), change({ leader: 2, isr: [2, 3] }))
  first({})
  for (const id of [2, 3]) cluster.heartbeat(id, { currentMetadataOffset: offset })({})
  const second = cluster.heartbeat(1, { wantShutDown: true })
  if (shouldShutDown) cluster.commitMetadata(brokerChange(1, { fenced: 1 }))
  second({ shouldShutDown, isFenced: shouldShutDown })
}

/** Broker 1, a leader, asks to shut down after this much silence. The next decision fences it, and it may stop. */
function stopAtOnce(cluster: ClusterScript, silentMs: number): void {
  cluster.pass(silentMs)
  const respond = cluster.heartbeat(1, { wantShutDown: true })
  cluster.commitMetadata(brokerChange(1, { fenced: 1 }), change({ leader: 2, isr: [2, 3] }))
  respond({ shouldShutDown: true, isFenced: true })
}

/** Between the slices of its fencing, broker 3 is fenced at its own request and unfenced by a late heartbeat. */
function overtakeFencing(cluster: ClusterScript, silentMs: number, fencings: number): void {
  cluster.pass(silentMs)
  cluster.trace(1, { type: 'StateEntered', state: 'fencing' })
  const respond = cluster.heartbeat(3, { wantShutDown: true })
  cluster.commitMetadata(...fence3)
  respond({ shouldShutDown: true, isFenced: true })
  for (let count = 0; count < fencings; count++) {
    const late = cluster.heartbeat(3)
    cluster.commitMetadata(brokerChange(3, { fenced: -1 }))
    late({})
    cluster.commitMetadata(brokerChange(3, { fenced: 1 }))
  }
}

/** The fenced broker 3 may stop, and a late heartbeat that waited behind that request is handled next. */
function stopBeforeLateHeartbeat(cluster: ClusterScript, isUnfenced: boolean): void {
  cluster.heartbeat(3)({ isCaughtUp: true })
  const fence = cluster.heartbeat(3, { wantFence: true })
  cluster.commitMetadata(...fence3)
  fence({ isFenced: true })
  const stop = cluster.heartbeat(3, { wantShutDown: true })
  const late = cluster.heartbeat(3, { wantFence: !isUnfenced })
  stop({ shouldShutDown: true, isFenced: true })
  if (isUnfenced) cluster.commitMetadata(brokerChange(3, { fenced: -1 }))
  late({ isFenced: !isUnfenced, isCaughtUp: true })
}

function replaceAfterLateHeartbeat(cluster: ClusterScript, isUnfenced: boolean): void {
  stopBeforeLateHeartbeat(cluster, isUnfenced)
  cluster.ask(apis.brokerRegistration, newProcess)
  cluster.commitMetadata(registration(3, cluster.model.metadata.endOffset, { ...newProcess, fenced: true }))
}

/** A late heartbeat of the old process arrives between the slices of the registration. */
function replaceDuringLateHeartbeat(cluster: ClusterScript, asks: 'before' | 'after'): void {
  if (asks === 'before') {
    cluster.heartbeat(3)({})
    cluster.ask(apis.brokerRegistration, newProcess)
  }
  stopBeforeLateHeartbeat(cluster, false)
  if (asks === 'after') cluster.ask(apis.brokerRegistration, newProcess)
  cluster.heartbeat(3, { wantFence: true })({ isFenced: true })
  cluster.commitMetadata(registration(3, cluster.model.metadata.endOffset, { ...newProcess, fenced: true }))
}

/** The fenced broker 3 is told to stop during a transaction that unfences this broker, and that is then aborted. */
function stopDuringTransaction(cluster: ClusterScript, unfenced: number): void {
  cluster.commitMetadata(...fence3)
  const stop = cluster.heartbeat(3, { wantShutDown: true })
  const late = cluster.heartbeat(unfenced)
  cluster.commitMetadata(
    { type: 'BeginTransactionRecord', version: 0, name: null },
    brokerChange(unfenced, { fenced: -1 }),
  )
  late({ errorCode: errorCode.KAFKA_STORAGE_ERROR })
  stop({ shouldShutDown: true, isFenced: true })
  cluster.commitMetadata({ type: 'AbortTransactionRecord', version: 0, reason: null })
}

describeCases(brokerChanges, create, [
  ['a fencing that heartbeats have overtaken is completed', (it) => overtakeFencing(it, SESSION_MS, 1), null],
  ['it is completed only once', (it) => overtakeFencing(it, SESSION_MS, 2), 'has not expired'],
  ['it needs an expired session too', (it) => overtakeFencing(it, 100, 1), 'has not expired'],
  ['a broker that may stop is replaced at once', (it) => replaceAfterLateHeartbeat(it, false), null],
  [
    'it is not if a late heartbeat has unfenced it',
    (it) => replaceAfterLateHeartbeat(it, true),
    'the session of the old one has not expired',
  ],
  [
    'a late heartbeat does not stop a registration that has begun',
    (it) => replaceDuringLateHeartbeat(it, 'after'),
    null,
  ],
  [
    'that registration may have waited for the old process to stop',
    (it) => replaceDuringLateHeartbeat(it, 'before'),
    null,
  ],
  ['a broker is fenced when its session has expired', (it) => fenceAfter(it, SESSION_MS), null],
  [
    'a broker is not fenced earlier',
    (it) => fenceAfter(it, SESSION_MS - 100),
    'although its session of 9000 ms has not expired',
  ],
  [
    'a fenced broker leaves its ISRs',
    (it) => fenceAfter(it, SESSION_MS, fence3.slice(0, 1)),
    'out of service, but leaves orders-0',
  ],
  [
    'it is unfenced only after it has applied its registration',
    (it) => {
      it.heartbeat(3, { currentMetadataOffset: 1 })
      it.commitMetadata(brokerChange(3, { fenced: -1 }))
    },
    'unfences broker 3',
  ],
  [
    'a new process gets the offset of its registration as its epoch',
    (it) => {
      it.ask(apis.brokerRegistration, newProcess)
      it.commitMetadata(registration(3, 1, { ...newProcess, fenced: true }))
    },
    'at offset 7 with epoch 1',
  ],
  [
    'a process keeps its epoch',
    (it) => {
      const { incarnationId } = it.model.metadata.brokers.get(3)!
      it.ask(apis.brokerRegistration, { ...newProcess, incarnationId })
      it.commitMetadata(registration(3, 7, { ...newProcess, incarnationId }))
    },
    'again for the same process',
  ],
  [
    'a live broker is not replaced',
    (it) => {
      it.heartbeat(3)({})
      it.ask(apis.brokerRegistration, newProcess)
      it.commitMetadata(registration(3, 7, { ...newProcess, fenced: true }), change({ isr: [1, 2] }))
    },
    'the session of the old one has not expired',
  ],
])

describeCases(heartbeatResponses, create, [
  ['a broker may stop when the others know its successors', (it) => shutDown(it, 8, true), null],
  ['a broker does not stop before the others know', (it) => shutDown(it, 7, true), 'broker 2 has not applied offset 8'],
  ['a broker does not wait after the others know', (it) => shutDown(it, 8, false), 'it must not stop yet'],
  ['a leader may stop at once if its expired session gets it fenced', (it) => stopAtOnce(it, SESSION_MS), null],
  ['a leader with a live session does not stop at once', (it) => stopAtOnce(it, SESSION_MS - 100), 'have had no time'],
  [
    'a broker that has caught up is unfenced',
    (it) => {
      it.commitMetadata(...fence3)
      it.heartbeat(3)({ isFenced: true })
    },
    'wants to be unfenced',
  ],
  [
    'a new process is a duplicate only of a live one',
    (it) => {
      it.ask(apis.brokerRegistration, newProcess)({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
    },
    'no other process has a session',
  ],
  [
    'a late heartbeat gives a broker that may stop a new session',
    (it) => {
      stopBeforeLateHeartbeat(it, true)
      it.ask(apis.brokerRegistration, newProcess)({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
    },
    null,
  ],
  [
    'that session remains if the unfencing is aborted',
    (it) => {
      stopDuringTransaction(it, 3)
      it.ask(apis.brokerRegistration, newProcess)({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
    },
    null,
  ],
  [
    'the unfencing of another broker keeps no session alive',
    (it) => {
      stopDuringTransaction(it, 2)
      it.ask(apis.brokerRegistration, newProcess)({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
    },
    'no other process has a session',
  ],
  [
    'a leader may stop at once if a late heartbeat gets it fenced',
    (it) => {
      it.heartbeat(1, { wantFence: true })
      stopAtOnce(it, 0)
    },
    null,
  ],
  [
    'a broker may stop if the others report its successors while its heartbeat waits',
    (it) => {
      shutDown(it, 7, false)
      const respond = it.heartbeat(1, { wantShutDown: true })
      for (const id of [2, 3]) it.heartbeat(id)({})
      it.commitMetadata(brokerChange(1, { fenced: 1 }))
      respond({ shouldShutDown: true, isFenced: true })
    },
    null,
  ],
])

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
  ['it does not come earlier', (it) => fenceAfter(it, 300, [...noOp]), 'after 300 ms, but its interval is 500 ms'],
  [
    'one interval does not count twice',
    (it) => {
      for (const ms of [600, 100]) fenceAfter(it, ms, [...noOp])
    },
    'after 100 ms',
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
