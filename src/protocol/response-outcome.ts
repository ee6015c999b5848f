/** The outcome of a response of any API. */

import { errorCode, errorName } from './errors.ts'

/** With these errors, the controller could not decide on a change. They say nothing about the request. */
export const undecidedCodes: readonly number[] = [
  errorCode.NOT_CONTROLLER,
  errorCode.REQUEST_TIMED_OUT,
  errorCode.KAFKA_STORAGE_ERROR,
]

/** The first error code at any depth of a decoded response, or 0 if it has none. */
export function firstError(part: unknown): number {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return 0
  const own = 'errorCode' in part ? Number(part.errorCode) : 0
  return Object.values(part).reduce((code: number, inner) => code || firstError(inner), own)
}

/** The name of a response's first error, and its throttle time. */
export function outcomeOf(response: unknown): string {
  if (response === undefined) return 'no response'
  const code = firstError(response)
  return (code === 0 ? 'no error' : errorName(code)) + throttlingOf(response)
}

/** A clause with the throttle time of a response, or an empty text if it has none. */
export function throttlingOf(response: unknown): string {
  const { throttleTimeMs = 0 } = (response ?? {}) as { throttleTimeMs?: number }
  return throttleTimeMs > 0 ? `, throttled for ${throttleTimeMs} ms` : ''
}
