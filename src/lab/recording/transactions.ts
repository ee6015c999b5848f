/** The transactions in a log, derived from its batches as a `read_committed` consumer derives them. Source: KIP-98. */

import type { Batch } from './change.ts'
import type { Replica } from './picture.ts'

export type TransactionState = 'open' | 'committed' | 'aborted'

/** The state of each batch that holds records of a transaction, by its base offset. */
export function transactionStates(batches: readonly Batch[]): ReadonlyMap<number, TransactionState> {
  const states = new Map<number, TransactionState>()
  const nextMarkers = new Map<number, TransactionState>()
  for (const { baseOffset, content } of batches.toReversed()) {
    if (content?.header.isTransactional !== true) continue
    const { producerId } = content.header
    if (content.marker === undefined) states.set(baseOffset, nextMarkers.get(producerId) ?? 'open')
    else nextMarkers.set(producerId, content.marker === 'commit' ? 'committed' : 'aborted')
  }
  return states
}

/** The offset below which `read_committed` consumers may read: that of the first open transaction, or the high watermark. */
export function lastStableOffset({ batches, highWatermark }: Replica): number {
  const open = [...transactionStates(batches)].flatMap(([offset, state]) => (state === 'open' ? offset : []))
  return Math.min(highWatermark, ...open)
}
