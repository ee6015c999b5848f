/**
 * The listener settings and their syntax: `NAME://HOST:PORT,…` for addresses and `NAME:PROTOCOL,…` for security
 * protocols. `node-listeners.ts` resolves and validates them.
 */

import type { BrokerSettings } from './broker-settings.ts'
import type { ReportProblem } from './setting.ts'

/** The default of `controller.listener.names`. Kafka has none. */
export const CONTROLLER_LISTENER = 'CONTROLLER'

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof PROTOCOLS)[number]

export const listenerSettings = {
  listeners: {
    type: 'list',
    default: 'PLAINTEXT://:9092',
    isDefaultHidden: true,
    doc: 'The addresses to listen on, as NAME://HOST:PORT,… An empty host means all interfaces. If not set, there is one PLAINTEXT listener at --host and --port.',
  },
  'advertised.listeners': {
    type: 'list',
    default: '',
    isDefaultHidden: true,
    doc: 'The advertised address of each listener, as NAME://HOST:PORT,… If not set, the addresses of listeners are advertised.',
  },
  'listener.security.protocol.map': {
    type: 'string',
    default: 'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    doc: 'The protocol of each listener, as NAME:PROTOCOL,…; only PLAINTEXT is supported.',
  },
  'controller.listener.names': {
    type: 'list',
    default: '',
    isDefaultHidden: true,
    doc: 'The names of the controller listeners. If not set, CONTROLLER.',
  },
  'inter.broker.listener.name': {
    type: 'string',
    default: '',
    isDefaultHidden: true,
    doc: 'The listener that brokers use to connect to each other. If not set, the one named by security.inter.broker.protocol.',
  },
  'security.inter.broker.protocol': {
    type: 'string',
    default: 'PLAINTEXT',
    oneOf: PROTOCOLS,
    doc: 'The protocol between brokers if inter.broker.listener.name is not set. Only PLAINTEXT is supported.',
  },
  'controller.quorum.bootstrap.servers': {
    type: 'list',
    default: '',
    doc: 'The address of a controller, as HOST:PORT. Accepted if this node is the only voter; other nodes need controller.quorum.voters.',
  },
} as const

/** One entry of `listeners` or `advertised.listeners`. */
export interface Endpoint {
  /** In upper case, because listener names are case-insensitive. */
  readonly name: string
  /** Empty means all interfaces. */
  readonly host: string
  /** 0 means a free port. */
  readonly port: number
}

/** Kafka's syntax. The brackets around an IPv6 address are optional. */
const ENDPOINT = /^([^,\s]+?):\/\/\[?([0-9a-zA-Z\-%._:]*)\]?:(\d{1,5})$/

/** Parses a list of listeners. Returns undefined after it has reported what is malformed. */
export function endpointsIn(
  settings: BrokerSettings,
  setting: 'listeners' | 'advertised.listeners',
  report: ReportProblem,
): readonly Endpoint[] | undefined {
  const value = settings.value(setting)
  const messages = value === '' ? [`${setting} is empty; set it to NAME://HOST:PORT,… or remove it`] : []
  const endpoints = new Map<string, Endpoint>()
  for (const text of value === '' ? [] : value.split(',')) {
    const [, written, host, port] = ENDPOINT.exec(text) ?? []
    const name = written?.toUpperCase()
    if (name === undefined || host === undefined || Number(port) > 65_535) {
      messages.push(`${setting}: ${text || 'an empty entry'} is not of the form NAME://HOST:PORT`)
    } else if (endpoints.has(name)) messages.push(`${setting} has two listeners named ${name}; each needs its own name`)
    else endpoints.set(name, { name, host, port: Number(port) })
  }
  for (const message of messages) report({ kind: 'invalid', setting, message })
  return messages.length === 0 ? [...endpoints.values()] : undefined
}

/** Parses a list of listener names, and converts them to upper case. */
export function namesIn(text: string): readonly string[] {
  return text
    .split(',')
    .map((name) => name.trim().toUpperCase())
    .filter((name) => name !== '')
}

/**
 * The security protocol of each listener. If the map is not set, controller listeners use PLAINTEXT, unless some listener is named
 * after TLS or SASL. Returns undefined after it has reported what is malformed.
 */
export function protocolsOf(
  settings: BrokerSettings,
  controllerNames: readonly string[],
  endpoints: readonly Endpoint[],
  report: ReportProblem,
): ReadonlyMap<string, SecurityProtocol> | undefined {
  const setting = 'listener.security.protocol.map'
  const protocols = new Map<string, SecurityProtocol>()
  const messages: string[] = []
  for (const part of settings.value(setting).split(',')) {
    const colon = part.lastIndexOf(':')
    const [name, written] = [part.slice(0, colon).trim(), part.slice(colon + 1).trim()]
    const protocol = PROTOCOLS.find((known) => known === written.toUpperCase())
    if (colon < 1) messages.push(`${part || 'an empty entry'} is not of the form NAME:PROTOCOL`)
    else if (protocol === undefined) messages.push(`there is no protocol ${written}; only PLAINTEXT is supported`)
    else protocols.set(name.toUpperCase(), protocol)
  }
  for (const message of messages) report({ kind: 'invalid', setting, message: `${setting}: ${message}` })
  if (messages.length > 0) return undefined
  const isSecured = [...controllerNames, ...endpoints.map(({ name }) => name)].some((name) =>
    PROTOCOLS.some((protocol) => protocol === name && protocol !== 'PLAINTEXT'),
  )
  if (!settings.isSet(setting) && !isSecured) for (const name of controllerNames) protocols.set(name, 'PLAINTEXT')
  return protocols
}
