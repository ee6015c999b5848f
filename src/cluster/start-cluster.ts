/**
 * Starts a cluster in this process: brokers on real sockets, with their data in memory or in a directory. Start here.
 *
 * Every node is both a broker and a controller. The broker is the one that `samsa up` runs. It has Kafka's defaults,
 * except for those in `cluster-defaults.ts`.
 */

import { isEveryAddress } from '../broker/config/node-listeners.ts'
import type { InterceptedRequest, Interception, Interceptor, OnRefusal } from '../broker/handlers/interceptor.ts'
import type { LogLevel } from '../broker/observe/observer.ts'
import { MemoryStorage } from '../real/world.ts'
import type { Address } from '../world/network.ts'
import { ClusterBroker, type ClusterBrokerOptions } from './brokers/cluster-broker.ts'
import { clusterDefaults } from './brokers/cluster-defaults.ts'
import { clusterDirectories } from './brokers/cluster-directories.ts'
import { awaitMetadata } from './brokers/metadata-spread.ts'
import { NetworkCuts } from './brokers/network-cuts.ts'
import { prepareQuorum } from './brokers/prepare-quorum.ts'
import { listenerSettings, OUTSIDE, type OutsideListener } from './brokers/two-listeners.ts'
import { checkFields, checkTexts, type FieldKinds } from './checked-fields.ts'
import { Cluster, type ClusterParts } from './cluster.ts'
import { ClusterError } from './cluster-error.ts'
import { hostOrEndpoint } from './endpoint.ts'
import { ClientRequests, isFromClient } from './requests/client-requests.ts'
import { type ClusterFacts, ScriptedAnswers } from './requests/scripted-answers.ts'
import { type WaitLimits, withWaitLimits } from './requests/wait-limits.ts'
import { ClusterSecurity, INTERNAL } from './security/cluster-security.ts'
import { type BrokerAddresses, securedSettings } from './security/secured-listeners.ts'
import { checkSecurity, type SecurityOptions, securityFields } from './security/security-options.ts'
import type { TopicsToCreate } from './topics/create-topics.ts'

/** The options of `startCluster`. */
export interface ClusterOptions extends WaitLimits, SecurityOptions {
  /** The number of brokers, from 1 to 9. Default 1. */
  readonly brokers?: number
  /**
   * The data directory, which is created if it is missing. The data of an earlier cluster is reused if it had the same
   * number of brokers, and refused otherwise. Several brokers get a folder each: `broker-1` and so on. Default: in
   * memory.
   */
  readonly directory?: string
  /** Topics to create at the start. Existing topics are not changed. Default: none. */
  readonly topics?: TopicsToCreate
  /** Broker settings by Kafka's names, the same for every broker: `{ 'num.partitions': '3' }`. Default: none set. */
  readonly settings?: Readonly<Record<string, string>>
  /** The address to listen on. Default: `127.0.0.1`. */
  readonly host?: string
  /** The port of a single broker. Default 0, which takes a free port. */
  readonly port?: number
  /**
   * `HOST` or `HOST:PORT` by which remote clients reach this machine, such as `host.docker.internal` from a container.
   * Each broker then listens on a second port, on all interfaces: PORT and the following ports, or free ones.
   * `cluster.advertisedBootstrap` lists them. Default: clients run on this machine.
   */
  readonly advertise?: string
  /** Whether each broker serves metrics for Prometheus, on a free port of 127.0.0.1: see `metricsUrl`. Default: false. */
  readonly metrics?: boolean
  /** Receives the brokers' log lines, with the broker's id, or 0 for the schema registry. Default: they are dropped. */
  readonly onLogLine?: (level: LogLevel, message: string, broker: number) => void
}

const BROKERS_MAX = 9
const fields: FieldKinds<ClusterOptions> = {
  brokers: 'a number',
  directory: 'text',
  topics: 'a list or an object',
  settings: 'an object',
  host: 'text',
  port: 'a number',
  advertise: 'text',
  metrics: 'true or false',
  fetchWaitMsMax: 'a number',
  rebalanceTimeoutMsMax: 'a number',
  onLogLine: 'a function',
  ...securityFields,
}

/**
 * Starts a cluster, and resolves when it serves clients and the topics exist. Declare it with `await using`, or `close`
 * it. @throws {ClusterError} with advice
 */
