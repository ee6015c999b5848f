/** What a consumer with `read_committed` makes of a fetch response if it does not verify checksums. Source: KIP-98. */

import { type LogRecord, parseBatch, splitBatches } from './batches.ts'
import type { Reading } from './judge.ts'

const ABORT_KEY = '\0\0\0\0'

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** It stops at a malformed batch, where a consumer would raise an error. */
export function consume(from: number, bytes: Uint8Array, aborted: readonly AbortedTransaction[]): Reading {
  const ahead = aborted.toSorted((one, other) => one.firstOffset - other.firstOffset)
  const aborting = new Set<number>()
  const records: LogRecord[] = []
  let to = from
  for (const batch of splitBatches(Buffer.from(bytes)).map(parseBatch)) {
    if (batch === undefined) break
    while (ahead.length > 0 && ahead[0]!.firstOffset <= batch.lastOffset) aborting.add(ahead.shift()!.producerId)
    if (batch.isControl) {
      if (batch.records[0]?.key === ABORT_KEY) aborting.delete(batch.producerId)
    } else if (!(batch.isTransactional && aborting.has(batch.producerId))) {
      for (const record of batch.records) {
        if (record.offset < to) continue
        records.push(record)
        to = record.offset + 1
      }
    }
    to = Math.max(to, batch.lastOffset + 1)
  }
  return { from, to, records }
}
