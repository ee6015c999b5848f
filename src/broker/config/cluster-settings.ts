/**
 * A node's place in its cluster: its roles, its listeners, and the voters of the quorum with their addresses. They come
 * from `process.roles` and `controller.quorum.voters` (`1@host:9093,2@host:9093,3@host:9093`). A node of a dynamic quorum has
 * `controller.quorum.bootstrap.servers` instead, and learns the voters from the metadata log.
 */

import type { Address } from '../../world/network.ts'
import { checkAuthorizer } from './authorizer-settings.ts'
import type { BrokerSettings } from './broker-settings.ts'
import type { SecurityProtocol } from './listener-parsing.ts'
import {
  controllerListenerNames,
  isEveryAddress,
  type NodeListener,
  type NodeListeners,
  nodeListeners,
  type Roles,
} from './node-listeners.ts'
import { type ReportProblem, SettingError, type SettingProblem } from './setting.ts'
import { checkListenerTls, listenerTls } from './tls-options.ts'

const BOOTSTRAP_SERVERS = 'controller.quorum.bootstrap.servers'

export interface ClusterPlace {
  readonly nodeId: number
  readonly isController: boolean
  readonly isBroker: boolean
  /**
   * The static voters by node id, ascending; none if the node must learn them. A single node is its own voter, and has an address
   * only if it has a controller listener.
   */
  readonly voters: ReadonlyMap<number, Address | undefined>
  readonly bootstrapServers: readonly Address[]
  /** Whether the settings are those of a dynamic quorum. If they name only this node, it is its own voter until it knows better. */
  readonly isDynamic: boolean
  readonly listeners: NodeListeners
}

/** The addresses to bind if the settings name none. */
export interface ListenAddresses {
  /** Default: port 9092 on all interfaces, as in Kafka. */
  readonly listen?: Address
  /** Default: this node's address in `controller.quorum.voters`. A single node needs none. */
  readonly controllerListen?: Address | undefined
}

/** Resolves the roles, listeners and voters of a node. @throws {SettingError} with every conflict among them. */
export function clusterPlace(settings: BrokerSettings, addresses: ListenAddresses = {}): ClusterPlace {
  const problems: SettingProblem[] = []
  const place = resolvePlace(settings, addresses, (problem) => problems.push(problem))
  if (place === undefined || problems.length > 0) throw new SettingError(problems)
  return place
}

/** The problems for which `clusterPlace` would throw. */
export function placeProblems(settings: BrokerSettings): readonly SettingProblem[] {
  const problems: SettingProblem[] = []
  resolvePlace(settings, {}, (problem) => problems.push(problem))
  return problems
}

function resolvePlace(
  settings: BrokerSettings,
  { listen = { host: '', port: 9092 }, controllerListen }: ListenAddresses,
  report: ReportProblem,
): ClusterPlace | undefined {
  const nodeId = settings.value('node.id')
  const roles = settings.value('process.roles').split(',')
  const place = { nodeId, isController: roles.includes('controller'), isBroker: roles.includes('broker') }
  const text = settings.value('controller.quorum.voters')
  const listed = parseVoters(text, report)
  const servers = settings.value(BOOTSTRAP_SERVERS)
  // Static voters do not depend on the bootstrap servers.
  const bootstrapServers = parseServers(servers, text === '' ? report : () => undefined)
  if (listed !== undefined && (text !== '' || servers === '')) checkVoters(listed, place, report)
  const given = nodeListeners(settings, { ...place, voter: listed?.get(nodeId) }, listen, report)
  if (given === undefined || listed === undefined) return undefined
  const isAlone = listed.size === 0 && (servers === '' || isOwn(bootstrapServers, given))
  const voters = isAlone ? new Map([[nodeId, given.controller[0]?.advertised]]) : listed
  const address = voters.size === 0 ? controllerListen : voters.get(nodeId)
  const controller =
    given.controller.length > 0 || !place.isController
      ? given.controller
      : unlistedController(settings, given.controllerProtocol, controllerListen ?? address, address)
  if (place.isController && voters.size === 0 && controller.length === 0) {
    const message = `a controller with ${BOOTSTRAP_SERVERS} needs a listener; add ${controllerListenerNames(settings)[0]}://HOST:PORT to listeners`
    report({ kind: 'conflict', setting: 'listeners', message })
  }
  if (settings.value('authorizer.class.name') !== '') {
    const controllerNames = controllerListenerNames(settings)
    const superUsers = settings.value('super.users')
    const earlyListeners = settings.value('early.start.listeners')
    const listeners = [...given.broker.map(({ name }) => name), ...controllerNames]
    const quorumListener = place.isController && voters.size !== 1 ? controllerNames[0] : undefined
    checkAuthorizer({ superUsers, earlyListeners, listeners, quorumListener }, report)
  }
  for (const listener of [...given.broker, ...controller]) checkListenerTls(settings, listener, report)
  return {
    ...place,
    voters,
    bootstrapServers,
    isDynamic: text === '' && servers !== '',
    listeners: { ...given, controller },
  }
}

