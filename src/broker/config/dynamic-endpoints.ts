/**
 * The broker listeners that result from a node's file and its dynamic `listeners` and `listener.security.protocol.map`.
 *
 * A node registers its advertised listeners and its controller listeners, so the file alone decides their addresses and protocols. The
 * dynamic settings decide which other listeners there are. They repeat the file's listeners, and that copy is outdated after an edit.
 */

import type { BrokerSettings } from './broker-settings.ts'
import type { ClusterPlace } from './cluster-settings.ts'
import { type Endpoint, endpointsIn, protocolsOf } from './listener-parsing.ts'
import { controllerListenerNames, type NodeListener } from './node-listeners.ts'
import type { ReportProblem } from './setting.ts'

const PROTOCOL_MAP = 'listener.security.protocol.map'
export const ENDPOINT_SETTINGS = ['listeners', PROTOCOL_MAP] as const

/** Returns the listeners, or why the settings name none. A listener of the file or of `current` that is unchanged keeps its identity. */
export function brokerListenersOf(
  settings: BrokerSettings,
  { isBroker, listeners: { broker: ofFile } }: ClusterPlace,
  current: readonly NodeListener[],
): readonly NodeListener[] | string {
  if (!isBroker || !ENDPOINT_SETTINGS.some((name) => isDynamic(settings, name))) return ofFile
  const problems: string[] = []
  const report: ReportProblem = ({ message }) => void problems.push(message)
  const controllerNames = controllerListenerNames(settings)
  const endpoints = isDynamic(settings, 'listeners')
    ? endpointsIn(settings, 'listeners', report)
    : ofFile.map(endpointOf)
  const protocols = endpoints && protocolsOf(settings, controllerNames, endpoints, report)
  if (endpoints === undefined || protocols === undefined) return problems[0]!
  const advertised = ofFile.filter((listener) => listener.advertised !== undefined)
  const missing = advertised.find(({ name }) => !endpoints.some((endpoint) => endpoint.name === name))
  if (missing !== undefined)
    return `the node's file advertises listener ${missing.name}, which the dynamic listeners lack`
  const listeners: NodeListener[] = []
  for (const { name, host, port } of endpoints.filter((each) => !controllerNames.includes(each.name))) {
    const fixed = advertised.find((listener) => listener.name === name)
    const protocol = fixed?.protocol ?? protocols.get(name)
    if (protocol === undefined) return `listener ${name} has no protocol in ${PROTOCOL_MAP}`
    const wanted = { name, protocol, listen: { host, port }, advertised: undefined }
    const isSame = (other: NodeListener) =>
      other.protocol === protocol && textOf(endpointOf(other)) === textOf(endpointOf(wanted))
    listeners.push(fixed ?? ofFile.find(isSame) ?? current.find(isSame) ?? wanted)
  }
  return listeners
}

/** The true values of those dynamic `ENDPOINT_SETTINGS` that do not describe `all` the listeners of the node. */
export function correctedEndpoints(
  settings: BrokerSettings,
  all: readonly NodeListener[],
): ReadonlyMap<string, string> {
  const corrected = new Map<string, string>()
  const ignore = () => undefined
  if (isDynamic(settings, 'listeners')) {
    const listed = endpointsIn(settings, 'listeners', ignore)?.map(textOf) ?? []
    // A single node may have a controller listener that its file does not list.
    const isListed = ({ name }: NodeListener) =>
      !controllerListenerNames(settings).includes(name) ||
      String(settings.valueAtStart('listeners')).toUpperCase().includes(`${name}://`)
    const actual = all.filter(isListed).map((listener) => textOf(endpointOf(listener)))
    if (listed.toSorted().join() !== actual.toSorted().join()) corrected.set('listeners', actual.join())
  }
  if (isDynamic(settings, PROTOCOL_MAP)) {
    const listed = protocolsOf(settings, [], [], ignore) ?? new Map()
    const actual = new Map([...listed, ...all.map(({ name, protocol }) => [name, protocol] as const)])
    if (all.some(({ name, protocol }) => listed.get(name) !== protocol))
      corrected.set(PROTOCOL_MAP, [...actual].map((pair) => pair.join(':')).join())
  }
  return corrected
}

function isDynamic(settings: BrokerSettings, name: string): boolean {
  return settings.texts([name])[0]?.source === 2
}

function endpointOf({ name, listen }: NodeListener): Endpoint {
  return { name, host: listen.host, port: listen.port }
}

function textOf({ name, host, port }: Endpoint): string {
  return `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`
}
