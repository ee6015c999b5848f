/**
 * The transactions that the old protocol was allowed to tear (KAFKA-17754).
 *
 * Before version 2 of the transaction protocol (KIP-890), consecutive transactions of a producer have the same epoch. A
 * broker cannot tell that a delayed request belongs to an earlier one. A late EndTxn commits or aborts the part of the
 * current transaction that has been written so far. A late Produce or TxnOffsetCommit adds data of an earlier
 * transaction to the current one.
 *
 * A history does not show this, so the simulator's model passes in the transactions in which it saw such a request take
 * effect. Only these are exempt from atomicity.
 */

import type { CommittedPosition, Value } from '../history/operation.ts'
import { type RecordedTransaction, sendsOf } from '../history/transactions.ts'

/** A client's transaction that is not atomic. Times are on the history's clock. */
export interface TornTransaction {
  readonly transactionalId: string
  /** `EndTxn` and `WriteTxnMarkers`: a late request of an earlier transaction ended it. Otherwise one of its own writes arrived late. */
  readonly cause: 'EndTxn' | 'WriteTxnMarkers' | 'Produce' | 'TxnOffsetCommit'
  readonly atTimeUs: number
  /** When its first request was sent. */
  readonly beganUs: number
  /** Everything that the client sent in it. */
  readonly values: readonly Value[]
  readonly offsets: readonly (CommittedPosition & { readonly group: string })[]
}

/** Whether a transaction of the history is one of the torn ones. Its records identify it. */
export function isAmong(torn: readonly TornTransaction[], transaction: RecordedTransaction): boolean {
  return torn.some(
    ({ transactionalId, values }) =>
      transactionalId === transaction.transactionalId &&
      sendsOf(transaction).some((send) => send.value.some(({ value }) => values.includes(value))),
  )
}
