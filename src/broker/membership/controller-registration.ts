/**
 * Registers this node's controller, with its listeners and features, at the active controller, which may be this node.
 *
 * Only the image counts. A response may come when the registration has already been removed, and a snapshot may skip both records.
 * So the controller registers again whenever the image shows no such incarnation for long. A single node without a controller
 * listener does not register. Source: KIP-919, Kafka's `ControllerRegistrationManager`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { NodeListener } from '../config/node-listeners.ts'
import { newUuid } from '../log/directory/uuids.ts'
import { REGISTERED_FEATURES } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ControllerChannel } from './controller-channel.ts'
import { registeredListeners } from './registered-listeners.ts'

export interface ControllerRegistrationOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly nodeId: number
  /** The controller's listeners, for other nodes and tools. */
  readonly listeners: readonly NodeListener[]
  readonly channel: Pick<ControllerChannel, 'request'>
  readonly image: MetadataImage
}

/** The timeout of one request. The channel follows leader changes within it. */
const REQUEST_MS = 10_000
const RETRY_US = 200_000
/** How long an accepted registration may take to reach the image. */
const PUBLICATION_US = 10_000_000

export class ControllerRegistration {
  readonly #options: ControllerRegistrationOptions
  /** Distinguishes this process from earlier ones with the same id. */
  readonly #incarnationId: Uuid
  #isAsking = false
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options
    this.#incarnationId = newUuid(options.world.random)
  }

  /** Registers, and registers again whenever needed. Call it once the image has caught up. */
  start(): void {
    this.#options.image.onPublished(({ changedControllers }) => {
      if (changedControllers.includes(this.#options.nodeId)) this.#ensureRegistered()
    })
    this.#ensureRegistered()
  }

  /** Stops sending requests. */
  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  get #isDue(): boolean {
    const { image, nodeId } = this.#options
    return image.controller(nodeId)?.incarnationId !== this.#incarnationId && !this.#isAsking && !this.#isStopped
  }

  #ensureRegistered(): void {
    this.#timer?.cancel()
    if (this.#isDue) this.#register()
  }

  #register(): void {
    const { channel, nodeId, listeners, observer, settings, world } = this.#options
    this.#isAsking = true
    const body = {
      controllerId: nodeId,
      incarnationId: this.#incarnationId,
      zkMigrationReady: false,
      listeners: registeredListeners(listeners),
      features: REGISTERED_FEATURES,
    }
    const timeoutMs = Math.min(REQUEST_MS, settings.value('internal.request.timeout.ms'))
    channel.request(apis.controllerRegistration, body, timeoutMs, (response) => {
      this.#isAsking = false
      const isAccepted = response?.errorCode === errorCode.NONE
      if (isAccepted && observer.watching) observer.tell({ type: 'ControllerRegistered', controllerId: nodeId })
      if (!isAccepted && response !== undefined)
        observer.warn(`the active controller refuses controller ${nodeId}: ${errorName(response.errorCode)}`)
      if (this.#isDue)
        this.#timer = world.clock.setTimer(isAccepted ? PUBLICATION_US : RETRY_US, () => this.#ensureRegistered())
    })
  }
}
