/**
 * One client request, from the call to its completion.
 *
 * The request is encoded immediately, so a body that cannot be encoded fails before anything is sent. It completes
 * exactly once: with a response, with an error, or with neither if no response is expected.
 */

import type { Api } from '../protocol/apis.ts'
import { decodeResponse, encodeRequestParts } from '../protocol/headers.ts'
import { ProtocolError } from '../protocol/protocol-error.ts'
import type { Decoded, Encodable, Message } from '../protocol/schema.ts'
import { caught } from '../world/caught.ts'
import type { Clock, Timer } from '../world/clock.ts'
import type { ClientThrottle } from './client-throttle.ts'
import { unsent, type WireError } from './wire-error.ts'

/** The callback of a request. It gets neither an error nor a response if no response was expected. */
export type RequestDone<Response extends Message> = (
  error: WireError | undefined,
  response: Decoded<Response> | undefined,
) => void

/** How a request is sent. */
export interface RequestOptions {
  /** The maximum time from the call to the response. */
  readonly timeoutMs: number
  /** The most to which the broker's throttling may extend that time. Default: it is not extended. */
  readonly throttledTimeoutMs?: number
  /** False for a Produce with acks=0, which is done once it is handed to the network. Default true. */
  readonly expectsResponse?: boolean
}

/** A pending request. */
export interface ClientCall {
  readonly correlationId: number
  /** The request's frame. */
  readonly parts: readonly Uint8Array[]
  readonly expectsResponse: boolean
  /** The request's timeout, set when the connection accepts the call. */
  timer: Timer | undefined
  readonly fail: (error: WireError) => void
  /**
   * Completes the call with a response frame, if one is expected, after passing its throttle time to `throttle`. Returns
   * the error if the frame cannot be decoded.
   */
  readonly succeed: (frame: Uint8Array | undefined, throttle?: ClientThrottle) => ProtocolError | undefined
}

/** The arguments of a request. */
export interface CallInput<Request extends Message, Response extends Message> {
  readonly api: Api<Request, Response>
  readonly version: number
  readonly body: Encodable<Request>
  readonly done: RequestDone<Response>
  readonly expectsResponse: boolean
}

/** Encodes a call. Returns UNSUPPORTED_VERSION if the version cannot represent the body. */
export function encodeCall<Request extends Message, Response extends Message>(
  { api, version, body, done, expectsResponse }: CallInput<Request, Response>,
  correlationId: number,
  clientId: string,
): ClientCall | WireError {
  try {
    return {
      correlationId,
      parts: encodeRequestParts(api, version, correlationId, clientId, body),
      expectsResponse,
      timer: undefined,
      fail: (error) => done(error, undefined),
      succeed: (frame, throttle) => {
        const response = frame && caught(ProtocolError, () => decodeResponse(api, version, frame).body)
        if (response instanceof ProtocolError) return response
        throttle?.pause((response as { readonly throttleTimeMs?: number } | undefined)?.throttleTimeMs ?? 0)
        done(undefined, response)
        return undefined
      },
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    const message = `${api.name} cannot be sent at version ${version}: ${error.message}`
    return unsent('UNSUPPORTED_VERSION', message, error)
  }
}

/** Completes the call with an error. */
export function failCall(call: ClientCall, error: WireError): void {
  call.timer?.cancel()
  call.fail(error)
}

/** Postpones completions to a separate event, in order, so that they never run inside the call that requested them. */
export class DeferredCompletions {
  readonly #clock: Clock
  #waiting: (() => void)[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs `complete` in a later event, after the earlier deferred completions. */
  defer(complete: () => void): void {
    this.#waiting.push(complete)
    if (this.#waiting.length > 1) return
    this.#clock.setTimer(0, () => {
      const due = this.#waiting
      this.#waiting = []
      for (const each of due) each()
    })
  }
}
