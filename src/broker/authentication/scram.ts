/**
 * SCRAM (RFC 5802), with the credentials of the metadata log. `wire/sasl/scram.ts` has the formulas.
 *
 *     client: n,[a=USER],n=USER,r=NONCE[,EXTENSION…]      broker: r=NONCE+NONCE,s=SALT,i=ITERATIONS
 *     client: c=BASE64(n,[a=USER],),r=NONCE+NONCE,p=PROOF   broker: v=SIGNATURE
 *
 * An unknown user and a wrong password get the same error. As in Kafka, an unknown user gets it one step earlier.
 */

import { encodeUtf8 } from '../../protocol/utf8.ts'
import type { ScramMechanism } from '../../wire/sasl/client-sasl.ts'
import { attribute, ITERATIONS_MIN, newNonce, SCRAM, xor } from '../../wire/sasl/scram.ts'
import { fromBase64, toBase64, unescapeName } from '../../wire/sasl/text.ts'
import type { Cryptography } from '../../world/cryptography.ts'
import type { World } from '../../world/world.ts'
import type { ScramCredential } from '../metadata/scram-table.ts'
import { type Evaluate, failed, otherAuthorizationId, quoted, type ServerStep } from './mechanism.ts'

/** Bounds the state of an unfinished authentication, and the challenge, which repeats the nonce. */
const MESSAGE_LENGTH_MAX = 8192

const malformed = failed('malformed message')

/** What the first round has established. */
interface Challenged {
  readonly mechanism: ScramMechanism
  readonly credential: ScramCredential
  readonly header: string
  readonly nonce: string
  readonly transcript: string
}

export function scramMechanism(
  { cryptography, random }: Pick<World, 'cryptography' | 'random'>,
  mechanism: ScramMechanism,
  credentialOf: (user: string) => ScramCredential | undefined,
): Evaluate {
  return (message, done) => {
    if (message.length > MESSAGE_LENGTH_MAX) return done(malformed)
    const [binding, authorization = '', ...fields] = message.split(',')
    const user = unescapeName(attribute(fields[0], 'n') ?? '')
    const clientNonce = attribute(fields[1], 'r') ?? ''
    if (binding !== 'n' || user === undefined || !/^[!-~]+$/.test(clientNonce)) return done(malformed)
    if (fields.some((field) => field.toLowerCase() === 'tokenauth=true')) {
      const reason = 'delegation tokens are not supported'
      return done(failed(reason, `Authentication failed: ${reason}`))
    }
    // This check comes before the lookup, so that its error does not reveal whether the user exists.
    if (authorization !== '' && unescapeName(attribute(authorization, 'a') ?? '') !== user) {
      return done(otherAuthorizationId)
    }
    const credential = credentialOf(user)
    if (credential === undefined) return done(failed(`the user has no ${mechanism} credential`))
    const { salt, iterations } = credential
    if (iterations < ITERATIONS_MIN) return done(failed(`the credential of ${quoted(user)} has too few iterations`))
    const nonce = clientNonce + newNonce(random)
    const reply = `r=${nonce},s=${toBase64(salt)},i=${iterations}`
    const transcript = `${fields.join(',')},${reply}`
    const challenged = { mechanism, credential, header: `n,${authorization},`, nonce, transcript }
    done({ kind: 'challenge', reply, next: (last, finish) => finish(verifyProof(cryptography, challenged, last)) })
  }
}

function verifyProof(cryptography: Cryptography, challenged: Challenged, message: string): ServerStep {
  if (message.length > 2 * MESSAGE_LENGTH_MAX) return malformed
  const { name: user, storedKey, serverKey } = challenged.credential
  const { algorithm } = SCRAM[challenged.mechanism]
  const fields = message.split(',')
  const proof = fromBase64(attribute(fields.pop(), 'p') ?? '?')
  if (proof === undefined || attribute(fields[0], 'c') !== toBase64(encodeUtf8(challenged.header))) return malformed
  if (attribute(fields[1], 'r') !== challenged.nonce) {
    const reason = 'wrong nonce; librdkafka before 2.6.1 sends one, and Kafka 4.2 rejects it too'
    return failed(reason, `Authentication failed: ${reason}`)
  }
  const transcript = encodeUtf8(`${challenged.transcript},${fields.join(',')}`)
  const clientKey = xor(proof, cryptography.hmac(algorithm, storedKey, transcript))
  if (!cryptography.areEqual(cryptography.hash(algorithm, clientKey), storedKey)) {
    return failed(`wrong password for ${quoted(user)}`)
  }
  return { kind: 'authenticated', user, reply: `v=${toBase64(cryptography.hmac(algorithm, serverKey, transcript))}` }
}
