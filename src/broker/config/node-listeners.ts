/**
 * The listeners of a node: the addresses that it binds, and those that it advertises. The validation follows Kafka's rules.
 *
 * A broker without `listeners` has one listener, at the address that it was started with. Unlike in Kafka, a single
 * node needs no controller listener.
 */

import type { Address } from '../../world/network.ts'
import type { TlsListenerOptions } from '../../world/tls.ts'
import type { BrokerSettings } from './broker-settings.ts'
import type { SecurityProtocol } from './listener-parsing.ts'
import { type Endpoint, endpointsIn, namesIn, protocolsOf } from './listener-parsing.ts'
import { CONTROLLER_LISTENER } from './listener-settings.ts'
import { type NodeSecurity, securityToward } from './node-security.ts'
import type { ReportProblem, SettingProblem } from './setting.ts'
import { listenerTls } from './tls-options.ts'

export interface NodeListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  readonly tls?: TlsListenerOptions | undefined
  /** An empty host means all interfaces, and port 0 a free port. */
  readonly listen: Address
  /**
   * Undefined if the listener is not advertised. Until the node has opened the listener, an empty host stands for the name of this
   * machine, and port 0 for the port that it gets.
   */
  readonly advertised: { host: string; port: number } | undefined
}

/** An open listener. */
export interface OpenListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  /** The configured host and the bound port. */
  readonly bound: Address
  /** Undefined if the listener is not advertised. */
  readonly advertised: Address | undefined
}

export interface NodeListeners {
  /** For clients and other brokers. Empty on a controller-only node. */
  readonly broker: readonly NodeListener[]
  /** For controllers, and for the brokers' requests to them. Empty if `listeners` has no controller listener. */
  readonly controller: readonly NodeListener[]
  /** The name of the listener that brokers use to connect to each other. */
  readonly interBroker: string
  /** The protocol of the first controller listener, even if this node does not have that listener in `listeners`. */
  readonly controllerProtocol: SecurityProtocol
  readonly security: NodeSecurity
}

export interface Roles {
  readonly isBroker: boolean
  readonly isController: boolean
}

/**
 * Resolves the listener settings and reports every conflict among them. `listen` is the address of a broker without `listeners`.
 * `voter` is the node's address in `controller.quorum.voters`. Returns undefined if a setting cannot be parsed.
 */
export function nodeListeners(
  settings: BrokerSettings,
  roles: Roles & { readonly voter?: Address | undefined },
  listen: Address,
  report: ReportProblem,
): NodeListeners | undefined {
  const controllerNames = controllerListenerNames(settings)
  const isGiven = settings.isSet('listeners')
  const isAdvertised = settings.isSet('advertised.listeners')
  const endpoints = isGiven ? endpointsIn(settings, 'listeners', report) : roles.isBroker ? [listenerAt(listen)] : []
  const listed = isAdvertised ? endpointsIn(settings, 'advertised.listeners', report) : []
  const protocols = protocolsOf(settings, controllerNames, endpoints ?? [], report)
  if (endpoints === undefined || listed === undefined || protocols === undefined) return undefined
  const advertised = isAdvertised ? listed : undefined
  const isForController = ({ name }: Endpoint): boolean => controllerNames.includes(name)
  // A listener without a protocol is reported below.
  const protocolOf = (name: string): SecurityProtocol => protocols.get(name) ?? 'PLAINTEXT'
  const withAddress = (endpoint: Endpoint): NodeListener => ({
    name: endpoint.name,
    protocol: protocolOf(endpoint.name),
    tls: listenerTls(settings, endpoint.name, protocolOf(endpoint.name)),
    listen: isGiven ? { host: endpoint.host, port: endpoint.port } : listen,
    advertised: advertisedAddress(
      endpoint,
      advertised,
      isForController(endpoint),
      endpoint.name === controllerNames[0] ? roles.voter : undefined,
    ),
  })
  const forClients = endpoints.filter((endpoint) => !isForController(endpoint))
  const broker = forClients.map(withAddress)
  checkPorts(endpoints, report)
  const doNamesMatch = !roles.isBroker || checkNames(endpoints, listed, report)
  const interBroker = interBrokerListener(settings, protocols, report)
  const used = [...endpoints, ...listed].map(({ name }) => name)
  if (roles.isBroker && interBroker !== undefined) used.push(interBroker)
  const protocolProblems = [...new Set(used)].flatMap((name) => protocolProblem(name, protocols) ?? [])
  for (const problem of protocolProblems) report(problem)
  if (isGiven) checkRoles(settings, roles, endpoints, report)
  checkHosts(advertised, forClients, report)
  if (interBroker === undefined) return undefined
  // The fix for a wrong name usually changes the inter-broker listener too.
  if (roles.isBroker && doNamesMatch) checkInterBroker(interBroker, broker, report)
  const controllerProtocol = protocolOf(controllerNames[0]!)
  const security = {
    toBrokers: securityToward(settings, interBroker, protocolOf(interBroker)),
    toControllers: securityToward(settings, controllerNames[0]!, controllerProtocol),
  }
  const controller = endpoints.filter(isForController).map(withAddress)
  return { broker, controller, interBroker, controllerProtocol, security }
}

