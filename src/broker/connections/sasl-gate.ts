/**
 * Authenticates a connection of a SASL listener, and lets its requests pass only while it has a valid session.
 *
 *     handshake → authenticating   SaslHandshake with a mechanism that the listener offers
 *     authenticating → open        the mechanism succeeds
 *     open → authenticating        SaslHandshake, if the session expires (KIP-368)
 *     any → closed                 a failure, an unexpected request, or a request after the session has expired
 *
 * Before the handshake only ApiVersions is served. Until it is open for the first time, a connection is restricted to small frames.
 * Every authentication has a deadline. The response to a failure is delayed (KIP-306), so that a client that retries at once cannot spin.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { errorCode } from '../../protocol/errors.ts'
import { decodeRequestBody, encodeResponse } from '../../protocol/headers.ts'
import { unlessMalformed } from '../../protocol/protocol-error.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { decodeUtf8, encodeUtf8 } from '../../protocol/utf8.ts'
import { Writer } from '../../protocol/writer.ts'
import type { ServerAnswer, ServerRequest } from '../../wire/exchange.ts'
import type { Timer } from '../../world/clock.ts'
import { type Authenticated, type Evaluate, type Failed, failed, quoted } from '../authentication/mechanism.ts'
import type { Services } from '../handlers/services.ts'
import { dispatch, type Origin } from './dispatch.ts'

/** Kafka's limit on how often a connection may re-authenticate. */
const REAUTHENTICATION_INTERVAL_US = 1_000_000
/** How long a refused client has to read the response and close its side. */
const CLOSE_US = 1_000_000
/** A larger request in the middle of an authentication is not decoded, and gets no response. */
const UNEXPECTED_BYTES_MAX = 4096
/** Longer sessions are cut to this, about 140 years, so that their end in microseconds is a safe integer. */
const SESSION_MS_MAX = 2 ** 42

/** An authentication in progress. */
interface Attempt {
  readonly mechanism: string
  readonly sessionMsMax: number
  /** After version 0 of SaslHandshake, messages are frames without a header, and a failure has no response. */
  readonly isBare: boolean
  evaluate: Evaluate
  /** Set once the client has been sent a rejection. */
  rejection?: Failed | undefined
}

export class SaslGate {
  readonly #services: Services
  #origin: Origin
  #state: 'handshake' | Attempt | 'open' | 'closed' = 'handshake'
  /** The mechanism of the first authentication, once that has succeeded. */
  #mechanism: string | undefined
  /** Monotonic times. */
  #expiresAtUs: number | undefined
  #reauthenticatedAtUs: number | undefined
  /** The deadline, the delay of a failure, or the time left for closing. */
  #timer: Timer | undefined

  /** `origin` has an anonymous session. */
  constructor(services: Services, origin: Origin) {
    const { settings } = services
    this.#services = services
    this.#origin = origin
    origin.connection.restrict(settings.ofListener(origin.listener, 'sasl.server.max.receive.size'))
    this.#startDeadline()
  }

