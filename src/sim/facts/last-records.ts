/** A log as a table: the last record of each key, recomputed from its batches. */

import { plainRecords } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import type { Batch } from './batch.ts'
import { transactionsIn } from './transactions-in.ts'

/** The last record of a key. */
interface Last {
  readonly offset: number
  readonly isTombstone: boolean
  readonly batch: Batch
}

/** Returns the last record of each key below `upTo`, and the offsets of all records from there on. */
export function lastRecords(
  batches: readonly Batch[],
  aborted: ReadonlySet<number>,
  upTo: number,
): { readonly below: ReadonlyMap<string, Last>; readonly above: readonly number[] } {
  const below = new Map<string, Last>()
  const above: number[] = []
  for (const batch of batches) {
    const { header, bytes } = batch
    if (header.isControl || (header.baseOffset < upTo && aborted.has(header.baseOffset))) continue
    const plain = plainRecords(bytes, 0, simCodecs)
    const cursor = new RecordCursor(bytes, 0, plain)
    while (cursor.next()) {
      const { offset, keyStart, keyLength, valueLength } = cursor
      if (offset >= upTo) above.push(offset)
      // A record without a key was written before compaction was enabled.
      else if (keyLength >= 0) {
        const key = (plain ?? bytes).subarray(keyStart, keyStart + keyLength).join()
        below.set(key, { offset, isTombstone: valueLength < 0, batch })
      }
    }
  }
  return { below, above }
}

/** The base offsets of the batches of aborted transactions. */
export function abortedBatches(batches: readonly Batch[]): ReadonlySet<number> {
  return new Set(
    transactionsIn(batches)
      .filter(({ isAborted }) => isAborted)
      .flatMap(({ batches }) => batches.map(({ header }) => header.baseOffset)),
  )
}
