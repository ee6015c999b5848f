/**
 * Keeps a node's sockets in step with its dynamic settings: secures, opens and closes listeners. A change applies to new connections and
 * logins.
 *
 * Security never falls back to older settings:
 * - Before the node has caught up, the settings in its own copy of the metadata apply.
 * - A node does not start if a listener that it registers cannot use its settings. Any other such listener stays closed.
 * - At runtime, such a listener accepts no new connections until a later change corrects it.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { NetworkError } from '../../world/network.ts'
import { shapesListeners } from '../config/current-listeners.ts'
import { ENDPOINT_SETTINGS } from '../config/dynamic-endpoints.ts'
import { dropAdvice } from '../config/dynamic-problems.ts'
import { isSameSecurity, type ListenerSecurity } from '../config/listener-security.ts'
import type { NodeListener, OpenListener } from '../config/node-listeners.ts'
import { perListenerName } from '../config/per-listener.ts'
import { SettingError } from '../config/setting.ts'
import type { Services } from '../handlers/services.ts'
import type { Observer } from '../observe/observer.ts'
import type { Connections } from './connections.ts'
import { formerListenerProblem } from './former-listeners.ts'
import { logAdvertisedAddresses, openListeners } from './open-listeners.ts'

type Texts = ReadonlyMap<string, string>

export class ListenerKeeper {
  readonly #services: Services
  readonly #observer: Observer
  readonly #clients: Connections
  readonly #controllers: Connections
  readonly #open = new Map<NodeListener, OpenListener>()
  /** The node's own dynamic settings at the last update. The image replaces the map even if a value is only written again. */
  #seen: Texts | undefined
  /** Settings that count as deleted, because the node is about to drop them. */
  #ignored: readonly string[] = []
  /** `opening` while it opens added listeners. Further ones wait until it is `idle` again. */
  #state: 'starting' | 'idle' | 'opening' | 'stopped' = 'starting'

  constructor(services: Services, clients: Connections, controllers: Connections) {
    this.#services = services
    this.#observer = services.observer.named('network')
    this.#clients = clients
    this.#controllers = controllers
  }

  /** The open broker listeners, in the order of the settings. */
  get open(): readonly OpenListener[] {
    return this.#services.listeners.current.broker.flatMap((listener) => this.#open.get(listener) ?? [])
  }

  /** Disregards these settings of the node from the next update on. */
  ignore(names: readonly string[]): void {
    this.#ignored = names
  }

  /** Adopts the settings that the node has stored, before it has any connection. @throws {SettingError} */
  async loaded(stored: Texts): Promise<void> {
    const { listeners, place } = this.#services
    this.#adopt(stored)
    const names = [listeners.between.toControllers, ...place.listeners.controller.map(({ name }) => name)]
    this.#refuseToStart(names.map((name) => this.#problemOf(name)))
    this.#refuseToStart(await this.#secureAll(place.listeners.controller))
  }

  /** Adopts the committed settings before any broker listener is open, and follows all later changes. @throws {SettingError} */
  async caughtUp(): Promise<void> {
    const { listeners, image, place, authenticator } = this.#services
    const before = listeners.current.security
    this.#adopt(this.#committed())
    const { broker, security } = listeners.current
    const registered = [...broker.filter(({ advertised }) => advertised), ...place.listeners.controller]
    const names = [listeners.between.toControllers, ...registered.map(({ name }) => name)]
    const former = formerListenerProblem(this.#services)
    this.#refuseToStart([former, this.#endpointProblem(), ...names.map((name) => this.#problemOf(name))])
    // These connections were accepted under settings that had already been replaced.
    for (const { name } of place.listeners.controller)
      if (!isSameSecurity(before.get(name), security.get(name))) this.#controllers.disconnect(name)
    authenticator.loaded()
    this.#logProblems()
    image.onPublished(() => this.#changed())
    this.#secureLater(broker.filter((listener) => !registered.includes(listener)))
    this.#refuseToStart(await this.#secureAll(registered))
  }

  /** Opens the selected broker listeners of the static settings. @throws {NetworkError} */
  async listen(which: (listener: NodeListener) => boolean): Promise<void> {
    for (const listener of this.#services.place.listeners.broker)
      if (which(listener) && (listener.advertised !== undefined || this.#isWanted(listener)))
        await this.#listen(listener)
  }

  /** Opens the listeners that dynamic settings add, now and later. */
  follow(): void {
    this.#state = 'idle'
    this.#reopen()
  }

  stop(): void {
    this.#state = 'stopped'
  }

  #committed(): Texts {
    return this.#services.image.settings(CONFIG_RESOURCE.broker, String(this.#services.nodeId))
  }

  /** Returns whether there is a new plan. */
  #adopt(own: Texts): boolean {
    const { listeners } = this.#services
    this.#seen = own
    const relevant = new Map([...own].filter(([name]) => shapesListeners(name) && !this.#ignored.includes(name)))
    if (relevant.size === 0 && listeners.current.own.size === 0) return false
    listeners.adopt(relevant)
    return true
  }

  #changed(): void {
    const { listeners, place } = this.#services
    const own = this.#committed()
    const before = listeners.current
    if (this.#state === 'stopped' || own === this.#seen || !this.#adopt(own)) return
    const { broker, security } = listeners.current
    for (const listener of before.broker.filter((each) => !broker.includes(each))) this.#close(listener)
    this.#logProblems()
    for (const [name, next] of security) {
      const previous = before.security.get(name)
      if (previous !== undefined && (previous.tls !== next.tls || !isSameSecurity(previous, next)))
        this.#observer.info(`listener ${name} has read its stores and settings, and uses them for new connections`)
    }
    this.#secureLater([...broker, ...place.listeners.controller])
    if (this.#state === 'idle') this.#reopen()
  }

  /** Has its effect before it returns, unless it must read the keys of tokens. Resolves to the problems of reading them. */
  #secureAll(all: readonly NodeListener[]): Promise<readonly (string | undefined)[]> {
    return Promise.all(all.map((listener) => this.#secure(listener)))
  }

  #secureLater(all: readonly NodeListener[]): void {
    this.#secureAll(all).then(
      (problems) => {
        for (const problem of problems) if (problem !== undefined) this.#observer.error(problem)
      },
      (error: Error) => this.#services.world.halt(error),
    )
  }

  async #secure(listener: NodeListener): Promise<string | undefined> {
    const { authenticator, place } = this.#services
    const connections = place.listeners.controller.includes(listener) ? this.#controllers : this.#clients
    const apply = (security: ListenerSecurity | undefined): void => {
      authenticator.offer(listener.name, security?.mechanisms ?? [])
      connections.secure(listener, security)
    }
    const security = this.#usable(listener)
    if (security?.mechanisms !== undefined && !authenticator.hasKeysOf(security.mechanisms)) {
      apply(undefined)
      const problem = await authenticator.loadKeysOf(security.mechanisms)
      if (this.#usable(listener) !== security) return undefined
      if (problem !== undefined) return this.#explained(listener.name, problem)
    }
    apply(security)
    return undefined
  }

  #usable(listener: NodeListener): ListenerSecurity | undefined {
    const { listeners, place } = this.#services
    const { broker, security, problems } = listeners.current
    const exists = broker.includes(listener) || place.listeners.controller.includes(listener)
    return exists && !problems.has(listener.name) ? security.get(listener.name) : undefined
  }

  #isWanted(listener: NodeListener): boolean {
    return this.#state !== 'stopped' && this.#usable(listener) !== undefined && !this.#open.has(listener)
  }

  #reopen(): void {
    const added = this.#services.listeners.current.broker.filter((listener) => this.#isWanted(listener))
    if (added.length === 0) return
    this.#state = 'opening'
    this.#add(added).catch((error: Error) => this.#services.world.halt(error))
  }

  /** A listener that cannot be opened is tried again after the next change. */
  async #add(added: readonly NodeListener[]): Promise<void> {
    const plan = this.#services.listeners.current
    for (const listener of added) {
      try {
        if (this.#isWanted(listener)) logAdvertisedAddresses(this.#observer, await this.#listen(listener), undefined)
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error
        this.#observer.error(`listener ${listener.name} cannot be opened: ${error.message}`)
      }
    }
    if (this.#state !== 'opening') return
    this.#state = 'idle'
    if (this.#services.listeners.current !== plan) this.#reopen()
  }

  async #listen(listener: NodeListener): Promise<readonly OpenListener[]> {
    const opened = await openListeners(this.#clients, [listener])
    this.#open.set(listener, opened[0]!)
    if (this.#services.listeners.current.broker.includes(listener)) return opened
    this.#close(listener)
    return []
  }

  #close(listener: NodeListener): void {
    this.#clients.secure(listener, undefined)
    if (!this.#open.delete(listener)) return
    this.#clients.closeListener(listener.name)
    this.#observer.info(`listener ${listener.name} is closed`)
  }

  #refuseToStart(problems: readonly (string | undefined)[]): void {
    const message = problems.find((problem) => problem !== undefined)
    if (message !== undefined) throw new SettingError([{ kind: 'conflict', message }])
  }

  #logProblems(): void {
    const { problems, unread, corrected } = this.#services.listeners.current
    const endpointProblem = this.#endpointProblem()
    if (endpointProblem !== undefined) this.#observer.error(endpointProblem)
    for (const name of problems.keys()) this.#observer.error(this.#problemOf(name)!)
    for (const [name, problem] of unread)
      this.#observer.warn(
        `listener ${name} keeps the stores that it has read, because it cannot read them again: ${problem}`,
      )
    for (const [name, text] of corrected)
      this.#observer.warn(`the dynamic ${name} does not fit the node's file, so the value in effect is ${text}`)
  }

  #endpointProblem(): string | undefined {
    const { listeners, logDirectoryPath } = this.#services
    const { endpointProblem, own } = listeners.current
    const advice = dropAdvice(
      ENDPOINT_SETTINGS.filter((name) => own.has(name)),
      logDirectoryPath,
    )
    return endpointProblem && `the dynamic listeners are unusable: ${endpointProblem}. Correct that, or ${advice}`
  }

  #problemOf(listener: string): string | undefined {
    const problem = this.#services.listeners.current.problems.get(listener)
    return problem && this.#explained(listener, problem)
  }

  #explained(listener: string, problem: string): string {
    const { listeners, logDirectoryPath } = this.#services
    const all = [...listeners.current.own.keys()]
    const ofListener = all.filter(
      (name) => name.startsWith(perListenerName(listener, '')) || !name.startsWith('listener'),
    )
    const advice = dropAdvice(ofListener.length > 0 ? ofListener : all, logDirectoryPath)
    return `listener ${listener} accepts no connections, because it cannot use its dynamic settings: ${problem}. Correct that, or ${advice}`
  }
}
