/** Judges a broker's timers in the same way on a quiet machine and on a busy one. */

import { inBoth } from '../../../lab/bilingual.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { WAIT_SECONDS } from '../patience.ts'
import { roundTrip } from './descriptions.ts'

/** More messages than a follower needs to connect, truncate and fetch. */
const HOPS = 8

export const overdue = inBoth(
  `There is no response ${WAIT_SECONDS} s after the request’s time was up.`,
  `요청의 대기 시간이 끝나고 ${WAIT_SECONDS}초가 지나도 응답이 없습니다.`,
)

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
