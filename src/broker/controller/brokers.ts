/**
 * Registers and unregisters brokers and controllers.
 *
 * The broker epoch is the offset of the registration record, so it is unique. The same process may register again, for
 * example with other features, and keeps its epoch. Another process with the same id is rejected while the old session
 * is alive. After that, the old broker is removed from every ISR that it may leave.
 *
 * A broker that shut down uncleanly may have lost records. The controller detects this from the previous broker epoch
 * in the request, and removes the broker from the eligible leader replicas too (KIP-966).
 *
 * A broker must support every finalized feature level. It stays fenced until it has applied its own registration.
 * KIP-631, KIP-584, KIP-858.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { BrokerRegistrationRequest } from '../../protocol/messages/62-broker-registration.ts'
import type { ControllerRegistrationRequest } from '../../protocol/messages/70-controller-registration.ts'
import { LEVEL_OF, METADATA_VERSION, missingUpgrade } from '../metadata/features.ts'
import type { Controller } from './controller.ts'
import { isReservedDirectory } from './directories.ts'
import { leave } from './partitions/leaders.ts'
import { registerBrokerRecord } from './records.ts'
import { type Decided, invalid, notController, Refusal } from './refusal.ts'

/** Registers a broker; `done` gets its epoch once the registration is committed. */
export function registerBroker(
  controller: Controller,
  request: BrokerRegistrationRequest,
  done: (refusal: Refusal | undefined, brokerEpoch: number) => void,
): void {
  controller.perform(() => registerNow(controller, request, done))
}

function registerNow(
  controller: Controller,
  request: BrokerRegistrationRequest,
  done: (refusal: Refusal | undefined, brokerEpoch: number) => void,
): void {
  const refusal = registrationProblem(controller, request)
  if (refusal !== undefined) return done(refusal, -1)
  const { brokerId, incarnationId, listeners: endPoints, features, rack, logDirs } = request
  const { rules } = controller.options
  const existing = controller.state.broker(brokerId)
  const asked = { brokerId, incarnationId, endPoints, features, rack, logDirs }
  if (existing !== undefined && rules.isSameIncarnation(existing.incarnationId, incarnationId)) {
    const { brokerEpoch, fenced, inControlledShutdown } = existing
    const record = registerBrokerRecord({ ...asked, brokerEpoch, fenced, inControlledShutdown })
    return controller.decide([record], (problem) => done(problem, brokerEpoch))
  }
  let epoch = -1
  const register = (leaving: readonly number[]) => {
    if (leaving.length === 0) return []
    epoch = controller.nextOffset
    return [registerBrokerRecord({ ...asked, brokerEpoch: epoch, fenced: true, inControlledShutdown: false })]
  }
  const isClean = existing !== undefined && rules.wasStoppedCleanly(existing.brokerEpoch, request.previousBrokerEpoch)
  // This holds even if the ELR is disabled: it may be enabled between two slices, and leaderless partitions still use it.
  leave(controller, [brokerId], { finish: register, isUnsafe: !isClean }, (problem) => {
    if (problem !== undefined) return done(problem, -1)
    // Another request changed the registration between two slices.
    if (epoch < 0) return registerBroker(controller, request, done)
    // Until now the old session had to remain, so that the old process is fenced if this registration fails.
    if (existing !== undefined) controller.sessions.end(brokerId, existing.brokerEpoch)
    done(undefined, epoch)
  })
}

/** Removes a broker's registration without contacting the broker. It may register again. */
export function unregisterBroker(controller: Controller, brokerId: number, done: Decided): void {
  controller.perform(() => unregisterNow(controller, brokerId, done))
}

function unregisterNow(controller: Controller, brokerId: number, done: Decided): void {
  if (!controller.isActive) return done(notController())
  const existing = controller.state.broker(brokerId)
  if (existing === undefined) return done(unknownBroker(brokerId))
  const record = { type: 'UnregisterBrokerRecord' as const, version: 0, brokerId, brokerEpoch: existing.brokerEpoch }
  let isSuperseded = false
  const remove = (leaving: readonly number[]) => {
    isSuperseded = leaving.length === 0
    return isSuperseded ? [] : [record]
  }
  leave(controller, [brokerId], { finish: remove }, (problem) => {
    if (problem === undefined && isSuperseded) return unregisterBroker(controller, brokerId, done)
    if (problem === undefined) controller.sessions.end(brokerId, existing.brokerEpoch)
    done(problem)
  })
}

/** Records a controller's endpoints and supported features. KIP-919. */
export function registerController(
  controller: Controller,
  request: ControllerRegistrationRequest,
  done: Decided,
): void {
  const { controllerId, incarnationId, listeners: endPoints, features } = request
  const record = {
    type: 'RegisterControllerRecord' as const,
    version: 0,
    controllerId,
    incarnationId,
    zkMigrationReady: false,
    endPoints,
    features,
  }
  controller.perform(() => controller.decide([record], done))
}

