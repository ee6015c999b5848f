/** The cluster's metadata log: the batches that any node has reported as committed. Invariants check that they really are. */

import { type Batch, batchAt, firstBatchFrom } from '../../facts/batch.ts'

export class CommittedLog {
  readonly #batches: Batch[] = []

  get endOffset(): number {
    return (this.#batches.at(-1)?.header.lastOffset ?? -1) + 1
  }

  get batches(): readonly Batch[] {
    return this.#batches
  }

  /** The batch that holds the offset. */
  batchAt(offset: number): Batch | undefined {
    return batchAt(this.#batches, offset)
  }

  /** A node with these batches reports those below `endOffset` as committed. Returns the ones that are new. */
  applyCommit(batches: readonly Batch[], endOffset: number): readonly Batch[] {
    const fresh = batches.slice(firstBatchFrom(batches, this.endOffset), firstBatchFrom(batches, endOffset))
    this.#batches.push(...fresh)
    return fresh
  }
}
