/**
 * Passes a request from its frame to its handler, and writes the response.
 *
 * As in Kafka, an unsupported API or version closes the connection, because clients are expected to ask ApiVersions
 * first. ApiVersions itself gets a response in any version. A malformed body closes the connection, with a log line
 * that names the field. If the broker has an interceptor (`handlers/interceptor.ts`), it sees the request before the
 * handler does.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { decodeRequestBody, decodeResponse, encodeAnswer, encodeResponse } from '../../protocol/headers.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { ServerAnswer, ServerRequest } from '../../wire/exchange.ts'
import type { ServerConnection } from '../../wire/server-connection.ts'
import { caught } from '../../world/caught.ts'
import type { ConnectionQueues } from '../counters/connection-queues.ts'
import type { TimedRequest } from '../counters/counters.ts'
import { unsupportedApiVersions } from '../handlers/18-api-versions.ts'
import { forward } from '../handlers/forwarding.ts'
import type { Hold, Interception } from '../handlers/interceptor.ts'
import type { RequestContext, Session } from '../handlers/request-context.ts'
import type { Handler, Services } from '../handlers/services.ts'
import { handlersOf, isForwarded, type ListenerKind } from '../handlers/table.ts'
import { partitionsOfRequest, topicsOfRequest } from '../handlers/topics-of-request.ts'
import type { Complaints } from '../observe/complaints.ts'
import type { TracedRequest } from '../observe/events.ts'
import { holdRequest } from './hold-request.ts'
import type { LookAhead } from './look-ahead.ts'
import { pacedResponse, paceRequest } from './pace.ts'
import type { ChargedRequest, Throttling } from './throttling.ts'
import { unservedRequest, unsupportedClause } from './unserved-apis.ts'
import { withoutSecrets } from './without-secrets.ts'

/** Where requests come from and where problems are logged. It is the same for all requests of a connection. */
export interface Origin {
  readonly kind: ListenerKind
  /** The listener's name in the settings. */
  readonly listener: string
  readonly connection: ServerConnection
  readonly session: Session
  readonly complaints: Complaints
  readonly ahead: LookAhead
  /** Undefined on a controller listener, where no quotas apply. */
  readonly throttling: Throttling | undefined
  /** Undefined unless the node has counters. */
  readonly queues: ConnectionQueues | undefined
}

/** A decoded request and its handler. */
interface Parsed {
  readonly origin: Origin
  readonly handler: Handler
  readonly context: RequestContext
  readonly request: ServerRequest
  readonly body: Decoded<Message>
  readonly traced: TracedRequest
  /** Undefined unless a quota applies. */
  readonly charged: ChargedRequest | undefined
  /** Undefined unless the node has counters. */
  readonly timed: TimedRequest | undefined
}

/** How a request ends: with a response, or by closing the connection for the given reason. */
type Ending = ServerAnswer | { readonly closeBecause: string; readonly isReset?: boolean }

