/** The client's side of PLAIN (RFC 4616), SCRAM (RFC 5802) and OAUTHBEARER (RFC 7628). No failure quotes a secret. */

import { encodeUtf8 } from '../../protocol/utf8.ts'
import { messageOf } from '../../world/message-of.ts'
import type { World } from '../../world/world.ts'
import {
  type ClientSasl,
  isFetched,
  type PasswordSasl,
  type ScramMechanism,
  type UnsecuredTokenSasl,
} from './client-sasl.ts'
import { attribute, ITERATIONS_MIN, newNonce, SCRAM, scramKeys, xor } from './scram.ts'
import { escapeName, fromBase64, toBase64, toBase64Url } from './text.ts'

/** What a client needs of its world in order to authenticate. */
export type SaslWorld = Pick<World, 'clock' | 'cryptography' | 'random' | 'promises'>

/** What a client does next. A failure is final unless another attempt may succeed with the same settings. */
export type ClientStep =
  | { readonly kind: 'send'; readonly message: string; readonly onChallenge: OnChallenge }
  | { readonly kind: 'complete' }
  | { readonly kind: 'failed'; readonly problem: string; readonly isFinal: boolean }

type Next = (step: ClientStep) => void
type OnChallenge = (challenge: string, next: Next) => void

/** Calls `next` with the first step of one authentication, now or later. */
export function startMechanism(world: SaslWorld, sasl: ClientSasl, next: Next): void {
  if (sasl.mechanism === 'OAUTHBEARER') return startBearer(world, sasl, next)
  if (sasl.mechanism !== 'PLAIN') return next(scramFirst(world, sasl, sasl.mechanism))
  next(send(`\0${sasl.username}\0${sasl.password}`, (_challenge, last) => last({ kind: 'complete' })))
}

function send(message: string, onChallenge: OnChallenge): ClientStep {
  return { kind: 'send', message, onChallenge }
}

function refused(problem: string): ClientStep {
  return { kind: 'failed', problem, isFinal: true }
}

/** Bounds the work that a broker can ask for. Kafka's credentials have at most 16384. */
const ITERATIONS_ACCEPTED_MAX = 1_000_000
/** Says that the client has no channel binding, and acts for no other user. */
const HEADER = 'n,,'

function scramFirst(world: SaslWorld, { username, password }: PasswordSasl, mechanism: ScramMechanism): ClientStep {
  const clientNonce = newNonce(world.random)
  const first = `n=${escapeName(username)},r=${clientNonce}`
  return send(HEADER + first, (challenge, next) => {
    const fields = challenge.split(',', 3)
    const nonce = attribute(fields[0], 'r')
    const salt = fromBase64(attribute(fields[1], 's') ?? '?')
    const iterations = Number(attribute(fields[2], 'i'))
    if (nonce?.startsWith(clientNonce) !== true || salt === undefined || !Number.isInteger(iterations)) {
      return next(refused("the broker's SCRAM challenge is malformed"))
    }
    if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_ACCEPTED_MAX) {
      const range = `${ITERATIONS_MIN} to ${ITERATIONS_ACCEPTED_MAX}`
      return next(refused(`the broker asks for ${iterations} iterations; this client accepts ${range}`))
    }
    const derivation = { algorithm: SCRAM[mechanism].algorithm, password: encodeUtf8(password), salt, iterations }
    const exchanged = { transcript: `${first},${challenge}`, nonce }
    world.cryptography.deriveKey(derivation, (key) => next(scramFinal(world, mechanism, key, exchanged)))
  })
}

function scramFinal(
  { cryptography }: SaslWorld,
  mechanism: ScramMechanism,
  saltedPassword: Uint8Array,
  exchanged: { readonly transcript: string; readonly nonce: string },
): ClientStep {
  const { algorithm } = SCRAM[mechanism]
  const { clientKey, storedKey, serverKey } = scramKeys(cryptography, algorithm, saltedPassword)
  const withoutProof = `c=${toBase64(encodeUtf8(HEADER))},r=${exchanged.nonce}`
  const transcript = encodeUtf8(`${exchanged.transcript},${withoutProof}`)
  const proof = xor(clientKey, cryptography.hmac(algorithm, storedKey, transcript))
  return send(`${withoutProof},p=${toBase64(proof)}`, (challenge, next) => {
    const signature = fromBase64(attribute(challenge.split(',', 1)[0], 'v') ?? '?')
    const expected = cryptography.hmac(algorithm, serverKey, transcript)
    if (signature !== undefined && cryptography.areEqual(signature, expected)) next({ kind: 'complete' })
    else next(refused("the broker did not prove that it has this user's credential"))
  })
}

function startBearer(world: SaslWorld, sasl: Exclude<ClientSasl, PasswordSasl>, next: Next): void {
  const present = (token: unknown): void => next(bearerFirst(token, sasl.extensions ?? {}))
  if ('unsecuredClaims' in sasl) return present(unsecuredToken(sasl, world.clock.wallMs()))
  if (isFetched(sasl)) {
    // The user and the query of a URL may be secret.
    const name = `the token endpoint ${sasl.tokenEndpoint.url.replace(/\/\/[^/]*@/, '//').replace(/[?#].*/s, '')}`
    return world.cryptography.fetchToken(sasl.tokenEndpoint, (token) => {
      if (typeof token === 'string') present(token)
      else next({ kind: 'failed', problem: `${name} ${token.problem}`, isFinal: token.isFinal })
    })
  }
  if (typeof sasl.token === 'string') return present(sasl.token)
  world.promises.whenSettled(Promise.resolve().then(sasl.token), present, (error) =>
    next({ kind: 'failed', problem: `the token function failed: ${messageOf(error)}`, isFinal: false }),
  )
}

/** It has no `iat`, which a broker whose clock is behind would reject. */
function unsecuredToken({ unsecuredClaims, lifetimeSeconds = 3600 }: UnsecuredTokenSasl, nowMs: number): string {
  const parts = [{ alg: 'none' }, { ...unsecuredClaims, exp: nowMs / 1000 + lifetimeSeconds }]
  return parts.map((part) => `${toBase64Url(encodeUtf8(JSON.stringify(part)))}.`).join('')
}

function bearerFirst(token: unknown, extensions: Readonly<Record<string, string>>): ClientStep {
  if (typeof token !== 'string' || !/^[\w.~+/-]+=*$/.test(token)) {
    return refused('the token must be a non-empty string of letters, digits and -._~+/')
  }
  const pairs = Object.entries(extensions)
  const odd = pairs.find(([name, value]) => !/^(?!auth$)[A-Za-z]+$/.test(name) || !/^[ -~\t\r\n]+$/.test(value))
  if (odd !== undefined) {
    return refused(`the extension ${odd[0]} needs a name of letters other than auth, and a value in printable ASCII`)
  }
  const fields = [HEADER, `auth=Bearer ${token}`, ...pairs.map(([name, value]) => `${name}=${value}`), '', '']
  return send(fields.join('\x01'), (challenge, next) => {
    // A challenge describes why the token was rejected. The broker sends its error after the client has acknowledged that.
    if (challenge === '') next({ kind: 'complete' })
    else next(send('\x01', (_challenge, last) => last(refused('the broker rejected the token'))))
  })
}
