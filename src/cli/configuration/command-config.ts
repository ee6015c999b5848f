/**
 * Reads the file of `--command-config`: how a client connects, under the names of Java's client or of librdkafka. Only the
 * brokers' addresses, TLS and SASL are taken from it. Messages name lines and settings, but never show a secret.
 */

import { PROTOCOLS } from '../../broker/config/listener-settings.ts'
import { hasTls, tlsOptionsOf } from '../../broker/config/tls-options.ts'
import { hostOrEndpoint } from '../../cluster/endpoint.ts'
import { printable } from '../../reporters/printable.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { ClientSasl } from '../../wire/sasl/client-sasl.ts'
import { clientSaslOf, saslMechanismOf } from '../../wire/sasl/login-modules.ts'
import type { Address } from '../../world/network.ts'
import type { TlsOptions } from '../../world/tls.ts'
import { wrongUsage } from '../command-error.ts'
import { checkTls } from '../listener-checks.ts'
import { sayLogLine } from '../log-lines.ts'
import { readTextFile } from '../text-file.ts'
import { readPropertiesFile } from './properties-file.ts'
import type { GivenSettings } from './source.ts'
import { valueHint } from './value-hints.ts'

export interface CommandConfig {
  readonly security: ClientSecurity
  /** Undefined if the file names no brokers. */
  readonly bootstrap: readonly Address[] | undefined
}

/** Reads the file, and opens the stores that it names. @throws {CommandError} */
export function readCommandConfig(path: string): CommandConfig {
  const file = new ClientProperties(path)
  const written = file.take('security.protocol')
  const protocol = PROTOCOLS.find((known) => known === (written ?? 'PLAINTEXT').toUpperCase())
  if (protocol === undefined) throw file.invalid('security.protocol', `one of ${PROTOCOLS.join(', ')}`)
  const [unapplied] = file.unusedSecurity
  if (written === undefined && unapplied !== undefined) {
    throw wrongUsage(
      printable(`${path} has ${unapplied}, but no security.protocol; add SSL, SASL_PLAINTEXT or SASL_SSL`),
    )
  }
  const tls = hasTls(protocol) ? tlsOptionsIn(file) : undefined
  checkTls(path, tls, 'client')
  const sasl = protocol.startsWith('SASL_') ? saslIn(file) : undefined
  const bootstrap = bootstrapIn(file)
  if (written === undefined && bootstrap === undefined) {
    throw wrongUsage(`${path} has neither security.protocol nor bootstrap.servers; pass a client.properties file`)
  }
  file.reportUnused()
  return { security: { ...(tls && { tls }), ...(sasl && { sasl }) }, bootstrap }
}

/** These make no difference: formats are recognised by their content, and OpenSSL does the work. */
const WITHOUT_EFFECT = /^ssl\.(keystore\.type|truststore\.type|protocol|keymanager\.algorithm|trustmanager\.algorithm)$/

/** A properties file that remembers which of its settings were used. */
export class ClientProperties {
  readonly path: string
  readonly #settings: GivenSettings
  readonly #used = new Set<string>()

  /** @throws {CommandError} */
  constructor(path: string) {
    this.path = path
    this.#settings = readPropertiesFile(path, 'client.properties')
  }

  /** The value of the first of these names that is set. */
  take(...names: readonly string[]): string | undefined {
    const name = names.find((each) => Object.hasOwn(this.#settings, each))
    if (name === undefined) return undefined
    this.#used.add(name)
    return this.#settings[name]!.value.trim()
  }

  get unusedSecurity(): readonly string[] {
    const names = Object.keys(this.#settings).filter((name) => !this.#used.has(name) && !WITHOUT_EFFECT.test(name))
    return names.filter((name) => /^(ssl|sasl|security)\.[\w.]+$/.test(name))
  }

  /** Other settings are an application's, and are ignored silently. */
  reportUnused(): void {
    const names = this.unusedSecurity
    if (names.length > 0) sayLogLine('warn', `${this.path}: ignoring ${names.join(', ')}`)
  }

  /** The error for a setting that is not a secret. */
  invalid(name: string, expected: string): Error {
    const { at, value } = this.#settings[name]!
    const hint = valueHint(value)
    return wrongUsage(
      printable(`${at}: ${name} must be ${expected}, not ${value}${hint === undefined ? '' : ` (${hint})`}`),
    )
  }
}

/** @throws {CommandError} */
export function tlsOptionsIn(file: ClientProperties): TlsOptions {
  const textOf = (name: string): string | undefined => {
    const path = file.take(name)
    return path ? readTextFile(path, `it is the ${name} of ${file.path}`) : undefined
  }
  const authorities = file.take('ssl.truststore.location', 'ssl.ca.location')
  const values: Readonly<Record<string, string | undefined>> = {
    // librdkafka's word for the platform's authorities.
    'ssl.truststore.location': authorities === 'probe' ? '' : authorities,
    'ssl.truststore.certificates': file.take('ssl.truststore.certificates', 'ssl.ca.pem'),
    'ssl.keystore.key': file.take('ssl.keystore.key', 'ssl.key.pem') ?? textOf('ssl.key.location'),
    'ssl.keystore.certificate.chain':
      file.take('ssl.keystore.certificate.chain', 'ssl.certificate.pem') ?? textOf('ssl.certificate.location'),
    'ssl.cipher.suites': file.take('ssl.cipher.suites')?.replaceAll(':', ','),
    [IDENTIFICATION]: identificationIn(file),
  }
  const options = tlsOptionsOf((name) => values[name] ?? file.take(name) ?? '')
  const verifies = file.take(VERIFICATION)?.toLowerCase() ?? 'true'
  if (verifies !== 'true' && verifies !== 'false') throw file.invalid(VERIFICATION, 'true or false')
  return verifies === 'true' ? options : { ...options, verifiesCertificate: false }
}

const IDENTIFICATION = 'ssl.endpoint.identification.algorithm'
const VERIFICATION = 'enable.ssl.certificate.verification'

function identificationIn(file: ClientProperties): string {
  const value = file.take(IDENTIFICATION)?.toLowerCase() ?? 'https'
  if (!['https', 'none', ''].includes(value)) throw file.invalid(IDENTIFICATION, 'https, or empty')
  return value === 'https' ? value : ''
}

function saslIn(file: ClientProperties): ClientSasl {
  const name = file.take('sasl.mechanism', 'sasl.mechanisms')?.toUpperCase()
  const [mechanism, jaasConfig] = [saslMechanismOf(name ?? ''), file.take('sasl.jaas.config')]
  if (jaasConfig === undefined && mechanism !== undefined && mechanism !== 'OAUTHBEARER') {
    const [username, password] = [file.take('sasl.username'), file.take('sasl.password')]
    if (username && password) return { mechanism, username, password }
    throw wrongUsage(`${file.path}: ${mechanism} needs sasl.jaas.config, or sasl.username and sasl.password`)
  }
  const sasl = clientSaslOf(name, jaasConfig)
  if (typeof sasl === 'string') throw wrongUsage(printable(`${file.path}: ${sasl}`))
  return sasl
}

function bootstrapIn(file: ClientProperties): readonly Address[] | undefined {
  const name = ['bootstrap.servers', 'metadata.broker.list'].find((each) => file.take(each))
  if (name === undefined) return undefined
  return file
    .take(name)!
    .split(',')
    .map((part) => {
      const address = hostOrEndpoint(part.trim().replace(/^\w+:\/\//, ''))
      if (address === undefined || address.port === 0) throw file.invalid(name, 'a list of HOST:PORT')
      return address
    })
}