/** Starts handling a request. The response is sent, or the connection is closed, now or later. */
export function dispatch(services: Services, origin: Origin, request: ServerRequest): void {
  const { apiKey, apiVersion, correlationId, clientId } = request.header
  const { kind, listener, connection } = origin
  const handler = handlersOf(kind).get(apiKey)
  if (handler === undefined || apiVersion < handler.api.versions.min || apiVersion > handler.api.versions.max) {
    const unserved = unservedRequest(kind, apiKey, apiVersion)
    if (unserved !== undefined) return refuseUnserved(services, origin, request, unserved)
    return request.reply(encodeResponse(apis.apiVersions, 0, correlationId, unsupportedApiVersions()))
  }
  const { api } = handler
  const hasQuotas = services.image.quotas.size > 0
  const startedUs = hasQuotas || services.counters !== undefined ? services.world.clock.monotonicUs() : 0
  const decompression = origin.ahead.take(request.bytes)
  const body = decompression?.request ?? decodeBody(api, request)
  if (body instanceof ProtocolError) {
    const why = `malformed ${api.name} request: ${body.message}`
    services.onRefusal?.(listener, `has sent a ${why}`)
    return refuse(origin, request, why)
  }
  const timed = services.counters?.begin({ api, apiVersion, body, startedUs }, origin.queues)
  const charged = hasQuotas ? origin.throttling?.begin(origin.session, { api, request, body, startedUs }) : undefined
  const context: RequestContext = {
    apiVersion,
    clientId,
    correlationId,
    session: origin.session,
    listener,
    remote: connection.remote,
    whenGone: (abandon) => request.whenAbandoned(abandon),
    pipeline: request,
    decompression,
    connection,
    fetchBytesMax: charged?.fetchBytesMax,
  }
  const { observer } = services
  const traced = { version: apiVersion, body: observer.watching ? withoutSecrets(api, body) : body }
  const parsed = { origin, handler, context, request, body, traced, charged, timed }
  if (observer.watching)
    observer.tell({ type: 'RequestStarted', api: apiKey, clientId, correlationId, request: traced })
  const end = (ending: Ending): void => endWith(services, parsed, ending)
  if (services.intercept === undefined || kind !== 'broker') carryOut(services, parsed, end)
  else intercept(services, parsed, end)
  charged?.suspend()
  timed?.suspend()
}

function endWith({ observer }: Services, parsed: Parsed, ending: Ending): void {
  const { origin, request } = parsed
  const { apiKey, clientId, correlationId } = request.header
  if (observer.watching) {
    const response = Array.isArray(ending) ? ending : undefined
    observer.tell({ type: 'RequestAnswered', api: apiKey, clientId, correlationId, request: parsed.traced, response })
  }
  if (observer.levels.logsRequests) observer.named('requests').info(requestLine(parsed, ending))
  parsed.timed?.end(parsed.charged?.throttleMs ?? 0)
  if (typeof ending === 'object' && 'closeBecause' in ending)
    refuse(origin, request, ending.closeBecause, ending.isReset)
  else request.reply(ending)
}

/** It has nothing of the body, which may hold secrets and records. */
function requestLine({ handler, context, request }: Parsed, ending: Ending): string {
  const { apiVersion, clientId, session, listener } = context
  const sender = `client ${JSON.stringify(clientId)} (${session.principal} at ${session.clientHost})`
  return `completed ${handler.api.name} v${apiVersion} #${request.header.correlationId} of ${sender} on listener ${listener} with ${bytesOf(ending)} bytes`
}

function refuse({ connection, complaints }: Origin, { header }: ServerRequest, why: string, isReset = false): void {
  complaints.warn(`connection of ${header.clientId ?? 'a client'} closed: ${why}`)
  if (isReset) connection.reset()
  else connection.close()
}

function refuseUnserved(services: Services, origin: Origin, { header }: ServerRequest, what: string): void {
  services.unserved.asked(header.clientId, what)
  services.onRefusal?.(origin.listener, unsupportedClause(what))
  origin.connection.close()
}

/** Asks the interceptor whether to handle the request normally, or to change, slow, hold or drop its response. */
function intercept(services: Services, parsed: Parsed, end: (ending: Ending) => void): void {
  const { handler, context, body } = parsed
  const { api } = handler
  const topics = (): readonly string[] => topicsOfRequest(services, api.key, body)
  const partitions = () => partitionsOfRequest(services, api.key, body)
  const topicIdOf = (topic: string) => services.image.topic(topic)?.id
  const interception = services.intercept?.({ api, context, body, topics, partitions, topicIdOf })
  if (interception === undefined) return carryOut(services, parsed, end)
  const {
    carriedOut,
    answer,
    amend,
    hold,
    delayUs,
    onAnswer,
    isReset = false,
    requestPace,
    responsePace,
  } = interception
  const { clock } = services.world
  const withoutAnswer = { closeBecause: `the interceptor dropped the ${api.name} response`, isReset }
  const afterHold = (of: Hold['of'], release: () => void): void => {
    if (hold?.of !== of) return release()
    const { request, origin } = parsed
    holdRequest(clock, hold, { request, connection: origin.connection, release, drop: () => end(withoutAnswer) })
  }
  const endLate = (own: Ending): void => {
    const ending = answer === undefined ? own : answer === 'close' ? withoutAnswer : endingOf(services, parsed, answer)
    const respond = (): void => {
      onAnswer?.()
      end(responsePace !== undefined && Array.isArray(ending) ? pacedResponse(clock, responsePace, ending) : ending)
    }
    afterHold('response', delayUs === 0 ? respond : () => clock.setTimer(delayUs, respond))
  }
  const begin = (): void => {
    if (carriedOut) carryOut(services, { ...parsed, body: interception.body ?? body }, endLate, amend)
    else endLate(withoutAnswer)
  }
  if (requestPace === undefined) afterHold('request', begin)
  else paceRequest(clock, requestPace, parsed.request, () => afterHold('request', begin))
}

