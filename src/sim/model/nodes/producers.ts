/** What the idempotent producers have written to one replica, recomputed from its batches. */

import { type BatchHeader, nextSequence } from '../../../protocol/record-batch.ts'

export interface Producer {
  /** The headers of its batches in offset order, without markers. There is at least one. */
  readonly headers: readonly BatchHeader[]
  /**
   * All its batches were below the log start offset when the log was loaded or truncated, so the broker may not know it. An
   * unknown producer may use any sequence and epoch (KIP-360).
   */
  readonly mayBeForgotten: boolean
}

export class Producers extends Map<number, { headers: BatchHeader[]; mayBeForgotten: boolean }> {
  add(header: BatchHeader): void {
    if (header.producerId < 0 || header.isControl) return
    const headers = this.get(header.producerId)?.headers ?? []
    headers.push(header)
    this.set(header.producerId, { headers, mayBeForgotten: false })
  }

  rebuild(batches: readonly { readonly header: BatchHeader }[], startOffset: number): void {
    this.clear()
    for (const { header } of batches) this.add(header)
    for (const producer of this.values()) producer.mayBeForgotten = producer.headers.at(-1)!.lastOffset < startOffset
  }
}

/** The sequence number of the last record of a batch. */
export function lastSequenceOf({ baseSequence, baseOffset, lastOffset }: BatchHeader): number {
  return nextSequence(baseSequence, lastOffset - baseOffset)
}
