/**
 * A node's listeners and their security, as its dynamic settings change them (KIP-226). `problemOf` validates a request without
 * changing anything, and `adopt` takes committed settings. `connections/listener-keeper.ts` applies the result to the sockets.
 *
 * Committed settings are never replaced by older ones. A listener that cannot use them has a problem, and accepts no connection
 * until that is corrected. The other listeners are not affected.
 */

import type { ClientSecurity } from '../../wire/client-security.ts'
import { caught } from '../../world/caught.ts'
import type { Cryptography } from '../../world/cryptography.ts'
import type { TlsListenerOptions } from '../../world/tls.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { type ClusterPlace, clusterPlace, isOnlyController, type ListenAddresses } from './cluster-settings.ts'
import { brokerListenersOf, correctedEndpoints, ENDPOINT_SETTINGS } from './dynamic-endpoints.ts'
import {
  isSameSecurity,
  type ListenerSecurity,
  listenerSecurity,
  refusesOwnLogin,
  tokenKeyUrls,
} from './listener-security.ts'
import { controllerListenerNames, type NodeListener } from './node-listeners.ts'
import type { NodeSecurity } from './node-security.ts'
import { generalName, perListenerName } from './per-listener.ts'
import { SettingError } from './setting.ts'
import { LISTENER_LIMITS, STORE_SETTINGS } from './update-modes.ts'

type Texts = ReadonlyMap<string, string>

export interface ListenerPlan {
  /** The node's own dynamic settings, from which it was made. */
  readonly own: Texts
  readonly broker: readonly NodeListener[]
  /** Why the dynamic settings name no broker listeners. `broker` then has those of the previous plan. */
  readonly endpointProblem: string | undefined
  /** The true values of dynamic settings that do not describe the listeners. */
  readonly corrected: Texts
  /** By listener name. A listener with a problem keeps its last one, only so that the node can still connect to others. */
  readonly security: ReadonlyMap<string, ListenerSecurity>
  /** By listener name: why it cannot use its settings. */
  readonly problems: Texts
  /** By listener name: why its files could not be read again, although its settings are the same. It keeps what it has read. */
  readonly unread: Texts
}

interface CurrentListenersOptions {
  readonly cryptography: Cryptography
  /** The static settings, and what follows from them. They must be valid. */
  readonly settings: BrokerSettings
  readonly addresses: ListenAddresses
  readonly place: ClusterPlace
}

/** Whether a plan depends on the setting. */
export function shapesListeners(name: string): boolean {
  return /^(listener|ssl\.|sasl\.)/.test(name) && !LISTENER_LIMITS.includes(generalName(name))
}

export class CurrentListeners {
  /** The listeners through which this node connects to others. */
  readonly between: Readonly<Record<keyof NodeSecurity, string>>
  readonly #options: CurrentListenersOptions
  #current: ListenerPlan

  constructor(options: CurrentListenersOptions) {
    const { place, settings } = options
    const { broker, interBroker } = place.listeners
    this.#options = options
    this.between = { toBrokers: interBroker, toControllers: controllerListenerNames(settings)[0]! }
    const security = new Map<string, ListenerSecurity>()
    for (const [name, listener] of this.#byName(broker))
      security.set(name, listenerSecurity(settings, place, listener) as ListenerSecurity)
    this.#current = {
      own: new Map(),
      broker,
      endpointProblem: undefined,
      corrected: new Map(),
      security,
      problems: new Map(),
      unread: new Map(),
    }
  }

  get current(): ListenerPlan {
    return this.#current
  }

  /** How a new connection to another node is secured. */
  securityOf(direction: keyof NodeSecurity): ClientSecurity {
    const { tls, credentials: sasl } = this.#current.security.get(this.between[direction]) ?? {}
    return { ...(tls && { tls }), ...(sasl && { sasl }) }
  }

  /** Checks a request that changes the settings `names`, and would leave the node with the dynamic settings `own`. */
  problemOf(own: Texts, names: readonly string[]): string | undefined {
    if (!names.some(shapesListeners)) return undefined
    const moved = ENDPOINT_SETTINGS.some((name) => names.includes(name)) ? this.#movedListener(own, names) : undefined
    if (moved !== undefined) return moved
    const plan = this.#plan(own)
    for (const [name, listener] of this.#byName(plan.broker)) {
      const isNamed = names.some((each) => each.startsWith(perListenerName(name, '')) && shapesListeners(each))
      const problem = plan.problems.get(name) ?? (isNamed ? plan.unread.get(name) : undefined)
      // What was wrong before must not prevent the change of another listener.
      if (problem !== undefined && !isNamed && problem === this.#current.problems.get(name)) continue
      const refusal = problem ?? this.#riskOf(plan, name, listener)
      if (refusal !== undefined) return `listener ${name}: ${refusal}`
    }
    return undefined
  }

  /** Makes the node's own committed settings current. */
  adopt(own: Texts): void {
    this.#current = this.#plan(own)
  }

  #settingsOf(own: Texts): BrokerSettings {
    return this.#options.settings.withDynamic(new Map(), own)
  }

  /** All listeners. That of the controllers is undefined if this node only connects to it. */
  #byName(broker: readonly NodeListener[]): ReadonlyMap<string, NodeListener | undefined> {
    const own = [...broker, ...this.#options.place.listeners.controller]
    return new Map([[this.between.toControllers, undefined], ...own.map((each) => [each.name, each] as const)])
  }

