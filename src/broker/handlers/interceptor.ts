/**
 * A hook between a client's request and its handler, which can replace, delay or hold the response. It is optional, and is
 * given when the broker is started. It sees only well-formed requests of supported versions on the broker listeners,
 * from clients or other brokers. It never sees quorum traffic.
 */

import type { Api } from '../../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { RequestContext } from './request-context.ts'

/** Called once for each request, in order, before its handler. Returns undefined to leave the request alone. */
export type Interceptor = (request: InterceptedRequest) => Interception | undefined

/** Called when a connection is closed because of bytes that no interceptor sees. `clause` completes a sentence about the client. */
export type OnRefusal = (listener: string, clause: string) => void

/** A request that is about to be handled. */
export interface InterceptedRequest {
  readonly api: Api
  readonly context: RequestContext
  /** Valid only during the call. */
  readonly body: Decoded<Message>
  /**
   * The distinct names of the request's topics, including those given by a known id or by its fetch session. Empty if
   * it asks for all topics.
   */
  topics(): readonly string[]
  /** The partitions that the request names, including those of its fetch session. */
  partitions(): readonly { readonly topic: string; readonly partition: number }[]
  /** Undefined if this broker does not know the topic. */
  topicIdOf(topic: string): Uuid | undefined
}

/** What to do with the request. */
export interface Interception {
  /** Whether the handler runs. */
  readonly carriedOut: boolean
  /** The request that the handler gets. Default: the one that the client sent. */
  readonly body?: Decoded<Message>
  /** The response to send, or `close` to close the connection. Undefined means the handler's own response. */
  readonly answer: Encodable<Message> | 'close' | undefined
  /** Whether `close` resets the connection. Default: it is closed in an orderly way. */
  readonly isReset?: boolean
  /** Changes the handler's own response. It is not called for a request that is forwarded to the controller. */
  readonly amend?: (response: Encodable<Message>) => Encodable<Message>
  readonly hold?: Hold
  /** How long the response is delayed, in monotonic µs. Later responses on the connection wait too. */
  readonly delayUs: number
  /** The slow links over which the request arrives, before any hold, and its response leaves, after any delay. */
  readonly requestPace?: Pace | undefined
  readonly responsePace?: Pace | undefined
  /** Called just before the response is sent or the connection is closed. */
  readonly onAnswer?: (() => void) | undefined
}

/** A link with limited bandwidth, which connections use in turns. */
export interface Pace {
  /** The most bytes of one turn, at least 1. */
  readonly turnBytes: number
  /** Takes the next turn. The result returns how many whole µs remain until these bytes have passed. */
  reserve(bytes: number): () => number
}

/** Keeps a request waiting until the interceptor decides. Later requests on the connection wait too. */
export interface Hold {
  /** A `request` waits before its handler runs, and a `response` afterwards. */
  readonly of: 'request' | 'response'
  /** Called when the wait begins. */
  onHeld(): void
  /** Polled during the wait. `drop` closes the connection, as does a client that has disconnected. */
  decision(): 'wait' | 'release' | 'drop'
}
