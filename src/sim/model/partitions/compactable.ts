/** Decides which records one cleaning may remove, from the batches of its replica. Sources: KIP-98, KIP-534. */

import type { Batch } from '../../facts/batch.ts'
import { abortedBatches, lastRecords } from '../../facts/last-records.ts'

/**
 * Returns whether a cleaning up to `endOffset` may remove an offset. It must keep the last record of each key that is not aborted,
 * unless that is a tombstone and it `includesDeletions`. Few runs ask, so the batches are decoded on the first call.
 */
export function compactableIn(
  batches: readonly Batch[],
  endOffset: number,
  includesDeletions: boolean,
): (offset: number) => boolean {
  let kept: ReadonlySet<number> | undefined
  const findKept = () => {
    const last = [...lastRecords(batches, abortedBatches(batches), endOffset).below.values()]
    return new Set(last.filter(({ isTombstone }) => !(isTombstone && includesDeletions)).map(({ offset }) => offset))
  }
  return (offset) => {
    if (offset >= endOffset) return false
    kept ??= findKept()
    return !kept.has(offset)
  }
}
