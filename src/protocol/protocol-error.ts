/**
 * The only error of this module: malformed bytes, or a value that cannot be encoded.
 *
 * It is an operating failure, not a bug. Code that reads a socket or a file catches it in one place, and closes the
 * connection or ends the log there. It has the byte position and the field path. The path is built while the error
 * propagates, so successful reads pay nothing for it.
 */

import { unlessThrown } from '../world/caught.ts'

/**
 * - `TRUNCATED`: the bytes end before the value does.
 * - `MALFORMED`: bytes that no encoder could have written (invalid UTF-8, an unexpected null, bytes left over, …).
 * - `TOO_LARGE`: a length that the frame cannot hold or that the protocol does not allow.
 * - `UNSUPPORTED_VERSION`: no such version of the message, or a value that this version of it cannot carry.
 * - `OUT_OF_RANGE`: a number outside its type, an int64 beyond 2^53 − 1, a text that is not valid Unicode.
 */
export type ProtocolErrorCode = 'TRUNCATED' | 'MALFORMED' | 'TOO_LARGE' | 'UNSUPPORTED_VERSION' | 'OUT_OF_RANGE'

/** A protocol error. Programs should check `code`, not the message. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError'
  readonly code: ProtocolErrorCode
  /** Index of the byte at which the error was found: into the input when decoding, into the output when encoding. */
  readonly position: number
  /** The description without the position. */
  readonly detail: string
  private location = ''

  constructor(code: ProtocolErrorCode, position: number, detail: string) {
    super(`${detail} (${code} at byte ${position})`)
    this.code = code
    this.position = position
    this.detail = detail
  }

  /** The field, as in `topicData[2].partitionData[0].index`. Empty if the error is not in a field. */
  get path(): string {
    return this.location
  }

  /** Puts the enclosing field's name, or an element's `[index]`, before the path; returns this same error. */
  within(segment: string): this {
    const inner = this.location
    this.location = inner === '' || inner.startsWith('[') ? segment + inner : `${segment}.${inner}`
    this.message = `${this.location}: ${this.detail} (${this.code} at byte ${this.position})`
    return this
  }
}

/** The error to rethrow from inside the field or element `segment`; errors of other kinds are returned untouched. */
export function located(error: unknown, segment: string): unknown {
  return error instanceof ProtocolError ? error.within(segment) : error
}

/** Returns undefined if `decode` throws a `ProtocolError`. */
export function unlessMalformed<T>(decode: () => T): T | undefined {
  return unlessThrown(ProtocolError, decode)
}
