/**
 * The settings of a broker with two listeners: one for local programs and other brokers, and one for clients in
 * containers or on other machines. Each client receives the advertised address of the listener that it used.
 */

import type { SecurityProtocol } from '../../broker/config/listener-parsing.ts'
import type { Address } from '../../world/network.ts'
import { endpointOf } from '../endpoint.ts'

/** The listener for remote clients, and its advertised address. Port 0 stands for the port that is bound. */
export type OutsideListener = Pick<NamedListener, 'listen' | 'advertised'>

/** Brokers reach one another through this listener, as by default in Kafka. */
const INSIDE = 'PLAINTEXT'
const CONTROLLER = 'CONTROLLER'
/** The name of the listener for remote clients. */
export const OUTSIDE = 'OUTSIDE'

export interface NamedListener {
  readonly name: string
  readonly listen: Address
  readonly advertised: Address
  /** Default: PLAINTEXT. */
  readonly protocol?: SecurityProtocol
}

/** Returns `listeners` and the related settings, by Kafka's names. `inside` is for this machine. A single node needs no `controller`. */
export function listenerSettings(
  inside: Address,
  further: readonly NamedListener[],
  controller: Address | undefined,
): Readonly<Record<string, string>> {
  return settingsOfListeners(
    [{ name: INSIDE, listen: inside, advertised: inside }, ...further],
    controller,
    'PLAINTEXT',
  )
}

export function settingsOfListeners(
  all: readonly NamedListener[],
  controller: Address | undefined,
  controllerProtocol: SecurityProtocol,
): Readonly<Record<string, string>> {
  const at = (name: string, address: Address): string => `${name}://${endpointOf(address)}`
  const controllers = controller === undefined ? [] : [at(CONTROLLER, controller)]
  const protocols = all.map(({ name, protocol = 'PLAINTEXT' }) => `${name}:${protocol}`)
  return {
    listeners: [...all.map(({ name, listen }) => at(name, listen)), ...controllers].join(','),
    'advertised.listeners': all.map(({ name, advertised }) => at(name, advertised)).join(','),
    'listener.security.protocol.map': [...protocols, `${CONTROLLER}:${controllerProtocol}`].join(','),
  }
}

/** Replaces port 0 in `listeners` with the ports that were bound, so that a restart uses the same ones. */
export function withTakenPorts(listeners: string, taken: ReadonlyMap<string, number>): string {
  return listeners
    .split(',')
    .map((text) => {
      const [, name = '', address = ''] = /^\s*([^:]+):\/\/(.*):0\s*$/.exec(text) ?? []
      const port = taken.get(name.toUpperCase())
      return port === undefined ? text : `${name}://${address}:${port}`
    })
    .join(',')
}