/** The names of the controller listeners. Nodes use the first one to connect to a controller. */
export function controllerListenerNames(settings: BrokerSettings): readonly string[] {
  const names = namesIn(settings.value('controller.listener.names'))
  return names.length === 0 ? [CONTROLLER_LISTENER] : names
}

/** Whether a host is a wildcard address, which a server can bind but a client cannot connect to. */
export function isEveryAddress(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::'
}

/** Whether only programs on this machine can connect to a host. */
export function isThisMachine(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host)
}

/** The only listener of a broker without `listeners`. */
function listenerAt({ host, port }: Address): Endpoint {
  return { name: 'PLAINTEXT', host: isEveryAddress(host) ? '' : host, port }
}

/** Two listeners may share a port if one has an IPv4 address and the other an IPv6 address. */
function checkPorts(endpoints: readonly Endpoint[], report: ReportProblem): void {
  for (const port of new Set(endpoints.map((endpoint) => endpoint.port))) {
    const sharing = port === 0 ? [] : endpoints.filter((other) => other.port === port)
    const families = new Set(sharing.map(({ host }) => familyOf(host)))
    if (sharing.length <= 1 || (sharing.length === 2 && families.size === 2 && !families.has('none'))) continue
    const names = sharing.map(({ name }) => name).join(' and ')
    const message = `listeners: ${names} have the same port ${port}; each needs its own, unless one has an IPv4 address and the other an IPv6 address`
    report({ kind: 'conflict', setting: 'listeners', message })
  }
}

function familyOf(host: string): 4 | 6 | 'none' {
  if (host.includes(':')) return 6
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(host) ? 4 : 'none'
}

function protocolProblem(name: string, protocols: ReadonlyMap<string, SecurityProtocol>): SettingProblem | undefined {
  if (protocols.has(name)) return undefined
  const setting = 'listener.security.protocol.map'
  const message = `listener ${name} has no protocol: add ${name}:PLAINTEXT to ${setting}, which must list every listener`
  return { kind: 'conflict', setting, message }
}

