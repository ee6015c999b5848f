/**
 * Keeps a node's sockets in step with its `CurrentListeners`: opens the broker listeners, and after a change of the node's dynamic
 * settings gives listeners their new stores, and adds and removes listeners. If the node cannot use committed settings, it logs an error
 * and keeps what it has, so that it stays reachable for the correction.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { NetworkError } from '../../world/network.ts'
import { loadTokenKeys } from '../authentication/authenticator.ts'
import { shapesListeners } from '../config/current-listeners.ts'
import type { NodeListener, OpenListener } from '../config/node-listeners.ts'
import { SettingError } from '../config/setting.ts'
import type { Services } from '../handlers/services.ts'
import type { Observer } from '../observe/observer.ts'
import type { Connections } from './connections.ts'
import { logAdvertisedAddresses, openListeners } from './open-listeners.ts'

export class ListenerKeeper {
  readonly #services: Services
  readonly #observer: Observer
  readonly #clients: Connections
  readonly #controllers: Connections
  /** The listeners of the static settings. */
  readonly #static: readonly NodeListener[]
  readonly #open = new Map<NodeListener, OpenListener>()
  /** The node's own dynamic settings at the last update. The image replaces the map even if a value is only written again. */
  #seen: ReadonlyMap<string, string> | undefined
  /** Whether the current plan comes from dynamic settings. */
  #isDynamic = false
  /** `opening` while it opens added listeners. A change waits until it is `idle` again. */
  #state: 'idle' | 'opening' | 'stopped' = 'idle'

  constructor(services: Services, clients: Connections, controllers: Connections) {
    this.#services = services
    this.#observer = services.observer.named('network')
    this.#clients = clients
    this.#controllers = controllers
    this.#static = services.listeners.current.broker
  }

  /** The open broker listeners, in the order of the settings. */
  get open(): readonly OpenListener[] {
    return this.#services.listeners.current.broker.flatMap((listener) => this.#open.get(listener) ?? [])
  }

  /** Adopts the dynamic settings once the node has caught up, before any broker listener is open. */
  caughtUp(): void {
    this.#update()
    this.#services.listeners.started()
  }

  /** Opens the selected broker listeners of the static settings. @throws {NetworkError | SettingError} */
  async listen(which: (listener: NodeListener) => boolean): Promise<void> {
    for (const listener of this.#services.listeners.current.broker) {
      if (this.#static.includes(listener) && which(listener)) await this.#listen(listener)
    }
  }

  /** Opens the listeners that dynamic settings add, and follows all later changes. */
  follow(): void {
    this.#services.image.onPublished(() => this.#changed())
    this.#reopen()
  }

  stop(): void {
    this.#state = 'stopped'
  }

  #changed(): void {
    if (this.#state === 'idle' && this.#update()) this.#reopen()
  }

  /** Returns whether there is a new plan. */
  #update(): boolean {
    const { image, nodeId, settings, listeners } = this.#services
    const own = image.settings(CONFIG_RESOURCE.broker, String(nodeId))
    if (own === this.#seen) return false
    this.#seen = own
    const isDynamic = [...own.keys()].some(shapesListeners)
    if (!isDynamic && !this.#isDynamic) return false
    const plan = listeners.plan(settings.withDynamic(new Map(), own))
    if (typeof plan === 'string') {
      this.#observer.error(`the listeners keep their previous settings, because the dynamic ones are unusable: ${plan}`)
      return false
    }
    for (const [name, tls] of plan.tls) {
      if (tls === listeners.current.tls.get(name)) continue
      for (const connections of [this.#clients, this.#controllers]) connections.renewTls(name, tls)
      this.#observer.info(`listener ${name} has read its stores, and uses them for new connections`)
    }
    this.#isDynamic = isDynamic
    listeners.adopt(plan)
    return true
  }

  #reopen(): void {
    const { broker } = this.#services.listeners.current
    for (const listener of [...this.#open.keys()].filter((each) => !broker.includes(each))) {
      this.#open.delete(listener)
      this.#clients.closeListener(listener.name)
      this.#observer.info(`listener ${listener.name} is closed`)
    }
    const added = broker.filter((listener) => !this.#open.has(listener))
    if (added.length === 0) return this.#changed()
    this.#state = 'opening'
    this.#add(added).catch((error: Error) => this.#services.world.halt(error))
  }

  /** A listener that cannot be opened is tried again after the next change. */
  async #add(listeners: readonly NodeListener[]): Promise<void> {
    for (const listener of listeners) {
      try {
        logAdvertisedAddresses(this.#observer, await this.#listen(listener), undefined)
      } catch (error) {
        if (!(error instanceof NetworkError || error instanceof SettingError)) throw error
        this.#observer.error(`listener ${listener.name} cannot be opened: ${error.message}`)
      }
    }
    if (this.#state === 'opening') this.#state = 'idle'
    this.#changed()
  }

  async #listen(listener: NodeListener): Promise<readonly OpenListener[]> {
    const { world, listeners, authenticator } = this.#services
    const mechanisms = listeners.current.sasl.listeners.get(listener.name)
    if (mechanisms !== undefined && (this.#isDynamic || !this.#static.includes(listener))) {
      const offered = new Map([[listener.name, mechanisms]])
      authenticator.offer(offered, await loadTokenKeys(world, offered))
    }
    const opened = this.#state === 'stopped' ? [] : await openListeners(this.#clients, [listener])
    for (const each of opened) this.#open.set(listener, each)
    return opened
  }
}