function carryOut(
  services: Services,
  parsed: Parsed,
  end: (ending: Ending) => void,
  amend?: Interception['amend'],
): void {
  const { origin, handler, context, request, body } = parsed
  if (origin.kind === 'broker' && isForwarded(handler) && !services.controller.isActive) {
    return forward(services, context, request.bytes.subarray(0, request.bodyEnd), (frame) =>
      end(forwardedEnding(services, parsed, frame)),
    )
  }
  handler.handle(services, context, body, (own) => {
    const response = amend === undefined || typeof own === 'string' ? own : amend(own)
    end(throttledEnding(services, parsed, response))
  })
}

/** The controller's response is passed on as it is, unless this broker counts its errors or may add a throttle time. */
function forwardedEnding(services: Services, parsed: Parsed, frame: readonly Uint8Array[] | undefined): Ending {
  const { api } = parsed.handler
  if (frame === undefined) return { closeBecause: `no controller responded to the forwarded ${api.name} request` }
  if (parsed.charged === undefined && parsed.timed === undefined) return frame
  try {
    return throttledEnding(services, parsed, decodeResponse(api, parsed.context.apiVersion, frame.at(-1)!).body)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return { closeBecause: `the controller's ${api.name} response is malformed: ${error.message}` }
  }
}

function throttledEnding(services: Services, parsed: Parsed, response: Encodable<Message> | 'none' | 'close'): Ending {
  const { charged } = parsed
  if (charged === undefined || typeof response === 'string') return endingOf(services, parsed, response)
  const ending = endingOf(services, parsed, charged.throttle(response))
  charged.encoded(bytesOf(ending))
  return ending
}

/** The size of the response, or 0 if there is none. */
function bytesOf(ending: Ending): number {
  return ending === 'none' || 'closeBecause' in ending ? 0 : ending.reduce((sum, part) => sum + part.length, 0)
}

function endingOf(
  { observer }: Services,
  { handler: { api }, request, timed }: Parsed,
  response: Encodable<Message> | 'none' | 'close',
): Ending {
  if (response === 'none') return 'none'
  if (response === 'close')
    return { closeBecause: `the ${api.name} request failed, and has no response that could report the error` }
  if (timed !== undefined) timed.response = response
  const { apiVersion, correlationId } = request.header
  // A response that its version cannot encode is a bug in the handler. It closes this connection but does not stop the
  // broker.
  const frame = caught(ProtocolError, () => encodeAnswer(api, apiVersion, correlationId, response))
  if (!(frame instanceof ProtocolError)) return frame
  observer
    .named('handlers')
    .error(`bug: cannot encode the ${api.name} response of version ${apiVersion}: ${frame.message}`, {
      cause: 'bug',
    })
  return { closeBecause: `the ${api.name} response cannot be encoded` }
}

function decodeBody(api: Api, { header, bytes, bodyStart, bodyEnd }: ServerRequest): Decoded<Message> | ProtocolError {
  return caught(ProtocolError, () => decodeRequestBody(api, header.apiVersion, bytes, bodyStart, bodyEnd))
}
