/**
 * What is kept for one partition of an internal topic, and how it writes there. Its owner (`groups`, later `transactions`)
 * implements `Shard`; the coordinator hands it a `ShardLog`.
 */

import type { ErrorCode } from '../../protocol/errors.ts'

/** A record of the partition. Its bytes are borrowed: whoever keeps them copies them. */
export interface LoggedRecord {
  readonly offset: number
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs: number
  /** −1 outside of transactions. */
  readonly producerId: number
  readonly key: Uint8Array
  /** Null: a tombstone. */
  readonly value: Uint8Array | null
}

/**
 * State made of records. One is made for each term of leadership and dropped with it: what was applied and never committed
 * goes with it too, and the next one loads what the log has.
 */
export interface Shard {
  /**
   * Applies a record, in the order of the log: one that is loaded, or that was just appended. A type that it does not know
   * is passed over; the record stays in the log. @throws {ProtocolError} where one of a known type is damaged.
   */
  apply(record: LoggedRecord): void
  /** The transaction that this producer had open here has ended: what it wrote counts from now on, or never. */
  transactionEnded(producerId: number, isCommitted: boolean, markerOffset: number): void
  /** Everything is loaded: requests come from now on, and timers may start. */
  started(): void
  /** This broker leads no longer, or stops: timers end. What waits for `ShardLog` was answered NOT_COORDINATOR before. */
  stopped(): void
}

export interface NewRecord {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
}

/** Told once what became of a write, or of a wait; never within the call that asked. */
export type Written = (error: ErrorCode) => void

/** The partition that a shard writes to. */
export interface ShardLog {
  /** Its index in the internal topic. */
  readonly partition: number
  /** The largest batch that the partition accepts. */
  readonly batchBytesMax: number
  /** Whether the records below `endOffset` are committed. */
  isCommitted(endOffset: number): boolean
  /**
   * Appends the records as one batch and applies them before it returns; returns false if it did not. `records` may encode
   * lazily: iteration stops once the batch is too large. `done` receives:
   * - NONE when these records and all earlier ones are committed.
   * - UNKNOWN_SERVER_ERROR if the records do not fit in a batch or cannot be encoded. Nothing was appended.
   * - COORDINATOR_NOT_AVAILABLE if the commit timed out. The records are applied and may still be committed.
   * - NOT_COORDINATOR if the disk is full (nothing was appended), or leadership was lost (they may still be committed).
   */
  write(records: Iterable<NewRecord>, done: Written): boolean
  /** Calls `done` when every applied record is committed. A response based on the state must wait, or a failover could undo it. */
  whenCommitted(done: Written): void
}
