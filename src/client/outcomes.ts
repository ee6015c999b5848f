/**
 * The outcomes of calls, and what a failure proves.
 *
 * A *definite* failure means that the call had no effect and never will. After an *indefinite* failure it may have had
 * an effect, or may still have one. Checkers rely on this, so a failure is indefinite when in doubt. This file
 * classifies one attempt. A call with several attempts is indefinite if any attempt was, unless a later response proves
 * its result.
 *
 * A leader may return NOT_LEADER_OR_FOLLOWER after it has appended the batch (KAFKA-13574). Likewise, a controller
 * returns NOT_CONTROLLER if it appended a change and then lost leadership, and that change may still be committed.
 *
 * Source: the classification in Jepsen's Kafka tests.
 */

import { type ErrorName, errorCode, errorName } from '../protocol/errors.ts'
import type { WireError } from '../wire/wire-error.ts'

/** Whether a failed call certainly had no effect. */
export type Certainty = 'definite' | 'indefinite'

/** A call that did not succeed. */
export interface Failure {
  readonly kind: 'failed'
  readonly certainty: Certainty
  /** Kafka's name of the error, or a `ClientErrorName`. Code should branch on this field. */
  readonly error: string
  /** A human-readable description of what happened, why, and what to do. */
  readonly message: string
}

/** A value or a failure. */
export type Outcome<T> = { readonly kind: 'ok'; readonly value: T } | Failure

/**
 * Errors that the client raises itself:
 * - `DELIVERY_TIMED_OUT`: no acknowledgement arrived within `deliveryTimeoutMs`.
 * - `METADATA_TIMED_OUT`: the topic's partitions, or a broker to ask, were not found in time.
 * - `API_TIMED_OUT`: a call got no final response within `defaultApiTimeoutMs`.
 * - `MESSAGE_TOO_LARGE`: the record is larger than `maxRequestBytes`. Brokers return this error too.
 * - `INVALID_RECORD`: the record has content that cannot be sent. Brokers return this error too.
 * - `BUFFER_EXHAUSTED`: the producer already holds `bufferBytes` of pending records.
 * - `INVALID_PARTITION`: the topic has no such partition.
 * - `UNKNOWN_TOPIC_OR_PARTITION`: the topic does not exist and will not be auto-created. Brokers return this error too.
 * - `LOG_TRUNCATED`: records before this consumer's position were truncated from the log (KIP-320).
 * - `NOT_A_MEMBER`: a consumer committed offsets while it was not, or not yet, a member of its group.
 * - `SHARE_SESSION_NOT_FOUND`: the share session that acquired the record has ended. Brokers return this error too.
 * - `EARLIER_RECORD_FAILED`: with `failsInOrder`, an earlier record for the same partition failed.
 * - `EPOCH_SPENT`: the producer of a service needs a new epoch for this partition, and only the service can give it one.
 * - `TRANSACTION_ABORTED`: a record or a request was given up, because its transaction has failed or was aborted.
 * - `COMMIT_UNKNOWN`: `abort` has ended a transaction that an earlier `commit` may have committed.
 * - `INVALID_STATE`: a producer or a share consumer cannot make this call now, or a filter names an unknown transaction state.
 * - `INVALID_OFFSETS`: the arguments of `sendOffsets` are malformed.
 * - `NO_SUCH_TRANSACTION`: no open transaction starts at the offset that `abortTransaction` was given.
 * - `AUTHENTICATION_FAILED`: a broker refused the client's credentials, or the TLS handshake failed. It is not retried.
 * - `CLOSED`: the client was closed before the call completed.
 */
export type ClientErrorName =
  | 'DELIVERY_TIMED_OUT'
  | 'METADATA_TIMED_OUT'
  | 'API_TIMED_OUT'
  | 'MESSAGE_TOO_LARGE'
  | 'INVALID_RECORD'
  | 'BUFFER_EXHAUSTED'
  | 'INVALID_PARTITION'
  | 'UNKNOWN_TOPIC_OR_PARTITION'
  | 'LOG_TRUNCATED'
  | 'NOT_A_MEMBER'
  | 'SHARE_SESSION_NOT_FOUND'
  | 'EARLIER_RECORD_FAILED'
  | 'EPOCH_SPENT'
  | 'TRANSACTION_ABORTED'
  | 'COMMIT_UNKNOWN'
  | 'INVALID_STATE'
  | 'INVALID_OFFSETS'
  | 'NO_SUCH_TRANSACTION'
  | 'AUTHENTICATION_FAILED'
  | 'CLOSED'

