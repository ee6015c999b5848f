/** A coordinator's request to end a producer's transaction in one partition. KIP-98, KIP-1228. */

export interface TransactionMarker {
  readonly producerId: number
  readonly producerEpoch: number
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number
  readonly isCommitted: boolean
  /** The protocol version of the transaction. It is not stored in the log. */
  readonly transactionVersion: number
}

/** Whether the marker's epoch is above that of the transaction that it ends, as it is from version 2 on (KIP-890). */
export function hasBumpedEpoch({ transactionVersion }: Pick<TransactionMarker, 'transactionVersion'>): boolean {
  return transactionVersion >= 2
}
