/**
 * The listeners of a local cluster with TLS or SASL. Every broker gets the client listeners that a single broker would have.
 *
 * The nodes and `samsa up` itself do not use them, because the settings of a single broker need no credentials or trust store for
 * that. They use two listeners of their own on the loopback address, and log in as a super user that is created for each start.
 */

import { randomUUID } from 'node:crypto'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { endpointsIn, protocolsOf } from '../../broker/config/listener-parsing.ts'
import { controllerListenerNames, isEveryAddress } from '../../broker/config/node-listeners.ts'
import { perListenerName } from '../../broker/config/per-listener.ts'
import type { SettingProblem } from '../../broker/config/setting.ts'
import { type NamedListener, settingsOfListeners } from '../../cluster/brokers/two-listeners.ts'
import { printable } from '../../render/printable.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { LOGIN_MODULES } from '../../wire/sasl/login-modules.ts'
import type { Address } from '../../world/network.ts'
import { wrongUsage } from '../command-error.ts'

type Settings = Readonly<Record<string, string>>

const PROTOCOL_MAP = 'listener.security.protocol.map'
const INTERNAL = 'SAMSA_NODES'
const CONTROLLER = 'CONTROLLER'

/** The settings from which the client listeners are read. */
export const LISTENER_SETTINGS: readonly string[] = [
  'listeners',
  'advertised.listeners',
  PROTOCOL_MAP,
  'controller.listener.names',
]

/** The settings for connections between nodes, which the cluster replaces. */
export const INTER_NODE_SETTINGS: readonly string[] = [
  'inter.broker.listener.name',
  'security.inter.broker.protocol',
  'sasl.mechanism.inter.broker.protocol',
  'sasl.mechanism.controller.protocol',
  'early.start.listeners',
]

/**
 * The client listeners in the settings, or undefined if none has TLS or SASL. An advertised port is 0 unless it is mapped.
 * @throws {CommandError} if they are malformed, because the cluster must not fall back to plaintext.
 */
export function securedListeners(set: Settings): readonly NamedListener[] | undefined {
  if (set['listeners'] === undefined || !/SSL|SASL/i.test(`${set['listeners']} ${set[PROTOCOL_MAP]}`)) return undefined
  const refuse = ({ message }: Pick<SettingProblem, 'message'>): never => {
    throw wrongUsage(printable(message))
  }
  const settings = new BrokerSettings(
    Object.fromEntries(Object.entries(set).filter(([name]) => LISTENER_SETTINGS.includes(name))),
    refuse,
  )
  const ofControllers = controllerListenerNames(settings)
  const endpoints = endpointsIn(settings, 'listeners', refuse)!.filter(({ name }) => !ofControllers.includes(name))
  const protocols = protocolsOf(settings, ofControllers, endpoints, refuse)!
  if (endpoints.every(({ name }) => protocols.get(name) === 'PLAINTEXT')) return undefined
  const listed = settings.isSet('advertised.listeners') ? endpointsIn(settings, 'advertised.listeners', refuse)! : []
  return endpoints.map(({ name, ...listen }) => {
    const protocol =
      protocols.get(name) ?? refuse({ message: `listener ${name} has no protocol; add it to ${PROTOCOL_MAP}` })
    const { host, port } = listed.find((each) => each.name === name) ?? listen
    return {
      name,
      protocol,
      listen,
      advertised: { host: isEveryAddress(host) ? '' : host, port: port === listen.port ? 0 : port },
    }
  })
}

/** The user as which the nodes connect to each other. Its name is random too, so that no client's principal equals it. */
export class NodeUser {
  readonly #username = `samsa-${randomUUID()}`
  readonly #password = randomUUID()

  get security(): ClientSecurity {
    return { sasl: { mechanism: 'PLAIN', username: this.#username, password: this.#password } }
  }

  /** The settings that a node needs on top of the user's settings `set`. */
  settings(set: Settings, listeners: readonly NamedListener[], internal: Address, controller: Address): Settings {
    const username = this.#username
    const password = this.#password
    const protocol = 'SASL_PLAINTEXT' as const
    const module = `${LOGIN_MODULES.PLAIN} required username="${username}" password="${password}" user_${username}="${password}";`
    const sasl = [INTERNAL, CONTROLLER].flatMap((name) => [
      [perListenerName(name, 'sasl.enabled.mechanisms'), 'PLAIN'],
      [perListenerName(name, 'sasl.jaas.config', 'PLAIN'), module],
    ])
    const own = { name: INTERNAL, protocol, listen: internal, advertised: internal }
    const superUsers = [set['super.users'], `User:${username}`].filter(Boolean).join(';')
    return {
      ...settingsOfListeners([...listeners, own], controller, protocol),
      ...Object.fromEntries(sasl),
      ...(set['authorizer.class.name'] && { 'super.users': superUsers }),
      'controller.listener.names': CONTROLLER,
      'inter.broker.listener.name': INTERNAL,
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
    }
  }
}
