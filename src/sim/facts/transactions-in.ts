/** The transactions of a log, recomputed from its batches. */

import { readEndTxnMarker } from '../../protocol/control-records.ts'
import type { GhostBatch } from '../invariants/ghost.ts'

export interface GhostTransaction {
  readonly firstOffset: number
  /** With its records; at least one. */
  readonly batches: readonly GhostBatch[]
  /** Undefined while it is open. */
  readonly marker: GhostBatch | undefined
  readonly isAborted: boolean
}

interface Begun extends GhostTransaction {
  readonly batches: GhostBatch[]
  marker: GhostBatch | undefined
  isAborted: boolean
}

/** In the order in which they began; markers that end nothing are passed over. */
export function transactionsIn(batches: readonly GhostBatch[]): readonly GhostTransaction[] {
  const found: Begun[] = []
  const open = new Map<number, Begun>()
  for (const batch of batches) {
    const { baseOffset, producerId, isTransactional, isControl } = batch.header
    if (!isTransactional) continue
    const transaction = open.get(producerId)
    if (isControl) {
      const marker = readEndTxnMarker(batch.bytes, 0)
      if (transaction === undefined || marker === undefined) continue
      open.delete(producerId)
      transaction.marker = batch
      transaction.isAborted = marker.isAborted
    } else if (transaction === undefined) {
      const begun: Begun = { firstOffset: baseOffset, batches: [batch], marker: undefined, isAborted: false }
      open.set(producerId, begun)
      found.push(begun)
    } else transaction.batches.push(batch)
  }
  return found
}

/** Where the first transaction began that none of these batches ends; undefined where none is open. */
export function firstOpenOffset(batches: readonly GhostBatch[]): number | undefined {
  return transactionsIn(batches).find(({ marker }) => marker === undefined)?.firstOffset
}
