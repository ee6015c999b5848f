/**
 * Registers this node's controller, with its listeners and features, at the active controller, which may be this node.
 *
 * States: unknown → asking (request in flight) → asked (accepted) → known (visible in the image). If the image later
 * shows another incarnation under this id, the controller registers again. A single node without a controller listener
 * does not register. Source: KIP-919, Kafka's `ControllerRegistrationManager`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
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

export class ControllerRegistration {
  readonly #options: ControllerRegistrationOptions
  /** Distinguishes this process from earlier ones with the same id. */
  readonly #incarnationId: Uuid
  #state: 'unknown' | 'asking' | 'asked' = 'unknown'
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
  }

  /** Registers unless the image already shows this incarnation, whatever earlier responses said. */
  #ensureRegistered(): void {
    const { image, nodeId } = this.#options
    const isKnown = image.controller(nodeId)?.incarnationId === this.#incarnationId
    if (isKnown || this.#state === 'asking' || this.#isStopped) return
    this.#register()
  }

  #register(): void {
    const { channel, nodeId, listeners, observer, settings, world } = this.#options
    this.#state = 'asking'
    const body = {
      controllerId: nodeId,
      incarnationId: this.#incarnationId,
      zkMigrationReady: false,
      listeners: registeredListeners(listeners),
      features: REGISTERED_FEATURES,
    }
    const timeoutMs = Math.min(REQUEST_MS, settings.value('internal.request.timeout.ms'))
    channel.request(apis.controllerRegistration, body, timeoutMs, (response) => {
      if (response?.errorCode === errorCode.NONE) {
        this.#state = 'asked'
        if (observer.watching) observer.tell({ type: 'ControllerRegistered', controllerId: nodeId })
        return
      }
      this.#state = 'unknown'
      if (response !== undefined) {
        observer.warn(`the active controller refuses controller ${nodeId}: ${errorName(response.errorCode)}`)
      }
      world.clock.setTimer(RETRY_US, () => this.#ensureRegistered())
    })
  }
}
