import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { brokerChanges, heartbeatResponses } from '../../../../../src/sim/invariants/controller/brokers.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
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
  if (isUnfenced) cluster.heartbeat(3)({})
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

/** The fenced broker 3 may stop during a transaction that unfences this broker, and that is then aborted. */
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
    'it is not once a heartbeat has come alone',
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

function refuseAfterSlowHeartbeat(cluster: ClusterScript, silentMs: number): void {
  const respond = cluster.heartbeat(3)
  cluster.pass(2 * SESSION_MS)
  respond({})
  cluster.pass(silentMs)
  cluster.ask(apis.brokerRegistration, newProcess)({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
}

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
  ['a session lasts from the response to a heartbeat', (it) => refuseAfterSlowHeartbeat(it, 100), null],
  [
    'but no longer than its timeout',
    (it) => refuseAfterSlowHeartbeat(it, 2 * SESSION_MS),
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
