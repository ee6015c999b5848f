/** Follows the metadata log through the events of the nodes, to learn each partition's leader and ISR when they are committed. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { Batch } from '../../sim/facts/batch.ts'
import { ClusterState } from '../../sim/model/metadata/cluster-state.ts'
import { changedPartitions, type NamedPartition } from '../../sim/story/changed-partitions.ts'
import { entriesOf, type MetadataEntry } from './metadata-entries.ts'

export class CommittedMetadata {
  readonly #state = new ClusterState()
  /** The batch that each node appended last at each offset, by `node/offset`. */
  readonly #appended = new Map<string, Uint8Array>()
  readonly #onEntry: (entry: MetadataEntry) => void
  #endOffset = 0

  constructor(onEntry: (entry: MetadataEntry) => void) {
    this.#onEntry = onEntry
  }

  /** The brokers that are registered and not fenced. */
  get unfenced(): readonly number[] {
    return [...this.#state.brokers].flatMap(([id, { isFenced }]) => (isFenced ? [] : id))
  }

  /** Returns the partitions for which this event commits a change. */
  onEvent(node: number, event: BrokerEvent): readonly NamedPartition[] {
    if (event.type === 'BatchAppended' && event.partition === METADATA_PARTITION) {
      this.#appended.set(`${node}/${event.baseOffset}`, event.batch.slice())
    }
    const changed: NamedPartition[] = []
    while (event.type === 'MetadataCommitted' && this.#endOffset < event.endOffset) {
      // The first node to commit a batch is the leader, which has it in its log.
      const batch = new Batch(this.#appended.get(`${node}/${this.#endOffset}`)!)
      this.#endOffset = batch.header.lastOffset + 1
      const records = this.#state.apply(batch)
      changed.push(...changedPartitions(this.#state, records))
      for (const entry of entriesOf(records, batch.header.leaderEpoch, this.#state)) this.#onEntry(entry)
    }
    return changed
  }
}