/** Removes a controller's registration, so that its features no longer limit upgrades. If it is running, it registers again. */
export function unregisterController(controller: Controller, controllerId: number, done: Decided): void {
  controller.perform(() => {
    if (!controller.isActive) return done(notController())
    const { state, options } = controller
    if (controllerId === options.nodeId) return done(invalid('Controller cannot unregister itself while it is active.'))
    const upgrade = missingUpgrade(state, LEVEL_OF.controllerUnregistration)
    if (upgrade !== undefined) {
      return done(new Refusal(errorCode.UNSUPPORTED_VERSION, `Unregistering a controller needs ${upgrade}`))
    }
    if (![...state.controllers()].some((each) => each.controllerId === controllerId)) {
      return done(
        new Refusal(
          errorCode.CONTROLLER_ID_NOT_REGISTERED,
          `Controller ID ${controllerId} is not currently registered.`,
        ),
      )
    }
    controller.decide([{ type: 'UnregisterControllerRecord', version: 0, controllerId }], done)
  })
}

/** The error for a request whose broker epoch is not the registered one, or undefined. */
export function staleEpoch(controller: Controller, brokerId: number, brokerEpoch: number): Refusal | undefined {
  const existing = controller.state.broker(brokerId)
  if (existing === undefined) {
    return new Refusal(errorCode.STALE_BROKER_EPOCH, `No broker registration found for broker id ${brokerId}`)
  }
  if (controller.options.rules.isBrokerEpochCurrent(existing.brokerEpoch, brokerEpoch)) return undefined
  const epochs = `Expected broker epoch ${existing.brokerEpoch}, but got broker epoch ${brokerEpoch}`
  return new Refusal(errorCode.STALE_BROKER_EPOCH, epochs)
}

function unknownBroker(brokerId: number): Refusal {
  return new Refusal(errorCode.BROKER_ID_NOT_REGISTERED, `Broker ID ${brokerId} is not currently registered`)
}

function registrationProblem(controller: Controller, request: BrokerRegistrationRequest): Refusal | undefined {
  if (!controller.isActive) return notController()
  const { clusterId, world, rules } = controller.options
  if (request.clusterId !== clusterId) {
    const why = `Expected cluster ID ${clusterId}, but got cluster ID ${request.clusterId}`
    return new Refusal(errorCode.INCONSISTENT_CLUSTER_ID, why)
  }
  const { brokerId, incarnationId } = request
  const existing = controller.state.broker(brokerId)
  const isTaken =
    existing !== undefined &&
    !rules.isSameIncarnation(existing.incarnationId, incarnationId) &&
    controller.sessions.isAlive(brokerId, existing.brokerEpoch, world.clock.monotonicUs())
  if (isTaken) {
    const why = 'Another broker is registered with that broker id. Try again after its session has expired.'
    return new Refusal(errorCode.DUPLICATE_BROKER_REGISTRATION, why)
  }
  if (request.isMigratingZkBroker) {
    return new Refusal(errorCode.BROKER_ID_NOT_REGISTERED, 'ZooKeeper brokers cannot register.')
  }
  return directoryProblem(controller, request) ?? featureProblem(controller, request)
}

function directoryProblem({ state }: Controller, request: BrokerRegistrationRequest): Refusal | undefined {
  const { logDirs, brokerId } = request
  const refuse = (why: string): Refusal => new Refusal(errorCode.INVALID_REGISTRATION, why)
  if (logDirs.length === 0) return refuse('No directories specified in request')
  if (logDirs.some(isReservedDirectory)) return refuse('Reserved directory ID in request')
  const distinct = new Set(logDirs)
  if (distinct.size !== logDirs.length) return refuse('Duplicate directory ID in request')
  for (const other of state.brokers()) {
    const shared = other.brokerId === brokerId ? undefined : other.logDirs.find((id) => distinct.has(id))
    if (shared !== undefined) return refuse(`Broker ${other.brokerId} is already registered with directory ${shared}`)
  }
  return undefined
}

/** The broker must support every finalized level. For a feature that it does not list, it supports only level 0. */
function featureProblem({ state }: Controller, { features }: BrokerRegistrationRequest): Refusal | undefined {
  const ranges = new Map<string, BrokerRegistrationRequest['features'][number]>(
    features.map((range) => [range.name, range]),
  )
  if (!ranges.has(METADATA_VERSION))
    return new Refusal(errorCode.INVALID_REGISTRATION, `The broker does not list its levels of ${METADATA_VERSION}.`)
  for (const [name] of state.features())
    if (!ranges.has(name)) ranges.set(name, { name, minSupportedVersion: 0, maxSupportedVersion: 0 })
  for (const [name, { minSupportedVersion: min, maxSupportedVersion: max }] of ranges) {
    const level = state.featureLevel(name)
    if (level >= min && level <= max) continue
    const why = `Unable to register because the broker does not support finalized version ${level} of ${name}. The broker wants a version between ${min} and ${max}, inclusive.`
    return new Refusal(errorCode.UNSUPPORTED_VERSION, why)
  }
  return undefined
}
