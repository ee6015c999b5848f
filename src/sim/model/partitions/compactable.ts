/** Decides which records one cleaning may remove, from the batches of its replica. Sources: KIP-98, KIP-534. */

import type { Batch } from '../../facts/batch.ts'
import { abortedBatches, lastRecords } from '../../facts/last-records.ts'
import { firstOpenOffset } from '../../facts/transactions-in.ts'

/**
 * Returns whether a cleaning up to `endOffset` may remove an offset. It must stop at an open transaction, and keep the last record of
 * each key that is not aborted, unless that is a tombstone and it `includesDeletions`. Few runs ask, so the batches are decoded on
 * the first call.
 */
export function compactableIn(
  batches: readonly Batch[],
  endOffset: number,
  includesDeletions: boolean,
): (offset: number) => boolean {
  let mayRemove: ((offset: number) => boolean) | undefined
  const decide = () => {
    const end = Math.min(endOffset, firstOpenOffset(batches) ?? Infinity)
    const last = [...lastRecords(batches, abortedBatches(batches), end).below.values()]
    const kept = new Set(
      last.filter(({ isTombstone }) => !(isTombstone && includesDeletions)).map(({ offset }) => offset),
    )
    return (offset: number) => offset < end && !kept.has(offset)
  }
  return (offset) => {
    if (offset >= endOffset) return false
    mayRemove ??= decide()
    return mayRemove(offset)
  }
}
