/** What a log remembers about one producer, in memory and in snapshots. */

export interface ProducerEntry {
  readonly producerId: number
  readonly epoch: number
  /** Up to five batches of this epoch, oldest first. Empty if the epoch has only a marker. */
  readonly batches: readonly BatchMetadata[]
  /** The timestamp of the last batch or marker, in milliseconds. */
  readonly lastTimestamp: number
  /** −1: no coordinator has written a marker. */
  readonly coordinatorEpoch: number
  /** −1: no transaction is open. */
  readonly currentTransactionFirstOffset: number
}

export interface BatchMetadata extends SequenceRange {
  readonly lastOffset: number
  /** `lastOffset` − base offset. */
  readonly offsetDelta: number
  /** The largest timestamp of the batch, in milliseconds. */
  readonly timestamp: number
}

/** First and last sequence number of a batch, inclusive, each in [0, 2^31). */
export interface SequenceRange {
  readonly firstSequence: number
  readonly lastSequence: number
}
