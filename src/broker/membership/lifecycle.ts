/**
 * The broker's side of its membership: registration, heartbeats and controlled shutdown.
 *
 * States: registering → fenced → unfenced → (fenced …) → shutting down → gone. Registration is retried until a
 * controller accepts it. Heartbeats then report how far the broker has applied the metadata log, and their responses
 * say whether it is fenced. If the controller no longer knows its broker epoch, the broker registers again. Source:
 * KIP-631, Kafka's `BrokerLifecycleManager`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { BrokerHeartbeatResponse } from '../../protocol/messages/63-broker-heartbeat.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { NodeListener } from '../config/node-listeners.ts'
import { newUuid } from '../log/directory/uuids.ts'
import { REGISTERED_FEATURES } from '../metadata/features.ts'
import type { Observer } from '../observe/observer.ts'
import type { ControllerChannel } from './controller-channel.ts'
import { registeredListeners } from './registered-listeners.ts'

export interface LifecycleOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly clusterId: string
  readonly nodeId: number
  readonly directoryId: Uuid
  /** The broker epoch of the previous incarnation if it shut down cleanly, and otherwise -1. KIP-966. */
  readonly previousEpoch: number
  /** The broker's listeners. Their advertised addresses must be final before it registers. */
  readonly listeners: readonly NodeListener[]
  readonly channel: Pick<ControllerChannel, 'request'>
  /** Everything below this offset of the metadata log is applied on this node. */
  readonly appliedEnd: () => number
  /** See `cordonOf`. */
  readonly cordon: () => boolean | undefined
}

/** Errors that a retry cannot fix. */
const FATAL_ERRORS: readonly number[] = [
  errorCode.INCONSISTENT_CLUSTER_ID,
  errorCode.UNSUPPORTED_VERSION,
  errorCode.INVALID_REGISTRATION,
]
/** The pause after a registration that has failed. */
export const REGISTER_RETRY_US = 200_000

export class BrokerLifecycle {
  readonly #options: LifecycleOptions
  /** Distinguishes this process from earlier ones with the same id. KIP-631. */
  readonly #incarnationId: Uuid
  #epoch = -1
  #isFenced = true
  /** Whether all logs are loaded, so that the broker may lead. */
  #isReady = false
  #isShuttingDown = false
  #isHeartbeatInFlight = false
  /** Whether the last heartbeat reported a cordon. */
  #wasCordoned = false
  /** Why the last registration was refused. Undefined after a successful one. */
  #refusal: { readonly code: number; readonly message: string } | undefined
  #timer: Timer | undefined
  #waiting: (() => void)[] = []
  #whenKnown: (() => void) | undefined
  #whenGone: (() => void) | undefined

  constructor(options: LifecycleOptions) {
    this.#options = options
    this.#incarnationId = newUuid(options.world.random)
  }

  /** The broker epoch, or −1 before registration. */
  get epoch(): number {
    return this.#epoch
  }

