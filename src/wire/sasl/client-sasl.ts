/** The SASL mechanisms that samsa has, and the credentials of a client for each. */

import type { HashAlgorithm } from '../../world/cryptography.ts'

export const SASL_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const

export type SaslMechanism = (typeof SASL_MECHANISMS)[number]
export type ScramMechanism = `SCRAM-${HashAlgorithm}`

/** How a client authenticates. */
export type ClientSasl = PasswordSasl | TokenSasl | UnsecuredTokenSasl

export interface PasswordSasl {
  readonly mechanism: 'PLAIN' | ScramMechanism
  readonly username: string
  readonly password: string
}

export interface TokenSasl {
  readonly mechanism: 'OAUTHBEARER'
  /** A bearer token, or a function that is called for every authentication and returns a current one. */
  readonly token: string | (() => string | Promise<string>)
  /** Sent beside the token (KIP-342). Names have letters only. */
  readonly extensions?: Readonly<Record<string, string>>
}

/** Kafka's unsigned tokens for development (KIP-255). The client makes a new one for every authentication. */
export interface UnsecuredTokenSasl {
  readonly mechanism: 'OAUTHBEARER'
  /** The claims other than `iat` and `exp`, such as `{ sub: 'alice' }`. */
  readonly unsecuredClaims: Readonly<Record<string, string | number | readonly string[]>>
  /** Default 3600. */
  readonly lifetimeSeconds?: number
  readonly extensions?: Readonly<Record<string, string>>
}
