/**
 * The contract between the coordinator and the state of one partition of an internal topic. The owner of the state
 * (`groups`, `transactions`) implements `Shard`, and the coordinator gives it a `ShardLog` to write to.
 */

import type { ErrorCode } from '../../protocol/errors.ts'
import type { TransactionMarker } from '../log/producers/transaction-marker.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'

/** A record of the partition. Its bytes are borrowed, so a shard must copy what it keeps. */
export interface LoggedRecord {
  readonly offset: number
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs: number
  /** −1 outside of transactions. */
  readonly producerId: number
  readonly key: Uint8Array
  /** Null for a tombstone. */
  readonly value: Uint8Array | null
}

/**
 * State that is built from records. Each term has its own shard. Changes that were applied but never committed are
 * dropped with it, and the next shard is loaded from the log.
 */
export interface Shard {
  /**
   * Applies a loaded or newly appended record, in log order. Records of unknown types are ignored and stay in the log.
   * @throws {ProtocolError} if a record is damaged and the shard cannot be loaded without it.
   */
  apply(record: LoggedRecord): void
  /** Ends the producer's open transaction. Its records take effect if it is committed, and are discarded otherwise. */
  transactionEnded(producerId: number, isCommitted: boolean, markerOffset: number): void
  /** Called when loading is complete. Requests arrive from now on, and the shard may start timers. */
  started(): void
  /**
   * Called after `started` whenever more records may be committed, before their writes are acknowledged. This includes records
   * that were loaded, and records whose write has timed out.
   */
  committed?(): void
  /** Called when the term ends, after pending writes have failed with NOT_COORDINATOR. The shard must cancel its timers. */
  stopped(): void
  /** Asserts what must hold between the shard's fields. Called after loading and after each write, if the world checks state. */
  check(): void
  /** Asserts what holds only when no step is in progress. See `Broker.checkBetweenEvents`. */
  checkBetweenEvents?(): void
  /** Asserts that nothing waits or runs. Called after `stopped`, if the world checks state. */
  checkStopped?(): void
}

export interface NewRecord {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
}

/** The transaction that records belong to. */
export interface WritingTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  /** The result of its verification, which the log requires for the first append of a transaction. */
  readonly guard: VerificationGuard | undefined
}

/** Receives the outcome of a write or a wait. It is called once, and never synchronously. */
export type Written = (error: ErrorCode) => void

/** The partition that a shard writes to. */
export interface ShardLog {
  /** The name of the partition, such as `__consumer_offsets-0`. */
  readonly name: string
  /** The partition's current leader epoch, which may rise during a term. It is the coordinator epoch of markers. */
  readonly leaderEpoch: number
  /** The largest batch that the partition accepts. */
  readonly batchBytesMax: number
  /** Whether the records below `endOffset` are committed. */
  isCommitted(endOffset: number): boolean
  /**
   * Appends the records as one batch and applies them before it returns; returns false if it did not. `records` may encode
   * lazily: iteration stops once the batch is too large. `done` receives:
   * - NONE when these records and all earlier ones are committed.
   * - UNKNOWN_SERVER_ERROR if the records do not fit in a batch or cannot be encoded. Nothing was appended.
   * - COORDINATOR_NOT_AVAILABLE if the commit timed out. The records are applied and may still be committed. Also if the
   *   topic requires more in-sync replicas than it has, in which case nothing was appended.
   * - NOT_COORDINATOR if the disk is full (nothing was appended), or leadership was lost (they may still be committed).
   * - INVALID_PRODUCER_EPOCH or INVALID_TXN_STATE if the producer is fenced or its `transaction` has ended. Nothing was appended.
   */
  write(records: Iterable<NewRecord>, done: Written, transaction?: WritingTransaction): boolean
  /**
   * Appends a marker and ends its transaction in the shard. `done` is called as for `write`, or with INVALID_PRODUCER_EPOCH or
   * TRANSACTION_COORDINATOR_FENCED if the marker is stale.
   */
  writeMarker(marker: TransactionMarker, done: Written): void
  /** Calls `done` when every applied record is committed. A response based on the state must wait, or a failover could undo it. */
  whenCommitted(done: Written): void
}
