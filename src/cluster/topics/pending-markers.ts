/**
 * Waits for the markers of transactions that have ended. A producer's commit returns before the markers are written, so a
 * test that reads right afterwards would otherwise miss the transaction's records and offsets.
 */

import { internalTopics } from '../../broker/coordinator/internal-topics.ts'
import type { Client } from '../../client/client.ts'
import { nativeMonotonicMs, nativeSetTimeout } from '../../real/native-timers.ts'
import type { ClusterView } from '../cluster-view.ts'

/** A marker takes longer only if its partition is unavailable. The read then returns what is committed so far. */
const WITHIN_MS = 2000
const POLL_MS = 2

/** Whether a producer has ever used a transactional id in the cluster. */
export function hasTransactions({ brokers }: Pick<ClusterView, 'brokers'>): boolean {
  return brokers.some(({ image }) => image?.topic(internalTopics.transactions.name) !== undefined)
}

/** Transactions that end later are not waited for, so busy producers do not prolong the wait. */
export async function waitForMarkers(cluster: Pick<ClusterView, 'brokers'>, client: Client): Promise<void> {
  if (!hasTransactions(cluster)) return
  const untilMs = nativeMonotonicMs() + WITHIN_MS
  let pending = await endingIds(client)
  while (pending.length > 0 && nativeMonotonicMs() < untilMs) {
    await new Promise<void>((resolve) => void nativeSetTimeout(resolve, POLL_MS))
    const still = new Set(await endingIds(client))
    pending = pending.filter((id) => still.has(id))
  }
}

async function endingIds(client: Client): Promise<readonly string[]> {
  const listed = await client.transactions({ states: ['PrepareCommit', 'PrepareAbort'] })
  return listed.kind === 'ok' ? listed.value.map(({ transactionalId }) => transactionalId) : []
}
