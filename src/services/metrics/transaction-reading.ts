/** Reads the transactional ids that this broker coordinates. */

import type { MonitoredNode } from '../../broker/broker.ts'
import { isIdle } from '../../broker/transactions/transaction-state.ts'
import type { Pace } from './pace.ts'

export interface TransactionsReading {
  readonly ids: number
  /** The age of the oldest transaction that is not complete, or 0. */
  readonly openMsMax: number
}

/** Returns undefined while a partition is being loaded, because the figures would be too low. */
export async function readTransactions(
  { transactions, world }: MonitoredNode,
  pace: Pace,
): Promise<TransactionsReading | undefined> {
  const shards = transactions.shards()
  if (typeof shards === 'number') return undefined
  const nowMs = world.clock.wallMs()
  const reading = { ids: 0, openMsMax: 0 }
  for (const { states } of shards) {
    reading.ids += states.size
    for (const state of [...states.values()]) {
      if (pace.isDue) await pace.pause()
      if (!isIdle(state) && state.startMs >= 0) reading.openMsMax = Math.max(reading.openMsMax, nowMs - state.startMs)
    }
  }
  return reading
}
