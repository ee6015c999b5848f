/** Writes a cluster's addresses and a user's credentials in the form that each client library takes. */

import type { SecurityProtocol } from '../../broker/config/listener-parsing.ts'
import type { PasswordSasl } from '../../wire/sasl/client-sasl.ts'
import { LOGIN_MODULES } from '../../wire/sasl/login-modules.ts'

export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const

/** Whose credentials a client gets. */
export interface CredentialOptions {
  /** One of `users`, or any name for a client certificate. Default: the first of `users`, or `client`. */
  readonly user?: string
  /** Default: `PLAIN`. */
  readonly mechanism?: PasswordSasl['mechanism']
}

/** Certificates and keys are PEM text. */
export interface Credentials {
  readonly tls?: { readonly ca: string; readonly cert?: string; readonly key?: string }
  readonly sasl?: PasswordSasl
}

type Login<Mechanism> = { readonly mechanism: Mechanism; readonly username: string; readonly password: string }
type Settings = Record<string, string>

/** How to connect to a cluster as one user. No field refers to a file. */
export interface ClientConfig {
  /** The option `security` of `cluster.client` and `startProcessor`. Other libraries can take the values from here. */
  readonly security: Credentials
  /** For `new Kafka(…)`. */
  readonly kafkajs: {
    readonly brokers: string[]
    readonly ssl?: NonNullable<Credentials['tls']>
    readonly sasl?: Login<'plain'> | Login<'scram-sha-256'> | Login<'scram-sha-512'>
  }
  /** For librdkafka, and the clients that are built on it. */
  readonly librdkafka: Settings
  /** For Java's clients. */
  readonly java: Settings
  /** `java` as the text of a file, for `--command-config` of Kafka's tools and of samsa. */
  readonly properties: string
}

export function protocolOf(hasTls: boolean, hasSasl: boolean): SecurityProtocol {
  if (hasSasl) return hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  return hasTls ? 'SSL' : 'PLAINTEXT'
}

export function clientConfigOf(brokers: string[], security: Credentials): ClientConfig {
  const { tls, sasl } = security
  const common = {
    'bootstrap.servers': brokers.join(','),
    'security.protocol': protocolOf(tls !== undefined, sasl !== undefined),
    'sasl.mechanism': sasl?.mechanism,
  }
  const java = defined({
    ...common,
    'sasl.jaas.config': sasl && loginModuleText(sasl.mechanism, { username: sasl.username, password: sasl.password }),
    'ssl.truststore.type': tls && 'PEM',
    'ssl.truststore.certificates': tls?.ca,
    'ssl.keystore.type': tls?.key && 'PEM',
    'ssl.keystore.certificate.chain': tls?.cert,
    'ssl.keystore.key': tls?.key,
  })
  const librdkafka = defined({
    ...common,
    'sasl.username': sasl?.username,
    'sasl.password': sasl?.password,
    'ssl.ca.pem': tls?.ca,
    'ssl.certificate.pem': tls?.cert,
    'ssl.key.pem': tls?.key,
  })
  const login = sasl && { sasl: { ...sasl, mechanism: sasl.mechanism.toLowerCase() as 'plain' } }
  const kafkajs = { brokers, ...(tls && { ssl: tls }), ...login }
  const properties = Object.entries(java).map(([name, value]) => `${name}=${escapedProperty(value)}\n`)
  return { security, kafkajs, librdkafka, java, properties: properties.join('') }
}

/** The value of `sasl.jaas.config`. */
export function loginModuleText(mechanism: PasswordSasl['mechanism'], options: Readonly<Settings>): string {
  const quoted = (text: string): string =>
    `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`
  const word = (name: string): string => (/^\w+$/.test(name) ? name : quoted(name))
  const pairs = Object.entries(options).map(([name, value]) => `${word(name)}=${quoted(value)}`)
  return `${LOGIN_MODULES[mechanism]} required ${pairs.join(' ')};`
}

function defined(settings: Readonly<Record<string, string | undefined>>): Settings {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  )
}

/** Java reads the file as ISO-8859-1, so everything beyond ASCII is escaped. */
function escapedProperty(value: string): string {
  const unicode = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  return value
    .replaceAll('\\', '\\\\')
    .replaceAll('\n', '\\n')
    .replace(/[^ -~]/g, unicode)
}
