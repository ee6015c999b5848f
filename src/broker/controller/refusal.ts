/** The controller's error value: a Kafka error code and a message. It is returned or passed to `done`, never thrown. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

/** A refused request, or a refused part of one. */
export class Refusal {
  readonly errorCode: ErrorCode
  /** Null if Kafka sends only the code. */
  readonly errorMessage: string | null
  /** The underlying operating error, if any. */
  readonly cause: Error | undefined

  constructor(code: ErrorCode, message: string | null, cause?: Error) {
    this.errorCode = code
    this.errorMessage = message
    this.cause = cause
  }
}

/** Gets undefined after the commit, or the reason why the decision is not known to be committed. */
export type Decided = (refusal: Refusal | undefined) => void

/** Charges the partitions of one topic to the sender's quota, or returns why they may not be created or deleted now. */
export type ChargePartitions = (count: number) => Refusal | undefined

/** The deadline passed before the controller started the request, so nothing was done. */
export function timedOut(): Refusal {
  return new Refusal(errorCode.REQUEST_TIMED_OUT, null)
}

/** This node is not the active controller. The next leader may still commit records that were already appended. */
export function notController(): Refusal {
  return new Refusal(errorCode.NOT_CONTROLLER, 'This node is not the active controller.')
}

/** Refuses with INVALID_REQUEST. */
export function invalid(message: string): Refusal {
  return new Refusal(errorCode.INVALID_REQUEST, message)
}
