/** The function that an application writes, and what it may use: one record in, table changes and records out. */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'

/** The state of one input partition. Values are stored as JSON: `get` returns a copy, and only `set` changes a row. */
export interface StateTable<Value = unknown> {
  get(key: string): Value | undefined
  /** @throws {TypeError} if the key is not a string or the value has no JSON form */
  set(key: string, value: Value): void
  delete(key: string): void
  /** All keys, sorted, so that the order is the same after a restore. Costs O(n log n). */
  keys(): string[]
}

/** Valid until the process function returns. */
export interface ProcessContext<Value = unknown> {
  readonly table: StateTable<Value>
  /** Produces a record at least once, or with the option `exactlyOnce` exactly once. Its timestamp defaults to that of the input record. */
  emit(record: ProducerRecord): void
}

/**
 * Called synchronously for each record of a partition, in order. After a failure it is called again for the records since
 * the last checkpoint, with the table as it was then. If it throws, the processor stops.
 */
export type Process<Value = unknown> = (record: ConsumedRecord, context: ProcessContext<Value>) => void