export function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return startTappedCluster(options, new Map())
}

/** Sees a request to the broker with this id before any script does. It may drop the request, or set `onAnswer`. */
export type Tap = (request: InterceptedRequest, broker: number) => Interception | undefined

export interface BrokerPlace {
  readonly port: number
  readonly controllerPort: number
  readonly outside: OutsideListener | undefined
}

/** What a command fixes about its cluster, beyond the options of a test. */
export interface Placement {
  /** The default timeout of `waitForGroup`, in ms. */
  readonly groupWaitMs?: number
  /** The addresses of each broker, instead of the options `port` and `advertise`. Such brokers are `monitored`. */
  readonly places?: readonly BrokerPlace[]
  readonly clusterId?: string | undefined
  /** Sees the requests of every listener. */
  readonly onlooker?: Tap | undefined
  readonly onRefusal?: OnRefusal | undefined
}

/**
 * Starts a cluster whose brokers have a further listener for each tap, by its name. A client that is given the addresses of
 * one listener stays on it, so the tap sees all of that client's requests and no others.
 */
export async function startTappedCluster(
  options: ClusterOptions,
  taps: ReadonlyMap<string, Tap>,
  rulesOf?: ClusterBrokerOptions['rulesOf'],
  { groupWaitMs, places, clusterId, onlooker, onRefusal }: Placement = {},
): Promise<Cluster> {
  checkOptions(options)
  const { brokers: count = 1, directory, host = '127.0.0.1', port = 0 } = options
  const outside = outsideOf(options)
  const directories = directoriesOf(directory, count)
  // Only the brokers need to reach the controllers.
  const inside = isEveryAddress(host) ? '127.0.0.1' : host
  const ports = places?.map(({ controllerPort }) => controllerPort)
  const quorum = count === 1 ? undefined : await prepareQuorum({ host: inside, count, directories, ports })
  const security = new ClusterSecurity(
    options,
    [host, outside?.host ?? host].filter((each) => !isEveryAddress(each)),
  )
  const shift = { aheadMs: 0 }
  const facts = (listener: string): ClusterFacts => ({
    brokers: brokers.flatMap((broker) => {
      const address = broker.addressAt(listener)
      return address === undefined ? [] : [{ nodeId: broker.id, ...address, rack: null }]
    }),
    clusterId: brokers[0]!.clusterId,
    controllerId: brokers[0]!.id,
  })
  const requests = new ClientRequests()
  const scripts = new ScriptedAnswers(facts, requests)
  const cuts = new NetworkCuts(
    Array.from({ length: count }, (_, index) => index + 1),
    ({ port: at }) =>
      quorum?.controllerAt(at) ?? brokers.find((each) => (each.addressAt(INTERNAL) ?? each.address).port === at)?.id,
  )
  const brokers: readonly ClusterBroker[] = Array.from({ length: count }, (_, index) => {
    const id = index + 1
    const internal = { host: inside, port: 0 }
    const place = places?.[index] ?? { port, outside: outside && portsFrom(outside, index) }
    const further = [
      ...(place.outside === undefined ? [] : [{ name: OUTSIDE, ...place.outside }]),
      ...[...taps.keys()].map((name) => tapListener(name, internal)),
    ]
    const addresses = { listen: { host, port: place.port }, further, internal, controller: quorum?.controllerOf(id) }
    return new ClusterBroker({
      id,
      shift,
      cuts,
      rulesOf,
      onRefusal,
      clusterId: clusterId ?? quorum?.clusterId,
      isClusterNew: quorum?.isNew ?? true,
      hasMetrics: options.metrics === true,
      isMonitored: places !== undefined,
      listen: addresses.listen,
      scramUsers: security.scramUsers,
      directory: directories[index] ?? new MemoryStorage(),
      settings: { ...clusterDefaults(count), ...quorum?.settingsOf(id), ...ownSettings(security, addresses, options) },
      intercept: tapped(
        id,
        (listener) => taps.get(listener) ?? onlooker,
        interceptor(id, { scripts, requests }, options),
      ),
      onLogLine: (level, message) => options.onLogLine?.(level, message, id),
    })
  })
  return started({ brokers, scripts, requests, shift, cuts, security, groupWaitMs }, options)
}

function tapListener(name: string, address: Address) {
  return { name, listen: address, advertised: address }
}

