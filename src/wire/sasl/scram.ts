/**
 * The computations of SCRAM (RFC 5802) that clients and brokers share.
 *
 *     saltedPassword = PBKDF2(password, salt, iterations)
 *     clientKey = HMAC(saltedPassword, "Client Key")      storedKey = H(clientKey)
 *     serverKey = HMAC(saltedPassword, "Server Key")
 *     proof = clientKey XOR HMAC(storedKey, transcript)   signature = HMAC(serverKey, transcript)
 *
 * A broker keeps only `storedKey` and `serverKey`, so it never derives a key. As in Kafka, passwords are UTF-8 without
 * normalization, and there is no channel binding.
 */

import { encodeUtf8 } from '../../protocol/utf8.ts'
import type { Cryptography, HashAlgorithm } from '../../world/cryptography.ts'
import { drawBytes, type Random } from '../../world/random.ts'
import type { ScramMechanism } from './client-sasl.ts'
import { toBase64Url } from './text.ts'

/** The number of each mechanism in requests and metadata records, and its hash. */
export const SCRAM: Readonly<Record<ScramMechanism, { readonly type: number; readonly algorithm: HashAlgorithm }>> = {
  'SCRAM-SHA-256': { type: 1, algorithm: 'SHA-256' },
  'SCRAM-SHA-512': { type: 2, algorithm: 'SHA-512' },
}

/** Kafka's bounds for a credential, inclusive. The minimum is the default. */
export const ITERATIONS_MIN = 4096
export const ITERATIONS_MAX = 16_384

export interface ScramKeys {
  readonly clientKey: Uint8Array
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
}

/** Returns undefined for an unknown number. */
export function scramMechanismOf(type: number): ScramMechanism | undefined {
  return (Object.keys(SCRAM) as ScramMechanism[]).find((mechanism) => SCRAM[mechanism].type === type)
}

export function scramKeys(cryptography: Cryptography, algorithm: HashAlgorithm, saltedPassword: Uint8Array): ScramKeys {
  const clientKey = cryptography.hmac(algorithm, saltedPassword, encodeUtf8('Client Key'))
  const serverKey = cryptography.hmac(algorithm, saltedPassword, encodeUtf8('Server Key'))
  return { clientKey, storedKey: cryptography.hash(algorithm, clientKey), serverKey }
}

/** The result has the length of `a`. */
export function xor(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.map((byte, index) => byte ^ (b[index] ?? 0))
}

/** 144 random bits as printable characters. */
export function newNonce(random: Random): string {
  return toBase64Url(drawBytes(random, 18))
}

/** The value of `field` if that is `name=value`. */
export function attribute(field: string | undefined, name: string): string | undefined {
  return field?.startsWith(`${name}=`) === true ? field.slice(name.length + 1) : undefined
}
