/**
 * Exponential backoff. The delay doubles after each failure, up to a maximum. A jitter of ±20% keeps clients from
 * retrying at the same time.
 *
 * Source: KIP-580; Kafka's `ExponentialBackoff`.
 */

import type { Random } from '../world/random.ts'
import { drawBelow } from '../world/random.ts'

/** Keeps the power within 32 bits. The maximum delay is reached long before this many doublings. */
const doublingsMax = 20

/** The initial backoff after CONCURRENT_TRANSACTIONS, which lasts only until the previous transaction's markers are written. */
export const BUSY_BACKOFF_MS = 5

/** The wait before attempt number `failures + 1`, in milliseconds, at most `maxMs`; `failures` >= 1. */
export function backoffMs(random: Random, initialMs: number, maxMs: number, failures: number): number {
  const full = Math.min(maxMs, initialMs * 2 ** Math.min(failures - 1, doublingsMax))
  return Math.min(maxMs, Math.trunc((full * (80 + drawBelow(random, 41))) / 100))
}
