/**
 * The rows that workloads write if their topics are compacted. Compaction may remove a record once a later record of its
 * row was sent, and a tombstone some time after that.
 *
 * A record's value alone determines its row and whether it is a tombstone, so a history contains both facts.
 */

import { scramble } from '../../world/scramble.ts'
import { partsOf, type RecordContent } from '../actor/record-content.ts'
import type { Value } from '../history/operation.ts'

/** The number of rows in a partition. It is small, so that each row is written often. */
const rows = 6
/** One in this many records deletes its row. */
const deletionsOneIn = 4

interface RowChange {
  readonly row: string
  readonly isDeletion: boolean
}

/** The change that a record makes. Returns undefined for a value that is not one of ours. */
export function rowChangeOf(value: Value): RowChange | undefined {
  const parts = partsOf(value)
  if (parts === undefined) return undefined
  // A retry of a record makes the same change.
  const drawn = scramble(scramble(parts.operationId + 0x7ab1e) ^ parts.index)
  return { row: `row-${drawn % rows}`, isDeletion: (drawn >>> 8) % deletionsOneIn === 0 }
}

/** The record with its row as its key, so that keys repeat and some records are tombstones. */
export function asRowChange<Content extends RecordContent>(record: Content): Content {
  const { row, isDeletion } = rowChangeOf(record.value)!
  return { ...record, key: row, isDeletion }
}
