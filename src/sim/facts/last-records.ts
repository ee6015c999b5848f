/** A log as a table: the last record of each key, recomputed from its batches. */

import { plainRecords } from '../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../protocol/records.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import type { Batch } from './batch.ts'
import { transactionsIn } from './transactions-in.ts'

interface KeyedRecord {
  readonly offset: number
  /** Undefined for a record without a key, which was written before compaction was enabled. */
  readonly key: string | undefined
  readonly isTombstone: boolean
  readonly batch: Batch
}

/** The records of the batches, without markers. */
export function* recordsIn(batches: readonly Batch[]): Generator<KeyedRecord> {
  for (const batch of batches) {
    if (batch.header.isControl) continue
    const plain = plainRecords(batch.bytes, 0, simCodecs)
    const cursor = new RecordCursor(batch.bytes, 0, plain)
    while (cursor.next()) {
      const { offset, keyStart, keyLength, valueLength } = cursor
      const key = keyLength < 0 ? undefined : (plain ?? batch.bytes).subarray(keyStart, keyStart + keyLength).join()
      yield { offset, key, isTombstone: valueLength < 0, batch }
    }
  }
}

/** Returns the last record of each key below `upTo`, and the offsets of all records from there on. */
export function lastRecords(
  batches: readonly Batch[],
  aborted: ReadonlySet<number>,
  upTo: number,
): { readonly below: ReadonlyMap<string, KeyedRecord>; readonly above: readonly number[] } {
  const below = new Map<string, KeyedRecord>()
  const above: number[] = []
  const counted = batches.filter(({ header }) => !(header.baseOffset < upTo && aborted.has(header.baseOffset)))
  for (const record of recordsIn(counted)) {
    if (record.offset >= upTo) above.push(record.offset)
    else if (record.key !== undefined) below.set(record.key, record)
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
