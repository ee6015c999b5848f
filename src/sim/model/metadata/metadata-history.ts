/** Every state that a metadata log has gone through, so that a node or a response can be compared with the state at its offset. */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Batch } from '../../facts/batch.ts'
import type { View } from '../view.ts'
import { ClusterState, type CommittedPartition } from './cluster-state.ts'

/** A state that no longer changes. Its `endOffset` is that of the batch which produced it. */
export type PastState = View<ClusterState>

export class MetadataHistory {
  /** The state after the last batch. It changes in place. */
  readonly current: ClusterState
  readonly #states: PastState[]

  /** A history that starts with a copy of this state. Default: with the empty one. */
  constructor(first?: ClusterState) {
    this.current = new ClusterState(first)
    this.#states = [new ClusterState(first)]
  }

  /** The same contents as `current`. */
  get latest(): PastState {
    return this.#states.at(-1)!
  }

  /** The state of an image that ends at the offset. Offsets between which nothing changed give the same object. */
  at(endOffset: number): PastState {
    return this.#states[this.#indexAt(endOffset)]!
  }

  /** The state at `endOffset` and all later ones, oldest first. */
  since(endOffset: number): readonly PastState[] {
    return this.#states.slice(this.#indexAt(endOffset))
  }

  /** The latest state that satisfies the predicate. */
  findLast(predicate: (state: PastState) => boolean): PastState | undefined {
    return this.#states.findLast(predicate)
  }

  /** The last version of a partition that had this partition epoch. */
  partitionAt(key: string, partitionEpoch: number): CommittedPartition | undefined {
    const state = this.findLast(({ partitions }) => partitions.get(key)?.partitionEpoch === partitionEpoch)
    return state?.partitions.get(key)
  }

  /** Applies the next batch, and returns the records that take effect with it. */
  apply(batch: Batch): readonly MetadataRecord[] {
    const records = this.current.apply(batch)
    if (records.some(({ type }) => type !== 'NoOpRecord')) this.#states.push(new ClusterState(this.current))
    return records
  }

  #indexAt(endOffset: number): number {
    return this.#states.findLastIndex((state, index) => index === 0 || state.endOffset <= endOffset)
  }
}
