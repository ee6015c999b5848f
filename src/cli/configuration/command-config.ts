/**
 * Reads the file of `--command-config`: how a client connects, under the names of Java's client or of librdkafka. Only the
 * brokers' addresses, the client's id, TLS and SASL are taken from it, and a warning names the other settings.
 */

import { PROTOCOLS } from '../../broker/config/listener-settings.ts'
import { hasTls } from '../../broker/config/tls-options.ts'
import { hostOrEndpoint } from '../../cluster/endpoint.ts'
import { printable } from '../../render/printable.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { wrongUsage } from '../command-error.ts'
import { sayLogLine } from '../process/log-lines.ts'
import { ClientProperties } from './client/client-properties.ts'
import { saslIn } from './client/sasl-settings.ts'
import { tlsOptionsIn } from './client/tls-settings.ts'

/** The protocol encodes the length of a string as an int16. */
const CLIENT_ID_BYTES_MAX = 32_767

export interface CommandConfig {
  readonly security: ClientSecurity
  readonly clientId: string | undefined
  /** Undefined if the file names no brokers. */
  readonly bootstrap: readonly Address[] | undefined
}

/** Reads the file, and opens the stores that it names. @throws {CommandError} */
export function readCommandConfig(path: string, variables = process.env): CommandConfig {
  const file = ClientProperties.read(path, variables)
  const config = commandConfigIn(file)
  file.warnOfMistakes()
  return config
}

/** The same for settings that were already read. The caller warns of those that stay unused. @throws {CommandError} */
export function commandConfigIn(file: ClientProperties): CommandConfig {
  const { path } = file
  const written = file.take('security.protocol')
  const protocol = PROTOCOLS.find((known) => known === (written ?? 'PLAINTEXT').toUpperCase())
  if (protocol === undefined) throw file.invalid('security.protocol', `one of ${PROTOCOLS.join(', ')}`)
  const unapplied = file.unusedSecurity.find((name) => /^(ssl|sasl|security)\./.test(name))
  if (written === undefined && unapplied !== undefined) {
    throw wrongUsage(
      printable(`${path} has ${unapplied}, but no security.protocol; add SSL, SASL_PLAINTEXT or SASL_SSL`),
    )
  }
  // Connect, Spring and container images have such names.
  const prefixed = written === undefined ? file.names.find((name) => /security[._-]protocol$/i.test(name)) : undefined
  if (prefixed !== undefined) sayLogLine('warn', printable(`${path}: ignoring ${prefixed}; write security.protocol`))
  const tls = hasTls(protocol) ? tlsOptionsIn(file) : undefined
  const sasl = protocol.startsWith('SASL_') ? saslIn(file) : undefined
  const bootstrap = bootstrapIn(file)
  const clientId = clientIdIn(file)
  if ((written ?? bootstrap ?? clientId) === undefined) {
    throw wrongUsage(`${path} has neither security.protocol nor bootstrap.servers; pass a client.properties file`)
  }
  return { security: { ...(tls && { tls }), ...(sasl && { sasl }) }, clientId, bootstrap }
}

/** An empty id counts as none, as in Java. @throws {CommandError} */
export function clientIdIn(file: ClientProperties): string | undefined {
  const id = file.take('client.id') || undefined
  if (Buffer.byteLength(id ?? '') <= CLIENT_ID_BYTES_MAX) return id
  throw file.refusal(`client.id has more than ${CLIENT_ID_BYTES_MAX} bytes; shorten it`)
}

function bootstrapIn(file: ClientProperties): readonly Address[] | undefined {
  const name = ['bootstrap.servers', 'metadata.broker.list'].find((each) => file.take(each))
  if (name === undefined) return undefined
  return file
    .take(name)!
    .replace(/,$/, '')
    .split(',')
    .map((part) => {
      const address = hostOrEndpoint(part.trim().replace(/^\w+:\/\//, ''))
      if (address === undefined || address.port === 0) throw file.invalid(name, 'a list of HOST:PORT')
      return address
    })
}
