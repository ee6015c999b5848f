/**
 * The cryptography that authentication needs. A real world uses the platform's. A simulated one uses cheap stand-ins with the same
 * sizes and laws but other values, so a credential from one kind of world is not valid in the other.
 */

import type { TlsOptions, TlsUse } from './tls.ts'
import type { TokenEndpoint, TokenFailure } from './token-endpoint.ts'

export type HashAlgorithm = 'SHA-256' | 'SHA-512'

/** The size of each algorithm's output. */
export const HASH_BYTES: Readonly<Record<HashAlgorithm, number>> = { 'SHA-256': 32, 'SHA-512': 64 }

export interface Cryptography {
  hash(algorithm: HashAlgorithm, bytes: Uint8Array): Uint8Array
  /** HMAC (RFC 2104). */
  hmac(algorithm: HashAlgorithm, key: Uint8Array, bytes: Uint8Array): Uint8Array
  /** Whether the bytes are equal. The time taken depends on their lengths only; compare hashes if a length is secret. */
  areEqual(a: Uint8Array, b: Uint8Array): boolean
  /** PBKDF2 (RFC 8018) with an output of the hash's size. It is slow by design, and does not run on the event loop. */
  deriveKey(derivation: KeyDerivation, done: (key: Uint8Array) => void): void
  /** Loads the JSON Web Key Set (RFC 7517) at a `file:` URL. `done` gets the keys, or a description of the problem. */
  loadTokenKeys(url: string, done: (keys: TokenKeys | string) => void): void
  /** Reads the stores, and returns why they cannot be used. Connections with the same `options` object use what was read. */
  tlsProblem(options: TlsOptions, use: TlsUse): string | undefined
  /** Gets a current OAuth token, which may be that of an earlier call. A problem continues a sentence about the endpoint. */
  fetchToken(endpoint: TokenEndpoint, done: (token: string | TokenFailure) => void): void
}

export interface KeyDerivation {
  readonly algorithm: HashAlgorithm
  readonly password: Uint8Array
  readonly salt: Uint8Array
  /** An integer in [1, 2^31). */
  readonly iterations: number
}

/** The public keys of an issuer of JSON Web Tokens (RFC 7519). They follow changes of their source. */
export interface TokenKeys {
  /** Checks a token's signature, times, audience and issuer. `done` gets its claims, or a reason that does not quote the token. */
  verify(token: string, expected: TokenExpectations, done: (claims: TokenClaims | string) => void): void
}

export type TokenClaims = Readonly<Record<string, unknown>>

export interface TokenExpectations {
  /** The token must name one of these. If there are none, it must name no audience. */
  readonly audiences: readonly string[]
  /** Undefined accepts any issuer. */
  readonly issuer: string | undefined
  readonly nowMs: number
  readonly clockSkewSeconds: number
}
