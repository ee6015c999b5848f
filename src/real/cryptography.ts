/** Cryptography from Node's `crypto`. Keys are derived in its thread pool. */

import { createHash, createHmac, pbkdf2, timingSafeEqual } from 'node:crypto'
import { assert } from '../world/assert.ts'
import type { Clock } from '../world/clock.ts'
import { type Cryptography, HASH_BYTES } from '../world/cryptography.ts'
import type { Life } from './life.ts'
import { tokenFetcher } from './oauth/token-fetcher.ts'
import { tlsProblem } from './tls/renewal.ts'
import { loadTokenKeys } from './token-keys.ts'

const nodeNames = { 'SHA-256': 'sha256', 'SHA-512': 'sha512' } as const

/** The cryptography of one incarnation. */
export function realCryptography(life: Life, clock: Clock): Cryptography {
  return {
    hash: (algorithm, bytes) => new Uint8Array(createHash(nodeNames[algorithm]).update(bytes).digest()),
    hmac: (algorithm, key, bytes) => new Uint8Array(createHmac(nodeNames[algorithm], key).update(bytes).digest()),
    areEqual: (a, b) => a.length === b.length && timingSafeEqual(a, b),
    deriveKey({ algorithm, password, salt, iterations }, done) {
      if (life.isOver) return
      pbkdf2(password, salt, iterations, HASH_BYTES[algorithm], nodeNames[algorithm], (error, key) => {
        assert(error === null, 'a key can be derived from valid parameters')
        life.deliver(() => done(new Uint8Array(key)))
      })
    },
    tlsProblem,
    fetchToken: tokenFetcher(life, clock),
    loadTokenKeys(url, done) {
      const deliver = (fire: () => void): void => life.later(fire)
      void loadTokenKeys(url, deliver).then((keys) => deliver(() => done(keys)))
    },
  }
}
