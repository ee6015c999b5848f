/** What the time bounds of clients allow for. */

import type { Client } from '../../model/clients/client.ts'

/** Clients round timeouts up to whole milliseconds. Their timers are otherwise exact. */
export const ROUNDING_MS = 5

/** The shortest pause after this many failures in a row, with a jitter of 20 % (KIP-580). */
export function backoffMinMs({ settings }: Client, failures = 1): number {
  return Math.floor(
    0.8 * Math.min(settings.retryBackoffMaxMs, settings.retryBackoffMs * 2 ** Math.min(failures - 1, 20)),
  )
}

export function elapsedMs({ nowUs }: Client, sinceUs: number): number {
  return (nowUs - sinceUs) / 1000
}
