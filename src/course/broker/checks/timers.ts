/** Judges a broker's timers in the same way on a quiet machine and on a busy one. */

import type { Cluster } from '../cluster/cluster.ts'
import { WAIT_SECONDS } from '../patience.ts'
import { roundTrip } from './descriptions.ts'

/** More messages than a follower needs to connect, truncate and fetch. */
const HOPS = 8

/**
 * Waits for something that a broker's timer causes. A busy machine does not stretch its timers, so the fair clock would excuse a
 * pause that is too long. This allows only as much more time as the brokers' slowest response meanwhile explains.
 */
export async function wakesInTime(cluster: Cluster, hasHappened: () => boolean, dueMs = 0): Promise<boolean> {
  const startMs = performance.now()
  let latestMs = startMs
  let slowestMs = 0
  const allowedMs = dueMs + WAIT_SECONDS * 1000
  await cluster.patience.until(async () => {
    await Promise.all(cluster.ids.map((id) => roundTrip(cluster.client(id))))
    slowestMs = Math.max(slowestMs, performance.now() - latestMs)
    latestMs = performance.now()
    return hasHappened() || latestMs - startMs > allowedMs + HOPS * slowestMs
  }, allowedMs / 1000)
  return hasHappened()
}