/** The advertised address of this node's controller listener. Undefined for a single node without one. */
export function ownControllerAddress({ nodeId, voters, listeners }: ClusterPlace): Address | undefined {
  return voters.get(nodeId) ?? listeners.controller[0]?.advertised
}

/** Whether the settings name no controller but this node. */
export function isOnlyController({ isController, voters }: ClusterPlace): boolean {
  return isController && voters.size === 1
}

/** Whether the settings make this node a voter, of a quorum that may have others. */
export function mayHaveFellowVoters({ isController, isDynamic, voters }: ClusterPlace): boolean {
  return isController && voters.size > (isDynamic ? 0 : 1)
}

/** The controller listener of a node whose `listeners` does not include one. */
function unlistedController(
  settings: BrokerSettings,
  protocol: SecurityProtocol,
  listen: Address | undefined,
  advertised: Address | undefined,
): readonly NodeListener[] {
  const name = controllerListenerNames(settings)[0]!
  const tls = listenerTls(settings, name, protocol)
  return listen === undefined ? [] : [{ name, protocol, tls, listen, advertised: advertised && { ...advertised } }]
}

/** Checks that exactly the controllers are voters. No voters at all means that this node is the only one. */
function checkVoters(
  voters: ReadonlyMap<number, Address>,
  { nodeId, isController }: Roles & Pick<ClusterPlace, 'nodeId'>,
  report: ReportProblem,
): void {
  const setting = 'controller.quorum.voters'
  if (isController === (voters.size === 0 || voters.has(nodeId))) return
  const ids = [...voters.keys()].join(', ')
  const message = isController
    ? `node ${nodeId} is a controller, but ${setting} lists only ${ids}; add ${nodeId}@HOST:PORT, or remove controller from process.roles`
    : voters.size === 0
      ? `a broker-only node needs ${setting} or ${BOOTSTRAP_SERVERS} to find the controllers`
      : `node ${nodeId} is in ${setting}, but is not a controller; add controller to process.roles, or use another node.id`
  report({ kind: 'conflict', setting, message })
}

/** The valid entries of a `HOST:PORT` list. As in Kafka, a listener's name before an entry is ignored. */
function parseServers(text: string, report: ReportProblem): readonly Address[] {
  return (text === '' ? [] : text.split(',')).flatMap((part) => {
    const [, host, port] = /^\s*(?:\w+:\/\/)?\[?([^@\s\]/]+?)\]?:(\d{1,5})\s*$/.exec(part) ?? []
    if (host !== undefined && Number(port) <= 65_535) return [{ host, port: Number(port) }]
    const message = `${BOOTSTRAP_SERVERS}: ${part.trim() || 'an empty entry'} is not of the form HOST:PORT`
    report({ kind: 'invalid', setting: BOOTSTRAP_SERVERS, message })
    return []
  })
}

/** Whether there is exactly one server, which the settings show to be this node's own controller. */
function isOwn(servers: readonly Address[], { broker, controller }: NodeListeners): boolean {
  if (servers.length !== 1 || servers[0]!.port !== controller[0]?.listen.port) return false
  const { host } = servers[0]!
  const own = [...broker, ...controller].flatMap((each) => [each.listen.host, each.advertised?.host])
  return isEveryAddress(host) || /^(localhost|127\..*|::1)$/.test(host) || own.includes(host)
}

/** The voters in ascending order of their ids. Returns undefined after it has reported what is malformed. */
function parseVoters(text: string, report: ReportProblem): ReadonlyMap<number, Address> | undefined {
  const setting = 'controller.quorum.voters'
  const voters = new Map<number, Address>()
  const messages: string[] = []
  for (const part of text === '' ? [] : text.split(',')) {
    const [, id, host, port] = /^\s*(\d{1,9})@\[?([^@\s\]]+?)\]?:(\d{1,5})\s*$/.exec(part) ?? []
    if (host === undefined || Number(port) > 65_535 || Number(port) === 0) {
      messages.push(`${setting}: ${part.trim() || 'an empty entry'} is not of the form ID@HOST:PORT`)
    } else if (voters.has(Number(id))) messages.push(`${setting} names node ${Number(id)} twice`)
    else voters.set(Number(id), { host, port: Number(port) })
  }
  for (const message of messages) report({ kind: 'invalid', setting, message })
  return messages.length === 0 ? new Map([...voters].sort(([a], [b]) => a - b)) : undefined
}
