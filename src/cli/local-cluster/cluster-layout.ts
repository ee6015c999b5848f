/**
 * The addresses of a local cluster's brokers. Each listener has a range with one port for each broker, and the ranges follow each
 * other: first those for clients, then that of the controllers. If clients must authenticate or may connect from other hosts, a
 * last range serves the brokers and this machine, so that they depend on neither credentials nor advertised addresses.
 */

import { isEveryAddress } from '../../broker/config/node-listeners.ts'
import { freePorts, ownName } from '../../cluster/brokers/prepare-quorum.ts'
import { listenerSettings, type NamedListener, OUTSIDE } from '../../cluster/brokers/two-listeners.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { NodeUser, securedListeners } from './secured-listeners.ts'

export interface LayoutOptions {
  /** The number of brokers, 1 to 9. */
  readonly brokers: number
  readonly host: string
  /** The first port. 0 picks free ones. */
  readonly port: number
  /**
   * The advertised address of the first broker. The others advertise the following ports; port 0 means each broker's
   * listening port.
   */
  readonly advertise?: Address | undefined
  /** Broker settings by Kafka's names. Listeners with TLS or SASL take the place of the three options above. */
  readonly set: Readonly<Record<string, string>>
}

export interface BrokerLayout {
  /** The listeners for clients. */
  readonly listeners: readonly NamedListener[]
  /** The address at which this process reaches the broker. */
  readonly address: Address
  readonly controllerAddress: Address
  /** How this process connects to these two addresses. */
  readonly security: ClientSecurity
  /** The settings of the listeners. Empty if `address` is the only one for clients and brokers. */
  readonly settings: Readonly<Record<string, string>>
}

/** The ports that the cluster needs. */
export function portRange(options: LayoutOptions): { readonly first: number; readonly count: number } {
  const { forClients, hasInternal } = listenersOf(options)
  return { first: forClients[0]!.listen.port, count: options.brokers * (forClients.length + (hasInternal ? 2 : 1)) }
}

/** @throws {ClusterError} if the ports are not free. */
export async function clusterLayout(options: LayoutOptions): Promise<readonly BrokerLayout[]> {
  const { brokers, host, set } = options
  const { forClients, hasInternal, isSecured } = listenersOf(options)
  const { first, count } = portRange(options)
  const ports = await freePorts(forClients[0]!.listen.host, count, first)
  const machine = forClients.some(({ advertised }) => advertised.host === '') ? await ownName() : ''
  // Only this machine needs to reach the controllers.
  const inside = isSecured || isEveryAddress(host) ? '127.0.0.1' : host
  const user = isSecured ? new NodeUser() : undefined
  return Array.from({ length: brokers }, (_, index) => {
    const portIn = (range: number): number => ports[range * brokers + index]!
    const listeners = forClients.map(({ listen, advertised, ...named }, range) => ({
      ...named,
      listen: { host: listen.host, port: portIn(range) },
      advertised: {
        host: advertised.host || machine,
        port: advertised.port === 0 ? portIn(range) : advertised.port + index,
      },
    }))
    const controllerAddress = { host: inside, port: portIn(listeners.length) }
    const address = { host: inside, port: portIn(hasInternal ? listeners.length + 1 : 0) }
    const settings =
      user?.settings(set, listeners, address, controllerAddress) ??
      (hasInternal ? listenerSettings(address, listeners, controllerAddress) : {})
    return { listeners, address, controllerAddress, security: user?.security ?? {}, settings }
  })
}

function listenersOf({ host, port, advertise, set }: LayoutOptions) {
  const secured = securedListeners(set)
  const advertised = advertise ?? { host: isEveryAddress(host) ? '' : host, port: 0 }
  const forClients: readonly NamedListener[] = secured ?? [{ name: OUTSIDE, listen: { host, port }, advertised }]
  const isSecured = secured !== undefined
  return { forClients, isSecured, hasInternal: isSecured || isEveryAddress(host) || advertise !== undefined }
}
