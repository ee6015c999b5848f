/** The producer id, epoch and sequence numbers that one broker expects from each transactional id of a sequence. */

import { batchOf } from '../../test/support/protocol/batch.ts'

/** Values that depend on earlier responses. `of` is a transactional id; `plus` is the distance from the correct value. */
export type TransactionalSymbol =
  | { readonly $: 'transactional producer id'; readonly of: string }
  | { readonly $: 'transactional epoch'; readonly of: string; readonly plus: number; readonly min: number }
  | TransactionalBatch

export interface TransactionalBatch {
  readonly $: 'transactional batch'
  readonly of: string
  /** `TOPIC/PARTITION`, which selects the sequence number. */
  readonly to: string
  readonly count: number
  readonly epochPlus: number
  readonly sequencePlus: number
  /** If false, the batch has the producer's id and epoch but lacks the transactional flag. */
  readonly isTransactional: boolean
}

interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

const UNINITIALISED: Producer = { producerId: 2_000_000_000, producerEpoch: 0 }

export class TransactionalProducers {
  readonly #producers = new Map<string, Producer>()
  readonly #nextSequences = new Map<string, number>()

  /** The transactional ids that have a producer id, as they were drawn. */
  get ids(): readonly string[] {
    return [...this.#producers.keys()]
  }

  /** Records the response to InitProducerId or EndTxn. */
  assign(transactionalId: string, { producerId, producerEpoch }: Producer): void {
    this.#producers.set(transactionalId, { producerId, producerEpoch })
  }

  /** Records that the broker accepted a batch. */
  advance(batch: TransactionalBatch): void {
    const key = this.#sequenceKey(batch)
    this.#nextSequences.set(key, Math.max(this.#nextSequences.get(key) ?? 0, this.#sequenceOf(batch) + batch.count))
  }

  resolve(symbol: TransactionalSymbol, baseMs: number): number | Uint8Array {
    const { producerId } = this.#producer(symbol.of)
    if (symbol.$ === 'transactional producer id') return producerId
    if (symbol.$ === 'transactional epoch') return Math.max(symbol.min, this.#epochOf(symbol.of, symbol.plus))
    const records = Array.from({ length: symbol.count }, () => ({ key: 'k', value: symbol.of, plusMs: 0 }))
    const producer = { of: 0, epoch: this.#batchEpochOf(symbol), sequence: this.#sequenceOf(symbol) }
    const flaw = symbol.isTransactional ? 'transactional' : null
    return batchOf({ $: 'batch', codec: 'none', records, producer, flaw }, baseMs, () => producerId)
  }

  #producer(transactionalId: string): Producer {
    return this.#producers.get(transactionalId) ?? UNINITIALISED
  }

  #epochOf(transactionalId: string, plus: number): number {
    return this.#producer(transactionalId).producerEpoch + plus
  }

  #sequenceOf(batch: TransactionalBatch): number {
    return Math.max(0, (this.#nextSequences.get(this.#sequenceKey(batch)) ?? 0) + batch.sequencePlus)
  }

  /** Never negative, because a batch with a producer id and no epoch is a known difference. */
  #batchEpochOf({ of, epochPlus }: TransactionalBatch): number {
    return Math.max(0, this.#epochOf(of, epochPlus))
  }

  #sequenceKey(batch: TransactionalBatch): string {
    return `${batch.of}/${this.#batchEpochOf(batch)}/${batch.to}`
  }
}