  /** Takes the connection's next request. */
  request(request: ServerRequest): void {
    const state = this.#state
    const { apiKey } = request.header
    if (state === 'open') return this.#serve(request)
    if (typeof state === 'object') return this.#authenticate(state, request)
    if (state === 'closed') return
    // No quota applies yet. Otherwise one client could use up that of the anonymous user, and delay all others.
    if (apiKey === apis.saslHandshake.key) return this.#handshake(request)
    if (this.#services.authenticator.rules.isServedBeforeHandshake(apiKey))
      return dispatch(this.#services, { ...this.#origin, throttling: undefined }, request)
    const name = request.header.api?.name ?? `API ${apiKey}`
    this.#fail(
      request,
      `it sent ${name} without authenticating; the client needs security.protocol=${this.#origin.session.securityProtocol}`,
    )
  }

  /** Called when the connection has closed. */
  closed(): void {
    if (typeof this.#state === 'object' && this.#state.rejection !== undefined) this.#report('')
    this.#state = 'closed'
    this.#timer?.cancel()
  }

  #serve(request: ServerRequest): void {
    if (this.#expiresAtUs === undefined) return dispatch(this.#services, this.#origin, request)
    const nowUs = this.#services.world.clock.monotonicUs()
    const isTooSoon = nowUs < (this.#reauthenticatedAtUs ?? Number.NEGATIVE_INFINITY) + REAUTHENTICATION_INTERVAL_US
    if (request.header.apiKey === apis.saslHandshake.key && !isTooSoon) {
      this.#reauthenticatedAtUs = nowUs
      this.#startDeadline()
      return this.#handshake(request)
    }
    if (!this.#services.authenticator.rules.hasExpired(nowUs, this.#expiresAtUs))
      return dispatch(this.#services, this.#origin, request)
    const { complaints, session } = this.#origin
    const { authenticator, observer } = this.#services
    const { clientId, correlationId } = request.header
    authenticator.counts.expiredConnections++
    if (observer.watching) observer.tell({ type: 'SessionExpired', clientId, correlationId })
    complaints.info(`connection of ${quoted(session.principal)} closed: its session expired without re-authentication`)
    this.#close()
  }

  #handshake(request: ServerRequest): void {
    const api = apis.saslHandshake
    const mechanism = bodyOf(api, request)?.mechanism
    if (mechanism === undefined) return this.#fail(request, 'malformed SaslHandshake request')
    const all = this.#services.authenticator.mechanismsOf(this.#origin.listener)
    const mechanisms = [...all.keys()]
    const offered = all.get(mechanism)
    if (offered === undefined) {
      const response = responseTo(api, request, { errorCode: errorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms })
      return this.#fail(
        request,
        `it asked for ${quoted(mechanism)}, but the listener offers ${mechanisms.join(', ')}`,
        response,
      )
    }
    const change = `Cannot change the SASL mechanism during re-authentication from ${this.#mechanism} to ${mechanism}`
    const isChanged = this.#mechanism !== undefined && this.#mechanism !== mechanism
    const evaluate: Evaluate = isChanged
      ? (_message, done) => done(failed('the mechanism changed', change))
      : offered.start
    const isBare = request.header.apiVersion === 0
    this.#state = { mechanism, sessionMsMax: offered.sessionMsMax, isBare, evaluate }
    this.#origin.connection.expectBareFrames(isBare)
    request.reply(responseTo(api, request, { errorCode: errorCode.NONE, mechanisms }))
  }

  #authenticate(attempt: Attempt, request: ServerRequest): void {
    if (!attempt.isBare && request.header.apiKey !== apis.saslAuthenticate.key) return this.#refuseUnexpected(request)
    const bytes = attempt.isBare ? request.bytes : bodyOf(apis.saslAuthenticate, request)?.authBytes
    if (bytes === undefined) return this.#fail(request, 'malformed SaslAuthenticate request')
    // No mechanism accepts an empty message.
    attempt.evaluate(decodeUtf8(bytes) ?? '', (step) => {
      if (this.#state !== attempt) return
      if (step.kind === 'failed') return this.#refuse(attempt, request, step)
      if (step.kind === 'authenticated') return this.#open(attempt, request, step)
      attempt.evaluate = step.next
      attempt.rejection = step.failure
      request.reply(replyOf(attempt, request, step.reply, 0))
    })
  }

  #open(attempt: Attempt, request: ServerRequest, { user, reply, expiresAtMs }: Authenticated): void {
    const { world, authenticator } = this.#services
    const { session, connection } = this.#origin
    const principal = `User:${user}`
    if (this.#mechanism === undefined) {
      this.#origin = { ...this.#origin, session: { ...session, principal } }
      authenticator.counts.successful++
    } else if (authenticator.rules.mayRenew(session.principal, principal)) authenticator.counts.reauthenticated++
    else {
      const change = `from ${quoted(session.principal)} to ${quoted(principal)}`
      const message = `Cannot change principals during re-authentication ${change}`
      return this.#refuse(attempt, request, failed(`the principal changed ${change}`, message))
    }
    const limitsMs = [
      ...(attempt.sessionMsMax > 0 ? [attempt.sessionMsMax] : []),
      ...(expiresAtMs === undefined ? [] : [Math.max(0, expiresAtMs - world.clock.wallMs())]),
    ]
    const lifetimeMs = limitsMs.length === 0 ? undefined : Math.min(...limitsMs, SESSION_MS_MAX)
    this.#expiresAtUs = lifetimeMs === undefined ? undefined : world.clock.monotonicUs() + lifetimeMs * 1000
    this.#mechanism = attempt.mechanism
    this.#state = 'open'
    this.#timer?.cancel()
    connection.expectBareFrames(false)
    connection.restrict(undefined)
    request.reply(replyOf(attempt, request, reply, lifetimeMs ?? 0))
  }

  #refuse({ mechanism, isBare }: Attempt, request: ServerRequest, { reason, message }: Failed): void {
    if (isBare) return this.#fail(request, reason)
    const phase = this.#mechanism === undefined ? 'authentication' : 're-authentication'
    const errorMessage =
      message ?? `Authentication failed during ${phase} due to invalid credentials with SASL mechanism ${mechanism}`
    const body = { errorCode: errorCode.SASL_AUTHENTICATION_FAILED, errorMessage, authBytes: new Uint8Array(0) }
    this.#fail(request, reason, responseTo(apis.saslAuthenticate, request, body))
  }

  /** Some clients take the challenge that rejects their token for a success. This response is the only error that they see. */
  #refuseUnexpected(request: ServerRequest): void {
    const { api, apiKey, apiVersion } = request.header
    const reason = `it sent ${api?.name ?? `API ${apiKey}`} in the middle of the authentication`
    const body = api === undefined || request.bytes.length > UNEXPECTED_BYTES_MAX ? undefined : bodyOf(api, request)
    if (api === undefined || body === undefined) return this.#fail(request, reason)
    const response = errorAnswer(api, apiVersion, body, errorCode.ILLEGAL_SASL_STATE)
    this.#fail(request, reason, responseTo(api, request, response))
  }