/** Checks that the node has the listeners that its roles need, and no others. */
function checkRoles(
  settings: BrokerSettings,
  { isBroker, isController }: Roles,
  endpoints: readonly Endpoint[],
  report: ReportProblem,
): void {
  const conflict = (message: string): void => report({ kind: 'conflict', setting: 'listeners', message })
  const controllerNames = controllerListenerNames(settings)
  const list = controllerNames.join(', ')
  const missing = controllerNames.find((name) => !endpoints.some((endpoint) => endpoint.name === name))
  if (!isController && endpoints.some(({ name }) => controllerNames.includes(name))) {
    conflict(
      `listeners has the controller listener ${list}, but this node is only a broker; remove it, or add controller to process.roles`,
    )
  }
  if (!isBroker && endpoints.some(({ name }) => !controllerNames.includes(name))) {
    conflict(`a controller-only node can only have the listeners in controller.listener.names (${list})`)
  }
  const isAlone = settings.value('controller.quorum.voters') === '' && !settings.isSet('controller.listener.names')
  if (isController && missing !== undefined && !isAlone) {
    conflict(
      `listeners has no ${missing}, the controller listener; add ${missing}://HOST:PORT, or name another listener in controller.listener.names`,
    )
  }
}

/** Returns whether every advertised listener exists. */
function checkNames(endpoints: readonly Endpoint[], advertised: readonly Endpoint[], report: ReportProblem): boolean {
  const names = endpoints.map(({ name }) => name)
  const unknown = advertised.filter(({ name }) => !names.includes(name))
  for (const { name } of unknown) {
    const message = `advertised.listeners has ${name}, which is not in listeners (${names.join(', ')}); use the same names in both`
    report({ kind: 'conflict', setting: 'advertised.listeners', message })
  }
  return unknown.length === 0
}

/** A wildcard address must not be advertised. */
function checkHosts(
  advertised: readonly Endpoint[] | undefined,
  listening: readonly Endpoint[],
  report: ReportProblem,
): void {
  for (const { name, host, port } of advertised ?? listening) {
    if (host === '' || !isEveryAddress(host)) continue
    const message =
      advertised === undefined
        ? `listener ${name} would advertise ${host}, which clients cannot connect to; set advertised.listeners=${name}://HOST:${port} with a host that they can reach`
        : `advertised.listeners: clients cannot connect to ${host}; give ${name} a host that they can reach`
    report({ kind: 'conflict', setting: advertised === undefined ? 'listeners' : 'advertised.listeners', message })
  }
}

function advertisedAddress(
  { name, host, port }: Endpoint,
  advertised: readonly Endpoint[] | undefined,
  isForController: boolean,
  voter: Address | undefined,
): NodeListener['advertised'] {
  const listed = advertised?.find((endpoint) => endpoint.name === name)
  if (listed !== undefined) return { host: listed.host, port: listed.port === 0 ? port : listed.port }
  // `advertised.listeners` may omit a broker listener. Controller listeners are always advertised.
  if (advertised !== undefined && !isForController) return undefined
  if (!isEveryAddress(host)) return { host, port }
  return voter === undefined || isEveryAddress(voter.host) ? { host: '', port } : { ...voter }
}

/** Returns undefined after it has reported a problem. */
function interBrokerListener(
  settings: BrokerSettings,
  protocols: ReadonlyMap<string, SecurityProtocol>,
  report: ReportProblem,
): string | undefined {
  const setting = 'inter.broker.listener.name'
  const [name] = namesIn(settings.value(setting))
  if (name === undefined) return settings.value('security.inter.broker.protocol')
  const isSetTwice = settings.isSet('security.inter.broker.protocol')
  if (!isSetTwice && protocols.has(name)) return name
  const message = isSetTwice
    ? `only one of ${setting} and security.inter.broker.protocol can be set`
    : `${setting} is ${name}, which listener.security.protocol.map does not have`
  report({ kind: 'conflict', setting, message })
  return undefined
}

function checkInterBroker(name: string, listeners: readonly NodeListener[], report: ReportProblem): void {
  const names = listeners.flatMap((listener) => (listener.advertised === undefined ? [] : [listener.name]))
  if (names.includes(name)) return
  const message =
    names.length === 0
      ? 'a broker needs a listener for clients besides the controller listener, in listeners and in advertised.listeners'
      : `brokers connect to each other through the listener ${name}, which is not advertised; set inter.broker.listener.name to one of ${names.join(', ')}`
  report({ kind: 'conflict', message })
}
