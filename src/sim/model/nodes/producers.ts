/** What the idempotent producers have written to one replica, recomputed from its batches. */

import { type BatchHeader, nextSequence } from '../../../protocol/record-batch.ts'

export interface Producer {
  /** The headers of its batches in offset order, without markers. There is at least one. */
  readonly headers: readonly BatchHeader[]
  /** A replica has expired the producer after its batches below this offset. Otherwise it is 0. */
  readonly expiredEnd: number
  /**
   * The broker may not know the producer, because it has expired, or because all its batches were below the log start offset
   * when the log was loaded or truncated. An unknown producer may use any sequence and epoch (KIP-360).
   */
  readonly mayBeForgotten: boolean
}

class ProducerState implements Producer {
  readonly headers: BatchHeader[] = []
  wasBelowStart = false
  readonly #expiredEnd: () => number

  constructor(expiredEnd: () => number) {
    this.#expiredEnd = expiredEnd
  }

  get expiredEnd(): number {
    return this.#expiredEnd()
  }

  get mayBeForgotten(): boolean {
    return this.wasBelowStart || this.headers.at(-1)!.lastOffset < this.expiredEnd
  }
}

export class Producers extends Map<number, ProducerState> {
  readonly #expiredEndOf: (producerId: number) => number

  constructor(expiredEndOf: (producerId: number) => number) {
    super()
    this.#expiredEndOf = expiredEndOf
  }

  add(header: BatchHeader): void {
    const { producerId, isControl } = header
    if (producerId < 0 || isControl) return
    const producer = this.get(producerId) ?? new ProducerState(() => this.#expiredEndOf(producerId))
    producer.headers.push(header)
    producer.wasBelowStart = false
    this.set(producerId, producer)
  }

  rebuild(batches: readonly { readonly header: BatchHeader }[], startOffset: number): void {
    this.clear()
    for (const { header } of batches) this.add(header)
    for (const producer of this.values()) producer.wasBelowStart = producer.headers.at(-1)!.lastOffset < startOffset
  }
}

/** The sequence number of the last record of a batch. */
export function lastSequenceOf({ baseSequence, baseOffset, lastOffset }: BatchHeader): number {
  return nextSequence(baseSequence, lastOffset - baseOffset)
}