/** The settings for a broker's listeners, and those of the test. */
function ownSettings(security: ClusterSecurity, addresses: BrokerAddresses, { settings = {} }: ClusterOptions) {
  if (security.isOn) return securedSettings(security, addresses, settings)
  const { listen, further, internal, controller } = addresses
  if (further.length === 0) return settings
  return { ...listenerSettings({ host: internal.host, port: listen.port }, further, controller), ...settings }
}

async function started(
  parts: Omit<ClusterParts, 'stopsCleanly' | 'createsTopics' | 'log'>,
  options: ClusterOptions,
): Promise<Cluster> {
  const { brokers } = parts
  const { directory, topics = [], acls = [] } = options
  const stopsCleanly = directory !== undefined
  const createsTopics = options.settings?.['auto.create.topics.enable']?.trim().toLowerCase() !== 'false'
  try {
    await Promise.all(brokers.map((broker) => broker.start()))
    // The first broker to be ready may not yet know the last, or the groups and partitions that it leads.
    await awaitMetadata(brokers)
  } catch (error) {
    for (const broker of brokers) broker.kill()
    throw error
  }
  const log = (level: LogLevel, message: string) => options.onLogLine?.(level, `schema registry: ${message}`, 0)
  const cluster = new Cluster({ ...parts, stopsCleanly, createsTopics, log })
  try {
    await cluster.createTopics(topics)
    await cluster.createAcls(acls)
    return cluster
  } catch (error) {
    await cluster.close()
    throw error
  }
}

function checkOptions(options: ClusterOptions): void {
  checkFields(options, 'the options object of startCluster', fields)
  const { brokers = 1, port = 0, settings = {} } = options
  checkTexts(settings, 'the settings')
  checkSecurity(options, settings)
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > BROKERS_MAX) {
    throw new ClusterError(`a cluster has 1 to ${BROKERS_MAX} brokers, not ${brokers}`)
  }
  if (port !== 0 && brokers > 1) throw new ClusterError('port can only be set for a single broker; leave it out')
  if (brokers > 1 && settings['listeners'] !== undefined) {
    throw new ClusterError(
      'listeners can only be set for a single broker; use advertise to give several brokers a second listener',
    )
  }
  for (const name of ['fetchWaitMsMax', 'rebalanceTimeoutMsMax'] as const) {
    if ((options[name] ?? 1) < 1) throw new ClusterError(`${name} must be at least 1, not ${options[name]}`)
  }
}

function interceptor(
  id: number,
  { scripts, requests }: Pick<ClusterParts, 'scripts' | 'requests'>,
  limits: WaitLimits,
): Interceptor {
  return (request) => {
    const scripted = scripts.intercept(request, id)
    if (!isFromClient(request)) return scripted
    requests.count(request)
    return withWaitLimits(request, scripted, limits)
  }
}

function tapped(id: number, tapOf: (listener: string) => Tap | undefined, next: Interceptor): Interceptor {
  return (request) => {
    const first = tapOf(request.context.listener)?.(request, id)
    if (first === undefined) return next(request)
    return first.carriedOut ? { ...first, ...next({ ...request, body: first.body ?? request.body }) } : first
  }
}

/** The address that is advertised to remote clients, if there is one. @throws {ClusterError} */
function outsideOf({ advertise, settings = {} }: ClusterOptions): Address | undefined {
  if (advertise === undefined) return undefined
  const address = hostOrEndpoint(advertise)
  if (address === undefined) {
    throw new ClusterError(`advertise is HOST or HOST:PORT, such as host.docker.internal, not ${advertise}`)
  }
  const other = ['listeners', 'advertised.listeners'].find((name) => settings[name] !== undefined)
  if (other !== undefined) throw new ClusterError(`advertise and ${other} cannot be combined; leave one of them out`)
  return address
}

/** The outside listener of the broker with this index. The brokers take consecutive ports, or free ones. */
function portsFrom({ host, port: first }: Address, index: number): OutsideListener {
  const port = first === 0 ? 0 : first + index
  return { listen: { host: '', port }, advertised: { host, port } }
}

/** Returns no directories for a cluster in memory. */
function directoriesOf(directory: string | undefined, count: number): readonly string[] {
  if (directory === undefined) return []
  return count === 1 ? [directory] : clusterDirectories(directory, count)
}