  /** How far the controlled shutdown is. */
  get shutdown(): 'none' | 'pending' | 'over' {
    if (!this.#isShuttingDown) return 'none'
    return this.#whenGone === undefined ? 'over' : 'pending'
  }

  /** Why the controller refused the last registration, with advice. Undefined if it did not. */
  get refusal(): string | undefined {
    return this.#refusal?.message
  }

  /** Registers and then sends heartbeats. */
  start(): void {
    const { observer } = this.#options
    if (observer.watching) observer.tell({ type: 'BrokerRegistering', incarnationId: this.#incarnationId })
    this.#register()
  }

  /** Calls `done` once the image contains this registration, and so no longer describes an earlier incarnation. */
  whenKnown(done: () => void): void {
    if (this.#isKnown) done()
    else this.#whenKnown = done
  }

  /** Asks to be unfenced, and calls `done` once the broker is. */
  ready(done: () => void): void {
    this.#isReady = true
    this.#waiting.push(done)
    this.#heartbeat()
  }

  /** Called after each image update, because the cordon may have changed, or a fenced broker may have caught up with its registration. */
  applied(): void {
    this.reportCordon()
    if (!this.#isFenced || !this.#isKnown) return
    this.#whenKnown?.()
    this.#whenKnown = undefined
    if (this.#isReady) this.#heartbeat()
  }

  /** Dynamic settings are adopted only after their image is published, so this is also called then. */
  reportCordon(): void {
    if (this.#hasCordonChanged) this.#heartbeat()
  }

  get #hasCordonChanged(): boolean {
    return !this.#isFenced && !this.#isShuttingDown && this.isCordoned !== this.#wasCordoned
  }

  get #isKnown(): boolean {
    return this.#epoch >= 0 && this.#options.appliedEnd() > this.#epoch
  }

  /**
   * Requests a controlled shutdown, which moves leaderships away if possible. Calls `done` when it finishes or times
   * out, or at once without `controlled.shutdown.enable`.
   */
  shutDown(done: () => void): void {
    const { world, settings } = this.#options
    this.#options.observer.enter('controlled-shutdown')
    this.#isShuttingDown = true
    const limit = world.clock.setTimer(settings.value('broker.session.timeout.ms') * 1000, () => this.#gone())
    this.#whenGone = () => {
      limit.cancel()
      done()
    }
    if (this.#epoch < 0 || !settings.value('controlled.shutdown.enable')) this.#gone()
    else this.#heartbeat()
  }

  #register(): void {
    const { channel, clusterId, nodeId, directoryId, listeners, settings, previousEpoch } = this.#options
    const body = {
      brokerId: nodeId,
      clusterId,
      incarnationId: this.#incarnationId,
      rack: settings.value('broker.rack') || null,
      listeners: registeredListeners(listeners),
      features: REGISTERED_FEATURES,
      logDirs: [directoryId],
      previousBrokerEpoch: previousEpoch,
    }
    channel.request(apis.brokerRegistration, body, settings.value('broker.session.timeout.ms'), (response) => {
      if (this.#isShuttingDown) return this.#gone()
      if (response?.errorCode === errorCode.NONE) return this.#registered(response.brokerEpoch)
      if (response !== undefined) this.#refused(response.errorCode)
      this.#schedule(REGISTER_RETRY_US, () => this.#register())
    })
  }

  #registered(epoch: number): void {
    const { observer, nodeId } = this.#options
    this.#epoch = epoch
    this.#refusal = undefined
    if (observer.watching) observer.tell({ type: 'BrokerRegistered', brokerId: nodeId, brokerEpoch: epoch })
    observer.enter('registered-but-fenced')
    this.#heartbeat()
    this.applied()
  }

  #refused(code: number): void {
    const { observer, world, nodeId } = this.#options
    const why =
      code === errorCode.DUPLICATE_BROKER_REGISTRATION
        ? 'another process with this node.id is registered and was alive a moment ago; waiting for its session to expire. If both processes should run, give this one another node.id'
        : errorName(code)
    const message = `the controller refuses to register broker ${nodeId}: ${why}`
    // Registration is retried often, so log each reason only once.
    if (this.#refusal?.code !== code) observer.warn(message)
    this.#refusal = { code, message }
    if (FATAL_ERRORS.includes(code)) world.halt(new Error(message))
  }

  /** Whether the broker asks to get no new replicas. */
  get isCordoned(): boolean {
    return this.#options.cordon() === true
  }

  /** Null if the cluster has no cordons, because its controller may then know only heartbeats without this field. */
  #cordonedDirectories(): readonly Uuid[] | null {
    const isCordoned = this.#options.cordon()
    if (isCordoned === undefined) return null
    return isCordoned ? [this.#options.directoryId] : []
  }

  #heartbeat(): void {
    // A broker that is registering again sends its next heartbeat when it has an epoch.
    if (this.#isHeartbeatInFlight || this.#epoch < 0) return
    // Without the wish to shut down, a heartbeat could unfence a broker that is stopping.
    if (this.#isShuttingDown && !this.#options.settings.value('controlled.shutdown.enable')) return
    this.#isHeartbeatInFlight = true
    this.#timer?.cancel()
    const { channel, nodeId, appliedEnd, settings } = this.#options
    const sentAt = appliedEnd()
    const wasReady = this.#isReady
    this.#wasCordoned = wasReady && this.isCordoned
    const body = {
      brokerId: nodeId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: sentAt - 1,
      wantFence: !this.#isReady,
      wantShutDown: this.#isShuttingDown,
      offlineLogDirs: [],
      cordonedLogDirs: this.#isReady ? this.#cordonedDirectories() : null,
    }
    channel.request(apis.brokerHeartbeat, body, settings.value('broker.session.timeout.ms'), (response) => {
      this.#isHeartbeatInFlight = false
      if (response !== undefined && this.#isUnknown(response)) {
        if (this.#isShuttingDown) return this.#gone()
        this.#setFenced(true)
        this.#epoch = -1
        return this.#register()
      }
      if (response?.errorCode === errorCode.NONE) this.#answered(response)
      if (this.#isShuttingDown && this.#whenGone === undefined) return
      // If the broker became ready or caught up during this heartbeat, send the next one at once to be unfenced.
      const isNews = this.#isFenced && this.#isKnown && (sentAt <= this.#epoch || this.#isReady !== wasReady)
      const pauseMs = this.#isShuttingDown ? SHUTDOWN_HEARTBEAT_MS : heartbeatIntervalMs(settings)
      this.#schedule(isNews || this.#hasCordonChanged ? 0 : pauseMs * 1000, () => this.#heartbeat())
      if (this.#options.world.checksState) this.#check()
    })
  }

  /** Asserts what must hold between the fields after a heartbeat. */
  #check(): void {
    assert(this.#isFenced || this.#epoch >= 0, 'only a registered broker is unfenced')
    assert(this.#isFenced || this.#isReady, 'a broker is unfenced only after it has loaded its logs')
    assert(this.#isFenced || this.#waiting.length === 0, 'an unfenced broker has finished its startup')
  }

  #isUnknown({ errorCode: code }: BrokerHeartbeatResponse): boolean {
    return code === errorCode.STALE_BROKER_EPOCH || code === errorCode.BROKER_ID_NOT_REGISTERED
  }

  #answered({ isFenced, shouldShutDown }: BrokerHeartbeatResponse): void {
    this.#setFenced(isFenced)
    if (shouldShutDown && this.#isShuttingDown) this.#gone()
  }

  #setFenced(isFenced: boolean): void {
    if (isFenced === this.#isFenced) return
    this.#isFenced = isFenced
    const { observer, nodeId } = this.#options
    if (observer.watching) observer.tell({ type: 'BrokerFencingChanged', brokerId: nodeId, isFenced })
    if (isFenced && !this.#isShuttingDown) {
      observer.warn(
        'the controller has fenced this broker because its heartbeats did not arrive in time; other brokers lead its partitions until it is unfenced',
      )
    }
    if (!isFenced) for (const done of this.#waiting.splice(0)) done()
  }

  #schedule(delayUs: number, act: () => void): void {
    this.#timer = this.#options.world.clock.setTimer(delayUs, act)
  }

  #gone(): void {
    this.#timer?.cancel()
    const done = this.#whenGone
    this.#whenGone = undefined
    done?.()
  }
}

/** The heartbeat interval during a controlled shutdown. */
export const SHUTDOWN_HEARTBEAT_MS = 50

/** The controller's setting decides how long a session lasts. A node that is only a broker knows it only if it is repeated there. */
function knowsSession(settings: BrokerSettings): boolean {
  return settings.isSet('broker.session.timeout.ms') || settings.value('process.roles').includes('controller')
}

/** The configured interval, unless no session could last that long: then half of the session. */
function heartbeatIntervalMs(settings: BrokerSettings): number {
  const intervalMs = settings.value('broker.heartbeat.interval.ms')
  const sessionMs = settings.value('broker.session.timeout.ms')
  return intervalMs < sessionMs || !knowsSession(settings) ? intervalMs : Math.max(1, Math.floor(sessionMs / 2))
}

/** Logs a problem if heartbeats are so rare that a single late one would fence the broker. */
export function checkHeartbeats(settings: BrokerSettings, observer: Observer): void {
  const intervalMs = settings.value('broker.heartbeat.interval.ms')
  const sessionMs = settings.value('broker.session.timeout.ms')
  if (intervalMs * 2 <= sessionMs) return
  if (!knowsSession(settings)) {
    return observer.warn(
      `broker.heartbeat.interval.ms=${intervalMs} needs broker.session.timeout.ms=${intervalMs * 2} or more on the controllers, or one late heartbeat fences the broker`,
    )
  }
  const what = `broker.heartbeat.interval.ms=${intervalMs} is more than half of broker.session.timeout.ms=${sessionMs}`
  const usedMs = heartbeatIntervalMs(settings)
  const effect = usedMs === intervalMs ? 'one late heartbeat fences the broker' : `the broker uses ${usedMs} instead`
  observer.error(`${what}: ${effect}; set it to ${Math.floor(sessionMs / 2)} or less`)
}
