/** The result of an operation on a share partition or a share session, as responses report it. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

export interface Outcome {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

export function outcomeOf(code: ErrorCode, errorMessage: string | null = null): Outcome {
  return { errorCode: code, errorMessage }
}

export const SUCCESS: Outcome = Object.freeze(outcomeOf(errorCode.NONE))
