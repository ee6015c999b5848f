/** What idempotent and transactional producers have written to one replica, recomputed from its batches. */

import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { type BatchHeader, nextSequence } from '../../../protocol/record-batch.ts'
import type { Batch } from '../../facts/batch.ts'
import type { View } from '../view.ts'

/** The part of a transaction that is in one log. */
export interface LoggedTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstOffset: number
  /** Infinite while it is open. */
  readonly markerOffset: number
  readonly isAborted: boolean
}

export type Producer = View<ProducerState>

class ProducerState {
  /** The headers of its batches in offset order, without markers. */
  readonly headers: BatchHeader[] = []
  readonly markers: { readonly header: BatchHeader; readonly coordinatorEpoch: number }[] = []
  /** Its transactions that have records here, oldest first. */
  readonly transactions: LoggedTransaction[] = []
  /** The header of its last batch or marker, which has its current epoch. */
  last: BatchHeader
  openTransaction: LoggedTransaction | undefined
  wasRemoved = false
  /** The end of the log when the state was last rebuilt. */
  rebuiltEnd = 0
  readonly #expiredEnd: () => number

  constructor(first: BatchHeader, expiredEnd: () => number) {
    this.last = first
    this.#expiredEnd = expiredEnd
  }

  /** A replica has expired the producer after its batches below this offset. Otherwise it is 0. */
  get expiredEnd(): number {
    return this.#expiredEnd()
  }

  /**
   * The broker may not know the producer, because it has expired, or because its batches were removed and no snapshot need have it
   * when the log was loaded or truncated. An unknown producer may use any sequence and epoch (KIP-360).
   */
  get mayBeForgotten(): boolean {
    return this.wasRemoved || this.isBelow(this.expiredEnd)
  }

  /**
   * The timestamps that the broker may have for one of its batches, other than the batch's own. Kafka's producer snapshots have
   * one timestamp for the last batch, which a marker replaces, and no earlier batch is stored with a higher one. This applies once
   * a load or a truncation has read the snapshot.
   */
  snapshotTimestampsOf({ baseOffset, maxTimestamp }: BatchHeader): readonly number[] {
    const nextOffset = this.headers.find((header) => header.baseOffset > baseOffset)?.baseOffset ?? Infinity
    return [...this.headers, ...this.markers.map(({ header }) => header)]
      .filter((later) => later.baseOffset > baseOffset && later.baseOffset < this.rebuiltEnd)
      .filter((later) => later.baseOffset < nextOffset || later.maxTimestamp < maxTimestamp)
      .map((later) => later.maxTimestamp)
  }

  /** A later marker does not count, because it does not restore a forgotten sequence. */
  isBelow(offset: number): boolean {
    return (this.headers.at(-1) ?? this.last).lastOffset < offset
  }
}

export class Producers extends Map<number, ProducerState> {
  /** The transactions of all producers, by first offset. */
  readonly transactions: LoggedTransaction[] = []
  readonly #expiredEndOf: (producerId: number) => number

  constructor(expiredEndOf: (producerId: number) => number) {
    super()
    this.#expiredEndOf = expiredEndOf
  }

  add({ header, bytes }: Batch): void {
    const { producerId, producerEpoch, baseOffset, isControl, isTransactional } = header
    if (producerId < 0) return
    const marker = isControl ? readEndTxnMarker(bytes, 0) : undefined
    // Compaction has emptied the marker.
    if (isControl && marker === undefined) return
    const producer = this.get(producerId) ?? new ProducerState(header, () => this.#expiredEndOf(producerId))
    this.set(producerId, producer)
    producer.last = header
    if (marker !== undefined) {
      producer.markers.push({ header, coordinatorEpoch: marker.coordinatorEpoch })
      Object.assign(producer.openTransaction ?? {}, { markerOffset: baseOffset, isAborted: marker.isAborted })
      producer.openTransaction = undefined
      return
    }
    producer.headers.push(header)
    producer.wasRemoved = false
    if (!isTransactional || producer.openTransaction !== undefined) return
    const begun = { producerId, producerEpoch, firstOffset: baseOffset, markerOffset: Infinity, isAborted: false }
    producer.openTransaction = begun
    producer.transactions.push(begun)
    this.transactions.push(begun)
  }

  /** The producers whose batches are all below `unknownEnd` may be forgotten. */
  rebuild(batches: readonly Batch[], unknownEnd: number, wasCleaned: boolean): void {
    this.clear()
    this.transactions.length = 0
    for (const batch of batches) this.add(batch)
    for (const producer of this.values()) {
      producer.rebuiltEnd = (batches.at(-1)?.header.lastOffset ?? -1) + 1
      producer.wasRemoved = producer.isBelow(unknownEnd) || (wasCleaned && lastInEpoch(producer) === undefined)
    }
  }
}

/** The producer's last batch, unless a marker has begun a new epoch since. */
export function lastInEpoch({ headers, last }: Producer): BatchHeader | undefined {
  const header = headers.at(-1)
  return header?.producerEpoch === last.producerEpoch ? header : undefined
}

/** The sequence number of the last record of a batch, or −1 for the batches of a group coordinator, which have none. */
export function lastSequenceOf({ baseSequence, baseOffset, lastOffset }: BatchHeader): number {
  return baseSequence < 0 ? -1 : nextSequence(baseSequence, lastOffset - baseOffset)
}
