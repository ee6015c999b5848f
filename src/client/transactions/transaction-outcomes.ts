/**
 * The outcomes of a transactional producer's calls.
 *
 * Their certainty is about the transaction, not about the call. Only EndTxn can commit a transaction, so every failure is
 * definite until a request to commit may have reached the coordinator.
 *
 * `transactionProtocol: 'old'` has one exception (KAFKA-17754): a delayed EndTxn of an earlier transaction has the same epoch,
 * and can commit or abort a part of this one. The producer cannot detect that.
 */

import type { Certainty, Failure } from '../outcomes.ts'

/**
 * What the caller does next:
 * - `abort`: call `abort`. The producer can then begin another transaction.
 * - `retry`: the call timed out; repeat it.
 * - `close`: the producer was fenced, or cannot continue for another reason. Every later call fails.
 * - `none`: there is nothing to clean up.
 */
export type Recovery = 'abort' | 'retry' | 'close' | 'none'

/** A definite failure means that the transaction did not commit and never will. */
export interface TransactionFailure extends Failure {
  readonly recovery: Recovery
}

/** A value or a failure. */
export type TransactionOutcome<T = undefined> = { readonly kind: 'ok'; readonly value: T } | TransactionFailure

/** The outcome of a call that returns no value. */
export const succeeded = { kind: 'ok', value: undefined } as const

/**
 * INVALID_PRODUCER_EPOCH is not among them: a leader also returns it after the coordinator has aborted a transaction for its
 * timeout (KIP-588). The abort that follows shows whether the producer is fenced.
 */
const fatalErrors: ReadonlySet<string> = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_ID_MAPPING',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'AUTHENTICATION_FAILED',
  'UNSUPPORTED_VERSION',
  'CLOSED',
])

/** Whether the producer cannot continue after this failure, even if it aborts. */
export function isFatal({ error }: Failure): boolean {
  return fatalErrors.has(error)
}

/** Restates the failure of a request or a record as a failure of its transaction. */
export function transactionFailure(cause: Failure, certainty: Certainty, recovery: Recovery): TransactionFailure {
  return { kind: 'failed', certainty, error: cause.error, message: cause.message, recovery }
}
