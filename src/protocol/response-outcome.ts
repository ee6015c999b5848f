/** The outcome of a response of any API. */

import { errorName } from './errors.ts'

/** The first error code at any depth of a decoded response, or 0 if it has none. */
export function firstError(part: unknown): number {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return 0
  const own = 'errorCode' in part ? Number(part.errorCode) : 0
  return Object.values(part).reduce((code: number, inner) => code || firstError(inner), own)
}

/** The name of a response's first error, and its throttle time. */
export function outcomeOf(response: unknown): string {
  if (response === undefined) return 'no response'
  const { throttleTimeMs = 0 } = response as { throttleTimeMs?: number }
  const code = firstError(response)
  return `${code === 0 ? 'no error' : errorName(code)}${throttleTimeMs > 0 ? `, throttled for ${throttleTimeMs} ms` : ''}`
}
