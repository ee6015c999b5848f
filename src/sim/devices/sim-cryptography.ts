/**
 * Stand-ins for cryptography. They are deterministic, cost about a microsecond, and are not secure: different inputs give different
 * outputs by chance alone. Deriving a key takes virtual time instead of work.
 */

import type { Clock } from '../../world/clock.ts'
import { type Cryptography, HASH_BYTES, type HashAlgorithm } from '../../world/cryptography.ts'
import { scramble } from '../../world/scramble.ts'
import { absorbInteger } from '../draws/mixing.ts'

export const simDigests: Pick<Cryptography, 'hash' | 'hmac'> = {
  hash: (algorithm, bytes) => mix(algorithm, 0, [bytes]),
  hmac: (algorithm, key, bytes) => mix(algorithm, 0, [key, bytes]),
}

/** The cryptography of one process. */
export function simCryptography(clock: Clock): Cryptography {
  return {
    hash: simDigests.hash,
    hmac: simDigests.hmac,
    areEqual: (a, b) => a.length === b.length && a.every((byte, index) => byte === b[index]),
    deriveKey({ algorithm, password, salt, iterations }, done) {
      const key = mix(algorithm, iterations, [password, salt])
      clock.setTimer(Math.ceil(iterations / 4), () => done(key))
    },
    fetchToken(_endpoint, done) {
      clock.setTimer(0, () => done({ problem: 'is outside the simulation; use unsecured tokens', isFinal: true }))
    },
    tlsProblem: () => 'the simulator has no TLS',
    loadTokenKeys(_url, done) {
      clock.setTimer(0, () => done('the simulator does not verify signed tokens; use unsecured tokens'))
    },
  }
}

/** Hashes into two words, and expands them to the algorithm's size. */
function mix(algorithm: HashAlgorithm, seed: number, parts: readonly Uint8Array[]): Uint8Array {
  let low = absorbInteger(parts.length, seed)
  let high = scramble(low)
  for (const part of parts) {
    low = absorbInteger(low, part.length)
    for (const byte of part) {
      low = absorbInteger(low, byte)
      high = scramble(high + low)
    }
  }
  const digest = new Uint8Array(HASH_BYTES[algorithm])
  for (let index = 0; index < digest.length; index++) digest[index] = scramble(absorbInteger(low + index, high))
  return digest
}
