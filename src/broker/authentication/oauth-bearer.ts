/**
 * OAUTHBEARER (RFC 7628, KIP-255) with JSON Web Tokens: Kafka's unsecured ones, or signed ones (KIP-768).
 *
 *     client: n,[a=USER],^Aauth=Bearer TOKEN^A[NAME=VALUE^A…]^A
 *
 * A rejected token gets a challenge with a JSON status. The client acknowledges it, and then the authentication fails. Extensions
 * (KIP-342) must be well-formed, and have no effect, as with Kafka's own validators.
 */

import { decodeUtf8 } from '../../protocol/utf8.ts'
import { attribute } from '../../wire/sasl/scram.ts'
import { fromBase64, unescapeName } from '../../wire/sasl/text.ts'
import { jsonIn } from '../../world/caught.ts'
import type { Clock } from '../../world/clock.ts'
import type { TokenClaims, TokenKeys } from '../../world/cryptography.ts'
import type { SignedTokens, UnsecuredTokens } from '../config/sasl/listener-sasl.ts'
import { type Evaluate, failed, otherAuthorizationId, type ServerStep } from './mechanism.ts'

/** Bounds the parsing that a client can cause before it is authenticated. HTTP servers allow a quarter of this. */
const MESSAGE_LENGTH_MAX = 65_536

type Validate = (token: string, done: (step: ServerStep) => void) => void

export function signedTokenMechanism(clock: Clock, settings: SignedTokens, keys: TokenKeys): Evaluate {
  const { audiences, issuer, clockSkewSeconds, principalClaim } = settings
  return bearerMechanism((token, done) =>
    keys.verify(token, { audiences, issuer, clockSkewSeconds, nowMs: clock.wallMs() }, (claims) =>
      done(typeof claims === 'string' ? rejected(claims) : identityIn(claims, principalClaim)),
    ),
  )
}

export function unsecuredTokenMechanism(clock: Clock, settings: UnsecuredTokens): Evaluate {
  return bearerMechanism((token, done) => done(validateUnsecured(token, settings, clock.wallMs())))
}

function bearerMechanism(validate: Validate): Evaluate {
  return (message, done) => {
    if (message.length > MESSAGE_LENGTH_MAX) return done(failed(`the message exceeds ${MESSAGE_LENGTH_MAX} characters`))
    const [header = '', ...pairs] = message.split('\x01')
    const isFramed = pairs.pop() === '' && pairs.pop() === '' && /^n,(?:a=[^,]+)?,$/.test(header)
    const auth = pairs.map((pair) => attribute(pair, 'auth')).find((value) => value !== undefined)
    const token = /^bearer +([\w.~+/-]+=*)$/i.exec(auth ?? '')?.[1]
    if (!isFramed || token === undefined || !pairs.every((pair) => /^[A-Za-z]+=[ -~\t\r\n]+$/.test(pair))) {
      return done(failed('malformed message'))
    }
    const authorization = attribute(header.slice(2, -1), 'a')
    validate(token, (step) => {
      const isOther =
        step.kind === 'authenticated' && authorization !== undefined && unescapeName(authorization) !== step.user
      done(isOther ? otherAuthorizationId : step)
    })
  }
}

function validateUnsecured(token: string, settings: UnsecuredTokens, nowMs: number): ServerStep {
  const { principalClaim, scopeClaim, requiredScopes, clockSkewMs } = settings
  const [header, payload = '', signature = '', excess] = token.split('.', 4)
  const claims = objectIn(payload)
  if (claims === undefined || excess !== undefined) return rejected('it is not a JSON Web Token')
  if (objectIn(header!)?.['alg'] !== 'none' || signature !== '') {
    return rejected('it is signed, but the listener has no sasl.oauthbearer.jwks.endpoint.url')
  }
  const { exp, iat = 0, [scopeClaim]: scope } = claims
  if (typeof exp !== 'number' || typeof iat !== 'number' || exp <= iat) return rejected('its "exp" or "iat" is invalid')
  if (exp * 1000 <= nowMs - clockSkewMs) return rejected('it has expired')
  if (Math.floor(iat * 1000) > nowMs + clockSkewMs) return rejected('it was issued in the future')
  const scopes = [scope].flat().map((each) => (typeof each === 'string' ? each.trim() : ''))
  if (requiredScopes.every((required) => scopes.includes(required))) return identityIn(claims, principalClaim)
  return rejected('it lacks a required scope', {
    status: 'insufficient_scope',
    scope: `[${requiredScopes.join(', ')}]`,
  })
}

function objectIn(base64: string): TokenClaims | undefined {
  const bytes = fromBase64(base64)
  const value = jsonIn((bytes && decodeUtf8(bytes)) ?? '')
  return typeof value === 'object' && value !== null ? (value as TokenClaims) : undefined
}

/** `claims` have a numeric `exp`. */
function identityIn(claims: TokenClaims, principalClaim: string): ServerStep {
  const user = claims[principalClaim]
  if (typeof user !== 'string' || user.trim() === '') return rejected(`it has no "${principalClaim}" claim`)
  return { kind: 'authenticated', reply: '', user, expiresAtMs: Math.round(Number(claims['exp']) * 1000) }
}

function rejected(reason: string, status: object = { status: 'invalid_token' }): ServerStep {
  const reply = JSON.stringify(status)
  const failure = failed(`the token was rejected: ${reason}`, reply)
  return { kind: 'challenge', reply, failure, next: (_acknowledgement, done) => done(failure) }
}
