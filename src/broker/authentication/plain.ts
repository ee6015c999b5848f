/** PLAIN (RFC 4616): one message, `authorization id NUL user NUL password`. Clients match on the texts of Kafka's errors. */

import { encodeUtf8 } from '../../protocol/utf8.ts'
import type { Cryptography } from '../../world/cryptography.ts'
import { type Evaluate, failed, otherAuthorizationId, quoted } from './mechanism.ts'

const INVALID = 'Authentication failed: Invalid username or password'

/** `passwords` are by user name. */
export function plainMechanism(cryptography: Cryptography, passwords: ReadonlyMap<string, string>): Evaluate {
  // Comparing hashes hides the length of a password, and an unknown user costs the same work as a known one.
  const hashOf = (password: string): Uint8Array => cryptography.hash('SHA-256', encodeUtf8(password))
  const hashes = new Map([...passwords].map(([user, password]) => [user, hashOf(password)]))
  const ofNobody = hashOf('')
  return (message, done) => {
    const [authorizationId, user, password, excess] = message.split('\0', 4)
    if (user === undefined || password === undefined || excess !== undefined) {
      return done(failed('malformed message', 'Invalid SASL/PLAIN response: expected 3 tokens'))
    }
    if (user === '') return done(failed('no user name', 'Authentication failed: username not specified'))
    if (password === '') return done(failed('no password', 'Authentication failed: password not specified'))
    const expected = hashes.get(user)
    const isEqual = cryptography.areEqual(hashOf(password), expected ?? ofNobody)
    if (expected === undefined) return done(failed('unknown user', INVALID))
    if (!isEqual) return done(failed(`wrong password for ${quoted(user)}`, INVALID))
    if (authorizationId !== '' && authorizationId !== user) return done(otherAuthorizationId)
    done({ kind: 'authenticated', reply: '', user })
  }
}
