import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { controllerRefusals } from '../../../../../src/sim/invariants/controller/broker-responses.ts'
import { operatorResponses } from '../../../../../src/sim/invariants/controller/operator-responses.ts'
import { controllerResponds } from '../../../../../src/sim/invariants/controller/progress.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { ClusterScript, describeCases, uuid } from '../cluster-script.ts'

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

describeCases(controllerRefusals, create, [
  ['a request may time out', (it) => refuseCreation(it, errorCode.REQUEST_TIMED_OUT, 1000), null],
  [
    'no request times out early',
    (it) => refuseCreation(it, errorCode.REQUEST_TIMED_OUT, 900),
    'before its timeout of 1000 ms',
  ],
  ['a storage error needs a cause', (it) => refuseCreation(it, errorCode.KAFKA_STORAGE_ERROR, 0), 'its disk works'],
])

function updateFeature(cluster: ClusterScript, update: object, code: number, registered = [2, 3]): void {
  const usual = { type: 'RegisterControllerRecord', version: 0, incarnationId: uuid('I') } as const
  for (const controllerId of registered)
    cluster.commitMetadata({ ...usual, controllerId, zkMigrationReady: false, endPoints: [], features: [] })
  const featureUpdates = [{ feature: ELR, maxVersionLevel: 0, upgradeType: 2, allowDowngrade: false, ...update }]
  cluster.ask(apis.updateFeatures, { featureUpdates, validateOnly: true })({ errorCode: code })
}

const REFUSED = errorCode.INVALID_UPDATE_VERSION

describeCases(operatorResponses, create, [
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
