/**
 * A node's listeners and their security, as its dynamic settings change them (KIP-226). `plan` validates settings and reads their
 * stores without changing anything, and `adopt` makes a plan current. `connections/listener-keeper.ts` applies it to the sockets.
 *
 * An open listener changes only its stores. Its other settings count when it is opened: when it is added, or at the next start.
 * Controller listeners open before the metadata is known, so they always start with the static settings. The registration of a
 * broker is fixed, so only listeners that are not advertised come and go.
 */

import type { ClientSecurity } from '../../wire/client-security.ts'
import { caught } from '../../world/caught.ts'
import type { Cryptography } from '../../world/cryptography.ts'
import type { TlsListenerOptions } from '../../world/tls.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { type ClusterPlace, clusterPlace, type ListenAddresses } from './cluster-settings.ts'
import { controllerListenerNames, type NodeListener } from './node-listeners.ts'
import type { NodeSecurity } from './node-security.ts'
import { generalName, perListenerName } from './per-listener.ts'
import { type NodeSasl, nodeSasl } from './sasl/node-sasl.ts'
import { SettingError } from './setting.ts'
import { LISTENER_LIMITS, STORE_SETTINGS } from './update-modes.ts'

export interface ListenerPlan {
  /** The settings from which it was made. */
  readonly settings: BrokerSettings
  readonly broker: readonly NodeListener[]
  readonly sasl: NodeSasl
  /** By listener name, for accepted connections and for those to that listener of other nodes. */
  readonly tls: ReadonlyMap<string, TlsListenerOptions>
}

interface CurrentListenersOptions {
  readonly cryptography: Cryptography
  /** The static settings, and what follows from them. */
  readonly settings: BrokerSettings
  readonly addresses: ListenAddresses
  readonly place: ClusterPlace
  readonly sasl: NodeSasl
}

/** Whether a plan depends on the setting. */
export function shapesListeners(name: string): boolean {
  return /^(listener|ssl\.|sasl\.)/.test(name) && !LISTENER_LIMITS.includes(generalName(name))
}

export class CurrentListeners {
  readonly #options: CurrentListenersOptions
  readonly #names: Readonly<Record<keyof NodeSecurity, string>>
  #current: ListenerPlan
  /** Until `started`, no broker listener is open. */
  #isStarting = true
  #credentials: NodeSasl

  constructor(options: CurrentListenersOptions) {
    const { place, sasl } = options
    const settings = options.settings.withDynamic(new Map(), new Map())
    this.#options = options
    this.#names = { toBrokers: place.listeners.interBroker, toControllers: controllerListenerNames(settings)[0]! }
    this.#current = { settings, broker: place.listeners.broker, sasl, tls: this.#tlsOf(place) }
    this.#credentials = sasl
  }

  get current(): ListenerPlan {
    return this.#current
  }

  /** How a new connection to another node is secured. */
  securityOf(direction: keyof NodeSecurity): ClientSecurity {
    const tls = this.#current.tls.get(this.#names[direction])
    const sasl = this.#credentials[direction]
    return { ...(tls && { tls }), ...(sasl && { sasl }) }
  }

  /** Checks a request that changes the settings `names`, and would result in `next`. */
  problemOf(next: BrokerSettings, names: readonly string[]): string | undefined {
    const relevant = names.filter(shapesListeners)
    if (relevant.length === 0) return undefined
    const plan = this.plan(next)
    if (typeof plan === 'string') return plan
    const staying = this.#all().filter((each) => !this.#current.broker.includes(each) || plan.broker.includes(each))
    const fixed = relevant.find(
      (name) =>
        staying.some((listener) => name.startsWith(perListenerName(listener.name, ''))) &&
        !STORE_SETTINGS.includes(generalName(name)) &&
        next.texts([name])[0]?.text !== this.#current.settings.texts([name])[0]?.text,
    )
    return (
      fixed && `${fixed} cannot change while its listener is open. Set it in the node's file, and restart the node.`
    )
  }

