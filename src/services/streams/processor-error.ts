/** The operating failures of a processor. `processor.ts` handles them all: it restarts, or stops if that cannot help. */

import type { Failure } from '../../client/outcomes.ts'

/** Failures that would happen again after a restart. */
const fatalCodes: ReadonlySet<string> = new Set([
  ...['PROCESS_FAILED', 'INVALID_CHANGELOG', 'STATE_LOST', 'OFFSET_OUT_OF_RANGE', 'LOG_TRUNCATED'],
  ...['MESSAGE_TOO_LARGE', 'INVALID_RECORD', 'INVALID_TIMESTAMP', 'INVALID_TOPIC_EXCEPTION', 'INVALID_CONFIG'],
  ...['RECORD_LIST_TOO_LARGE', 'INVALID_SESSION_TIMEOUT', 'TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED'],
  ...['INVALID_TRANSACTION_TIMEOUT', 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
])

/** Why a processor restarted or stopped. */
export class ProcessorError extends Error {
  override readonly name = 'ProcessorError'
  /** The name of a Kafka or client error, or one of those in docs/clients/streams.md. */
  readonly code: string

  constructor(code: string, message: string, options?: { readonly cause: unknown }) {
    super(message, options)
    this.code = code
  }

  /** Whether a restart cannot help. */
  get isFatal(): boolean {
    return fatalCodes.has(this.code)
  }
}

/** Returns the outcome of a client call. @throws {ProcessorError} if the call failed */
export function succeeded<T extends { readonly kind: string }>(outcome: T | Failure): Exclude<T, Failure> {
  if ('error' in outcome) throw new ProcessorError(outcome.error, outcome.message)
  return outcome as Exclude<T, Failure>
}
