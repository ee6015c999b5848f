import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { controllerRefusals } from '../../../../../src/sim/invariants/controller/broker-responses.ts'
import { heartbeatResponses } from '../../../../../src/sim/invariants/controller/brokers.ts'
import { operatorResponses } from '../../../../../src/sim/invariants/controller/operator-responses.ts'
import { controllerResponds } from '../../../../../src/sim/invariants/controller/progress.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { topicChanges } from '../../../../../src/sim/invariants/responses/topics.ts'
import { ClusterScript, change, describeCases, SESSION_MS, topicId, uuid } from '../cluster-script.ts'

const create = (invariant: AnyInvariant) => new ClusterScript(invariant)
const ELR = 'eligible.leader.replicas.version'

function idle(cluster: ClusterScript, seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    cluster.pass(1000)
    cluster.commitMetadata({ type: 'NoOpRecord', version: 0 })
  }
}

describeCases(controllerResponds, create, [
  [
    'a response may take a moment',
    (it) => {
      const respond = it.heartbeat(2)
      idle(it, 1)
      respond({})
      idle(it, 5)
    },
    null,
  ],
  [
    'an idle controller leaves no request waiting',
    (it) => {
      it.heartbeat(2)
      idle(it, 5)
    },
    'although all its decisions are committed',
  ],
  [
    'a long operation may delay all requests',
    (it) => {
      const respond = it.heartbeat(2)
      it.pass(5000)
      respond({})
    },
    null,
  ],
  [
    'the response to a later heartbeat shows that a long operation is over',
    (it) => {
      it.heartbeat(2)
      it.pass(1000)
      it.heartbeat(3)({})
      it.pass(4000)
    },
    'although all its decisions are committed',
  ],
  [
    'a controller that has resigned leaves no request waiting',
    (it) => {
      it.heartbeat(2)
      it.trace(1, { type: 'ControllerResigned', epoch: 1 })
      it.pass(5000)
    },
    'although it is not active',
  ],
])

function refuseCreation(cluster: ClusterScript, code: number, afterMs: number): void {
  const respond = cluster.ask(apis.createTopics, { topics: [], timeoutMs: 1000 })
  cluster.pass(afterMs)
  respond({ topics: [{ name: 'clicks', errorCode: code }] })
}

function refuseAfterFailure(cluster: ClusterScript, ms: number): void {
  cluster.clock.apply({ node: 1, resource: 'disk', untilUs: 1, isFailure: true })
  cluster.pass(ms)
  refuseCreation(cluster, errorCode.KAFKA_STORAGE_ERROR, 0)
}

describeCases(controllerRefusals, create, [
  ['a request may time out', (it) => refuseCreation(it, errorCode.REQUEST_TIMED_OUT, 1000), null],
  [
    'no request times out early',
    (it) => refuseCreation(it, errorCode.REQUEST_TIMED_OUT, 900),
    'before its timeout of 1000 ms',
  ],
  ['a storage error needs a cause', (it) => refuseCreation(it, errorCode.KAFKA_STORAGE_ERROR, 0), 'its disk works'],
  ['a recent failure is one', (it) => refuseAfterFailure(it, 1000), null],
  ['an old failure is none', (it) => refuseAfterFailure(it, 5000), 'its disk works'],
])

function updateFeature(cluster: ClusterScript, update: object, code: number, registered = [2, 3]): void {
  const usual = { type: 'RegisterControllerRecord', version: 0, incarnationId: uuid('I') } as const
  for (const controllerId of registered)
    cluster.commitMetadata({ ...usual, controllerId, zkMigrationReady: false, endPoints: [], features: [] })
  const featureUpdates = [{ feature: ELR, maxVersionLevel: 0, upgradeType: 2, allowDowngrade: false, ...update }]
  cluster.ask(apis.updateFeatures, { featureUpdates, validateOnly: true })({ errorCode: code })
}

const REFUSED = errorCode.INVALID_UPDATE_VERSION

/** The controller refuses to elect broker 1, whose heartbeat has failed meanwhile. */
function refuseElection(cluster: ClusterScript, wantShutDown: boolean): void {
  cluster.commitMetadata(change({ leader: 2 }))
  const respond = cluster.ask(apis.electLeaders, { electionType: 0, topicPartitions: null })
  cluster.heartbeat(1, { wantShutDown })({ errorCode: errorCode.KAFKA_STORAGE_ERROR })
  const partitionResult = [{ partitionId: 0, errorCode: errorCode.PREFERRED_LEADER_NOT_AVAILABLE }]
  respond({ replicaElectionResults: [{ topic: 'orders', partitionResult }] })
}

describeCases(operatorResponses, create, [
  ['a broker is not elected during a departure that then fails', (it) => refuseElection(it, true), null],
  ['another failed heartbeat is no reason', (it) => refuseElection(it, false), 'PREFERRED_LEADER_NOT_AVAILABLE'],
  ['a valid downgrade is accepted', (it) => updateFeature(it, {}, errorCode.NONE), null],
  ['a valid downgrade must not be refused', (it) => updateFeature(it, {}, REFUSED), 'which is valid'],
  ['a downgrade may be refused if a voter has not registered', (it) => updateFeature(it, {}, REFUSED, [2]), null],
  ['an upgrade lowers no level', (it) => updateFeature(it, { upgradeType: 1 }, errorCode.NONE), 'which is invalid'],
  [
    'no election is held after its timeout',
    (it) => it.ask(apis.electLeaders, { topicPartitions: null, timeoutMs: 0 })({}),
    'holds an election after its timeout',
  ],
])

/** A heartbeat of broker 3 has arrived more than a session before another process registers. */
function refuseDuplicate(cluster: ClusterScript, isWaiting: boolean): void {
  cluster.commitMetadata({ type: 'NoOpRecord', version: 0 })
  const respond = cluster.heartbeat(3)
  if (!isWaiting) respond({})
  cluster.pass(SESSION_MS + 2000)
  const refuse = cluster.ask(apis.brokerRegistration, { brokerId: 3, incarnationId: uuid('J'), rack: null })
  refuse({ errorCode: errorCode.DUPLICATE_BROKER_REGISTRATION })
}

describeCases(heartbeatResponses, create, [
  ['a heartbeat that waits renews its session', (it) => refuseDuplicate(it, true), null],
  ['one that has its response does not', (it) => refuseDuplicate(it, false), 'no other process has a session'],
])

/** A request has the id of `orders`, and its name this often. Only the deletion by id succeeds. */
function deleteById(cluster: ClusterScript, length: number, codeByName: number = errorCode.INVALID_REQUEST): void {
  const byId = { name: null, topicId, errorCode: errorCode.NONE }
  const byName = () => ({ name: 'orders', topicId: ZERO_UUID, errorCode: codeByName })
  const topics = [byId, ...Array.from({ length }, byName)]
  const respond = cluster.ask(apis.deleteTopics, { topics, topicNames: [] })
  cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId })
  respond({ responses: topics.map((topic) => ({ ...topic, name: 'orders' })) })
}

describeCases(topicChanges, create, [
  ['a repeated name does not block the deletion of its topic by id', (it) => deleteById(it, 2), null],
  ['the repeated name must still be refused', (it) => deleteById(it, 2, errorCode.NONE), 'topic orders returned NONE'],
  ['a single name does', (it) => deleteById(it, 1), 'the deletion of topic'],
])