/** Errors that prove that the attempt had no effect and never will. All others are indefinite. */
const definiteCodes: ReadonlySet<number> = new Set([
  errorCode.OFFSET_OUT_OF_RANGE,
  errorCode.CORRUPT_MESSAGE,
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.INVALID_FETCH_SIZE,
  errorCode.LEADER_NOT_AVAILABLE,
  errorCode.MESSAGE_TOO_LARGE,
  errorCode.INVALID_TOPIC_EXCEPTION,
  errorCode.RECORD_LIST_TOO_LARGE,
  errorCode.NOT_ENOUGH_REPLICAS,
  errorCode.INVALID_REQUIRED_ACKS,
  errorCode.TOPIC_AUTHORIZATION_FAILED,
  errorCode.GROUP_AUTHORIZATION_FAILED,
  errorCode.CLUSTER_AUTHORIZATION_FAILED,
  errorCode.SECURITY_DISABLED,
  errorCode.INVALID_TIMESTAMP,
  errorCode.UNSUPPORTED_VERSION,
  errorCode.TOPIC_ALREADY_EXISTS,
  errorCode.INVALID_PARTITIONS,
  errorCode.INVALID_REPLICATION_FACTOR,
  errorCode.INVALID_REPLICA_ASSIGNMENT,
  errorCode.INVALID_CONFIG,
  errorCode.INVALID_REQUEST,
  errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  errorCode.POLICY_VIOLATION,
  errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCode.INVALID_PRODUCER_EPOCH,
  errorCode.INVALID_TXN_STATE,
  errorCode.INVALID_PRODUCER_ID_MAPPING,
  errorCode.INVALID_TRANSACTION_TIMEOUT,
  errorCode.CONCURRENT_TRANSACTIONS,
  errorCode.TRANSACTION_ABORTABLE,
  errorCode.TRANSACTIONAL_ID_NOT_FOUND,
  errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  errorCode.UNKNOWN_PRODUCER_ID,
  errorCode.UNSUPPORTED_COMPRESSION_TYPE,
  errorCode.OFFSET_NOT_AVAILABLE,
  errorCode.INVALID_RECORD,
  errorCode.THROTTLING_QUOTA_EXCEEDED,
  errorCode.PRODUCER_FENCED,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.INCONSISTENT_TOPIC_ID,
  errorCode.ILLEGAL_GENERATION,
  errorCode.UNKNOWN_MEMBER_ID,
  errorCode.REBALANCE_IN_PROGRESS,
  errorCode.FENCED_INSTANCE_ID,
  errorCode.INCONSISTENT_GROUP_PROTOCOL,
  errorCode.INVALID_GROUP_ID,
  errorCode.INVALID_SESSION_TIMEOUT,
  errorCode.GROUP_MAX_SIZE_REACHED,
  errorCode.GROUP_ID_NOT_FOUND,
  errorCode.NON_EMPTY_GROUP,
  errorCode.TOPIC_DELETION_DISABLED,
  errorCode.TRANSACTION_COORDINATOR_FENCED,
  errorCode.OFFSET_METADATA_TOO_LARGE,
  errorCode.INVALID_COMMIT_OFFSET_SIZE,
  errorCode.STALE_MEMBER_EPOCH,
  errorCode.FENCED_MEMBER_EPOCH,
  errorCode.UNRELEASED_INSTANCE_ID,
  errorCode.UNSUPPORTED_ASSIGNOR,
])

/** Whether an attempt that got this error code failed definitely. */
export function certaintyOf(code: number): Certainty {
  return definiteCodes.has(code) ? 'definite' : 'indefinite'
}

/** The failure of a call whose only attempt got this error code. */
export function failureOfCode(code: number, context: string, detail: string | null): Failure {
  const name = errorName(code)
  const advice = name.endsWith('AUTHORIZATION_FAILED')
    ? "; this client's principal lacks an ACL, which the broker's log names"
    : ''
  return failure(
    certaintyOf(code),
    name,
    `${context}: the broker answered ${name}${detail === null ? '' : ` (${detail})`}${advice}`,
  )
}

/**
 * The failure of a call whose only attempt got no response. It is definite if no byte of the request can have been
 * sent.
 */
export function failureOfWire(error: WireError, context: string): Failure {
  const name = error.code === 'AUTHENTICATION_FAILED' ? error.code : nameOfWire(error)
  return failure(error.sent ? 'indefinite' : 'definite', name, `${context}: ${error.message}`)
}

/** The failure of a call that could not connect because authentication failed. Undefined for other errors, which a retry may resolve. */
export function authenticationFailure(error: WireError | undefined): Failure | undefined {
  if (error?.code !== 'AUTHENTICATION_FAILED' || error.sent) return undefined
  return clientFailure('definite', error.code, error.message)
}

/** The name that Kafka's own clients use for this network error. */
export function nameOfWire({ code }: WireError): ErrorName {
  if (code === 'TIMED_OUT') return 'REQUEST_TIMED_OUT'
  return code === 'UNSUPPORTED_VERSION' ? code : 'NETWORK_EXCEPTION'
}

/** A failure that the client raises itself. */
export function clientFailure(certainty: Certainty, name: ClientErrorName, message: string): Failure {
  return failure(certainty, name, message)
}

/** Makes a call's last failure indefinite, because an earlier attempt was indefinite. */
export function afterIndefinite(last: Failure): Failure {
  if (last.certainty === 'indefinite') return last
  return failure('indefinite', last.error, `${last.message}; the outcome of an earlier attempt is unknown`)
}

/** Makes the failure of one entry of a request indefinite if another has succeeded. `codes` has the error code of each entry. */
export function amongOthers(refused: Failure, codes: readonly number[]): Failure {
  if (!codes.includes(errorCode.NONE)) return refused
  return failure('indefinite', refused.error, `${refused.message}; other entries succeeded`)
}

function failure(certainty: Certainty, error: string, message: string): Failure {
  return { kind: 'failed', certainty, error, message }
}
