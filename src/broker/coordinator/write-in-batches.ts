/** Writes records that need not be atomic, such as tombstones, in as many batches as their size requires. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { NewRecord, ShardLog, Written } from './shard.ts'

/** Upper bounds of the bytes that a batch and a record need besides keys and values. */
const BATCH_OVERHEAD_BYTES = 61
const RECORD_OVERHEAD_BYTES = 24

/** `done` receives NONE when all records are committed, otherwise the first error. Stops at a batch that is not appended. */
export function writeInBatches(log: ShardLog, records: Iterable<NewRecord>, done: Written): void {
  let pending = 0
  let outcome: ErrorCode = errorCode.NONE
  const written = (error: ErrorCode): void => {
    if (outcome === errorCode.NONE) outcome = error
    if (--pending === 0) done(outcome)
  }
  for (const batch of batchesOf(records, log.batchBytesMax - BATCH_OVERHEAD_BYTES)) {
    pending++
    if (!log.write(batch, written)) return
  }
}

function* batchesOf(records: Iterable<NewRecord>, bytesMax: number): Generator<readonly NewRecord[], void> {
  let batch: NewRecord[] = []
  let bytes = 0
  for (const record of records) {
    const recordBytes = RECORD_OVERHEAD_BYTES + record.key.length + (record.value?.length ?? 0)
    if (batch.length > 0 && bytes + recordBytes > bytesMax) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(record)
    bytes += recordBytes
  }
  yield batch
}