  /** Returns the plan for these settings, or why the node cannot use them. */
  plan(settings: BrokerSettings): ListenerPlan | string {
    const place = caught(SettingError, () => clusterPlace(settings, this.#options.addresses))
    if (place instanceof SettingError) return place.message
    const sasl = caught(SettingError, () => nodeSasl(settings, place))
    if (sasl instanceof SettingError) return sasl.message
    const problem = this.#endpointProblem(place)
    if (problem !== undefined) return problem
    const tls = new Map<string, TlsListenerOptions>()
    for (const [name, wanted] of this.#tlsOf(place)) {
      const options = this.#renewed(settings, name, wanted)
      if (typeof options === 'string') return `listener ${name}: ${options}`
      tls.set(name, options)
    }
    const broker = place.listeners.broker.map(
      (each) => this.#current.broker.find(({ name }) => name === each.name) ?? { ...each, advertised: undefined },
    )
    return { settings, broker, sasl, tls }
  }

  adopt(plan: ListenerPlan): void {
    this.#current = plan
    if (this.#isStarting) this.#credentials = { ...this.#credentials, toBrokers: plan.sasl.toBrokers }
  }

  /** The broker listeners open with the current plan. */
  started(): void {
    this.#isStarting = false
  }

  #all(): readonly NodeListener[] {
    return [...this.#current.broker, ...this.#options.place.listeners.controller]
  }

  #endpointProblem({ listeners }: ClusterPlace): string | undefined {
    const endpointOf = ({ protocol, listen }: NodeListener) => `${protocol} at ${listen.host}:${listen.port}`
    if (listeners.controllerProtocol !== this.#options.place.listeners.controllerProtocol)
      return 'the protocol of the controller listener cannot change at runtime'
    for (const own of this.#all()) {
      const next = [...listeners.broker, ...listeners.controller].find(({ name }) => name === own.name)
      if (next === undefined && own.advertised !== undefined)
        return `listener ${own.name} is advertised, so it cannot be removed at runtime`
      if (next !== undefined && endpointOf(next) !== endpointOf(own))
        return `listener ${own.name} is ${endpointOf(own)}, which cannot change at runtime`
    }
    return undefined
  }

  #tlsOf({ listeners: { broker, controller, security } }: ClusterPlace): ReadonlyMap<string, TlsListenerOptions> {
    const all = [{ name: this.#names.toControllers, tls: security.toControllers.tls }, ...broker, ...controller]
    return new Map(all.flatMap(({ name, tls }) => (tls === undefined ? [] : [[name, tls] as const])))
  }

  /** A store with a dynamic setting is read again, because its file may have been replaced. */
  #renewed(settings: BrokerSettings, name: string, wanted: TlsListenerOptions): TlsListenerOptions | string {
    const { cryptography, place } = this.#options
    const isOfControllers = controllerListenerNames(settings).includes(name)
    const isServer = place.isController || !isOfControllers
    const previous = this.#isStarting && !isOfControllers ? undefined : this.#current.tls.get(name)
    if (previous === undefined) return cryptography.tlsProblem(wanted, { isServer }) ?? wanted
    const stores = STORE_SETTINGS.map((setting) => perListenerName(name, setting))
    if (![settings, this.#current.settings].some((each) => each.texts(stores)[0]?.source === 2)) return previous
    const options = withStoresOf(previous, wanted)
    const renewal = {
      previous,
      keepsSubject: !settings.ofListener(name, 'ssl.allow.dn.changes'),
      keepsHosts: !settings.ofListener(name, 'ssl.allow.san.changes'),
      isBetweenNodes: isServer && Object.values(this.#names).includes(name),
    }
    // At the start, several renewals may lie between the static stores and the dynamic ones.
    return cryptography.tlsProblem(options, this.#isStarting ? { isServer } : { isServer, renewal }) ?? options
  }
}

const STORE_FIELDS: readonly string[] = [
  'keyStore',
  'key',
  'cert',
  'keyPassword',
  'trustStore',
  'ca',
] satisfies readonly (keyof TlsListenerOptions)[]

function withStoresOf(previous: TlsListenerOptions, wanted: TlsListenerOptions): TlsListenerOptions {
  return Object.fromEntries([
    ...Object.entries(previous).filter(([field]) => !STORE_FIELDS.includes(field)),
    ...Object.entries(wanted).filter(([field]) => STORE_FIELDS.includes(field)),
  ])
}
