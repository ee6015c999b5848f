/** A log as a table: the last record of each key, recomputed from its batches. */

import type { Batch, KeyedRecord } from './batch.ts'
import { transactionsIn } from './transactions-in.ts'

/** Returns the last record of each key below `upTo`, and the offsets of all records from there on. */
export function lastRecords(
  batches: readonly Batch[],
  aborted: ReadonlySet<number>,
  upTo: number,
): { readonly below: ReadonlyMap<string, KeyedRecord>; readonly above: readonly number[] } {
  const below = new Map<string, KeyedRecord>()
  const above: number[] = []
  for (const batch of batches) {
    const { baseOffset, isControl } = batch.header
    if (isControl || (baseOffset < upTo && aborted.has(baseOffset))) continue
    for (const record of batch.records) {
      if (record.offset >= upTo) above.push(record.offset)
      else if (record.key !== undefined) below.set(record.key, record)
    }
  }
  return { below, above }
}

/** The batches that have records for users, unless their transaction is aborted. */
export function dataBatches(batches: readonly Batch[]): readonly Batch[] {
  const aborted = abortedBatches(batches)
  return batches.filter(({ header }) => !header.isControl && !aborted.has(header.baseOffset))
}

/** The base offsets of the batches of aborted transactions. */
export function abortedBatches(batches: readonly Batch[]): ReadonlySet<number> {
  return new Set(
    transactionsIn(batches)
      .filter(({ isAborted }) => isAborted)
      .flatMap(({ batches }) => batches.map(({ header }) => header.baseOffset)),
  )
}