  /** Sends the response, if there is one, and closes the connection, both after the delay. */
  #fail(request: ServerRequest, reason: string, response: ServerAnswer = 'none'): void {
    const delayMs = this.#services.settings.ofListener(
      this.#origin.listener,
      'connection.failed.authentication.delay.ms',
    )
    this.#report(reason)
    this.#state = 'closed'
    this.#after(delayMs * 1000, () => {
      request.reply(response)
      this.#close()
    })
  }

  #report(reason: string): void {
    const { complaints, listener, session } = this.#origin
    const { counts } = this.#services.authenticator
    const isFirst = this.#mechanism === undefined
    if (isFirst) counts.failed++
    else counts.failedReauthentications++
    const attempt = typeof this.#state === 'object' ? this.#state : undefined
    const what = [attempt?.mechanism ?? 'SASL', isFirst ? 'authentication' : 're-authentication'].join(' ')
    complaints.warn(
      `${what} of ${session.clientHost} on listener ${listener} failed: ${attempt?.rejection?.reason ?? reason}`,
    )
  }

  #startDeadline(): void {
    const timeoutMs = this.#services.settings.value('internal.sasl.authentication.timeout.ms')
    this.#after(timeoutMs * 1000, () => {
      this.#report(`it did not finish within ${timeoutMs} ms`)
      this.#close()
    })
  }

  #close(): void {
    const { connection } = this.#origin
    this.#state = 'closed'
    this.#after(CLOSE_US, () => connection.reset())
    connection.close()
  }

  #after(delayUs: number, act: () => void): void {
    this.#timer?.cancel()
    this.#timer = this.#services.world.clock.setTimer(delayUs, act)
  }
}

/** Returns undefined if the version is unsupported or the body is malformed. */
function bodyOf<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  { header: { apiVersion }, bytes, bodyStart, bodyEnd }: ServerRequest,
): Decoded<Request> | undefined {
  if (apiVersion < api.versions.min || apiVersion > api.versions.max) return undefined
  return unlessMalformed(() => decodeRequestBody(api, apiVersion, bytes, bodyStart, bodyEnd))
}

/** There is no response if the version cannot express it. */
function responseTo<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  { header }: ServerRequest,
  body: Encodable<Response>,
): ServerAnswer {
  return unlessMalformed(() => encodeResponse(api, header.apiVersion, header.correlationId, body)) ?? 'none'
}

function replyOf({ isBare }: Attempt, request: ServerRequest, reply: string, sessionLifetimeMs: number): ServerAnswer {
  const authBytes = encodeUtf8(reply)
  if (!isBare) {
    const body = { errorCode: errorCode.NONE, errorMessage: '', authBytes, sessionLifetimeMs }
    return responseTo(apis.saslAuthenticate, request, body)
  }
  const writer = new Writer({ splits: false })
  writer.int32(authBytes.length)
  return authBytes.length === 0 ? [writer.whole()] : [writer.whole(), authBytes]
}