  #plan(own: Texts): ListenerPlan {
    const { place } = this.#options
    const settings = this.#settingsOf(own)
    const listed = brokerListenersOf(settings, place, this.#current.broker)
    const broker = typeof listed === 'string' ? this.#current.broker : listed
    const security = new Map<string, ListenerSecurity>()
    const problems = new Map<string, string>()
    const unread = new Map<string, string>()
    for (const [name, listener] of this.#byName(broker)) {
      const previous = this.#current.security.get(name)
      const wanted = this.#protocolProblem(listener) ?? listenerSecurity(settings, place, listener)
      const keepsTls = typeof wanted !== 'string' && isSameSecurity(previous?.tls, wanted.tls)
      // A store with a dynamic setting is read again, because its file may have been replaced.
      const reads = !keepsTls || STORE_SETTINGS.some((setting) => own.has(perListenerName(name, setting)))
      if (typeof wanted === 'string') problems.set(name, wanted)
      else if (wanted.tls !== undefined && reads) {
        const problem = this.#tlsProblem(settings, name, wanted.tls, keepsTls ? previous?.tls : undefined)
        if (problem !== undefined) (keepsTls ? unread : problems).set(name, problem)
      }
      if (typeof wanted !== 'string' && !problems.has(name))
        security.set(name, reads && !unread.has(name) ? wanted : { ...wanted, tls: previous?.tls })
      else if (previous !== undefined) security.set(name, previous)
    }
    const corrected = correctedEndpoints(settings, [...broker, ...place.listeners.controller])
    const endpointProblem = typeof listed === 'string' ? listed : undefined
    return { own, broker, endpointProblem, corrected, security, problems, unread }
  }

  /** Either of the two protocols may be the newer one, and the other may be weaker. */
  #protocolProblem(listener: NodeListener | undefined): string | undefined {
    const ofFile = this.#options.place.listeners.broker.find(({ name }) => name === listener?.name)
    if (ofFile === undefined || ofFile.protocol === listener!.protocol) return undefined
    return `it uses ${ofFile.protocol} in the node's file, but ${listener!.protocol} in the dynamic listener.security.protocol.map`
  }

  /** Reads the stores. With `previous`, it also checks that they may replace those. */
  #tlsProblem(
    settings: BrokerSettings,
    name: string,
    tls: TlsListenerOptions,
    previous: TlsListenerOptions | undefined,
  ): string | undefined {
    const { cryptography, place } = this.#options
    const isServer = place.isController || name !== this.between.toControllers
    if (previous === undefined) return cryptography.tlsProblem(tls, { isServer })
    const renewal = {
      previous,
      keepsSubject: !settings.ofListener(name, 'ssl.allow.dn.changes'),
      keepsHosts: !settings.ofListener(name, 'ssl.allow.san.changes'),
      isBetweenNodes: isServer && Object.values(this.between).includes(name),
    }
    return cryptography.tlsProblem(tls, { isServer, renewal })
  }

  /** Why a request must not take a listener to usable settings. Committed settings skip this, because they may span several changes. */
  #riskOf(plan: ListenerPlan, name: string, listener: NodeListener | undefined): string | undefined {
    const now = this.#current.security.get(name)
    const next = plan.security.get(name)!
    if (now === undefined) return undefined
    if (refusesOwnLogin(next) && !refusesOwnLogin(now) && !isOnlyController(this.#options.place))
      return "nodes log in to each other here, but its PLAIN users lack this node's own username and password"
    if (listener !== undefined && tokenKeyUrls(next).some((url) => !tokenKeyUrls(now).includes(url)))
      return "another file with the keys of tokens cannot be checked at runtime. Set it in the node's file, and restart the node"
    if (next.tls === undefined || now.tls === undefined || isSameSecurity(now.tls, next.tls)) return undefined
    const trustSettings = ['location', 'certificates'].map((kind) => perListenerName(name, `ssl.truststore.${kind}`))
    const hasTrust = ({ trustStore, ca }: TlsListenerOptions) => (trustStore ?? ca) !== undefined
    if (hasTrust(now.tls) && !hasTrust(next.tls) && trustSettings.some((each) => plan.own.has(each)))
      return 'an empty trust store would accept every public authority. Name a store, or delete the setting'
    return this.#tlsProblem(this.#settingsOf(plan.own), name, next.tls, now.tls)
  }

  /** Checks a request that changes the endpoints. An open listener keeps its own. */
  #movedListener(own: Texts, names: readonly string[]): string | undefined {
    const { addresses, place } = this.#options
    const corrected = [...this.#current.corrected].filter(([name]) => !names.includes(name))
    const next = caught(SettingError, () => clusterPlace(this.#settingsOf(new Map([...own, ...corrected])), addresses))
    if (next instanceof SettingError) return next.message
    const { broker, controller, controllerProtocol } = next.listeners
    if (controllerProtocol !== place.listeners.controllerProtocol)
      return 'the protocol of the controller listener cannot change at runtime'
    const endpointOf = ({ protocol, listen }: NodeListener) => `${protocol} at ${listen.host}:${listen.port}`
    const open = this.#current.broker.filter(({ name, advertised }) => advertised || !this.#current.problems.has(name))
    for (const now of [...open, ...place.listeners.controller]) {
      const then = [...broker, ...controller].find(({ name }) => name === now.name)
      if (then === undefined && now.advertised !== undefined)
        return `listener ${now.name} is advertised, so it cannot be removed at runtime`
      if (then !== undefined && endpointOf(then) !== endpointOf(now))
        return `listener ${now.name} is ${endpointOf(now)}, which cannot change at runtime`
    }
    return undefined
  }
}
