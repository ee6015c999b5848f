/** The transactions of a log, recomputed from its batches. */

import { readEndTxnMarker } from '../../protocol/control-records.ts'
import type { Batch } from './batch.ts'

export interface Transaction {
  readonly firstOffset: number
  /** The batches with its records. There is at least one. */
  readonly batches: readonly Batch[]
  /** Undefined while it is open. */
  readonly marker: Batch | undefined
  readonly isAborted: boolean
}

interface Growing extends Transaction {
  readonly batches: Batch[]
  marker: Batch | undefined
  isAborted: boolean
}

/** Returns them in the order in which they began. A marker without a transaction is ignored. */
export function transactionsIn(batches: readonly Batch[]): readonly Transaction[] {
  const found: Growing[] = []
  const open = new Map<number, Growing>()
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
      const begun: Growing = { firstOffset: baseOffset, batches: [batch], marker: undefined, isAborted: false }
      open.set(producerId, begun)
      found.push(begun)
    } else transaction.batches.push(batch)
  }
  return found
}

/** The first offset of the oldest open transaction, or undefined if none is open. */
export function firstOpenOffset(batches: readonly Batch[]): number | undefined {
  return transactionsIn(batches).find(({ marker }) => marker === undefined)?.firstOffset
}
