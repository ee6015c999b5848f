/**
 * The failure of a connection or of a request on it.
 *
 * `sent` matters most to callers. A request that never reached the network certainly had no effect. For any other, the
 * client cannot know whether the broker acted on it.
 */

import { StacklessError } from '../world/stackless-error.ts'

/**
 * - `REFUSED`: connecting or negotiating versions failed.
 * - `AUTHENTICATION_FAILED`: the TLS handshake or the SASL exchange was refused. Another attempt would fail too.
 * - `TIMED_OUT`: connecting or a request took too long.
 * - `CLOSED`: the connection is closed, or not ready yet.
 * - `ANSWER_LOST`: the rest of a partly sent response could not be read from disk.
 * - `MALFORMED_REQUEST`: a client sent an invalid or oversized frame length.
 * - `MALFORMED_RESPONSE`: a broker sent an unreadable or unexpected response.
 * - `UNSUPPORTED_VERSION`: the request cannot be encoded at this version. Other requests are unaffected.
 * - `TOO_MANY_IN_FLIGHT`: the request queue is full. Other requests are unaffected.
 */
export type WireErrorCode =
  | 'REFUSED'
  | 'AUTHENTICATION_FAILED'
  | 'TIMED_OUT'
  | 'CLOSED'
  | 'ANSWER_LOST'
  | 'MALFORMED_REQUEST'
  | 'MALFORMED_RESPONSE'
  | 'UNSUPPORTED_VERSION'
  | 'TOO_MANY_IN_FLIGHT'

/** A connection or request failure. Programs should check `code` and `sent`, not the message. */
export class WireError extends StacklessError {
  override readonly name = 'WireError'
  readonly code: WireErrorCode
  /** False if no byte of the request reached the network. Always false for the failure of a whole connection. */
  readonly sent: boolean

  constructor(code: WireErrorCode, message: string, options: { readonly sent: boolean; readonly cause?: unknown }) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.code = code
    this.sent = options.sent
  }

  /** Copies a connection's failure for one of its requests. */
  ofRequest(sent: boolean): WireError {
    return new WireError(this.code, this.message, { sent, cause: this.cause })
  }
}

/** The failure of a request that was not handed to the network, or of a connection as a whole. */
export function unsent(code: WireErrorCode, message: string, cause?: unknown): WireError {
  return new WireError(code, message, { sent: false, cause })
}
