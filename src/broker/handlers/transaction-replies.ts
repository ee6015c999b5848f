/** Translates the errors of the transaction coordinator for older clients. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'

/** Versions from before KIP-588 report a fenced producer as INVALID_PRODUCER_EPOCH. */
export function codeForVersion(code: ErrorCode, knowsFenced: boolean): ErrorCode {
  return code === errorCode.PRODUCER_FENCED && !knowsFenced ? errorCode.INVALID_PRODUCER_EPOCH : code
}
