/** Parses the listener settings: `NAME://HOST:PORT,…` for addresses and `NAME:PROTOCOL,…` for security protocols. */

import type { BrokerSettings } from './broker-settings.ts'
import { PROTOCOLS } from './listener-settings.ts'
import type { ReportProblem } from './setting.ts'

export type SecurityProtocol = (typeof PROTOCOLS)[number]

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
  for (const part of settings.value(setting).replace(/,$/, '').split(',')) {
    const colon = part.lastIndexOf(':')
    const name = part.slice(0, colon).trim()
    const written = part.slice(colon + 1).trim()
    const protocol = PROTOCOLS.find((known) => known === written.toUpperCase())
    if (colon < 1) messages.push(`${part || 'an empty entry'} is not of the form NAME:PROTOCOL`)
    else if (protocol === undefined) messages.push(`there is no protocol ${written}; use ${PROTOCOLS.join(', ')}`)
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
