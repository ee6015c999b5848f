/** Finds the partitions that a batch of metadata records affects. */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { CommittedPartition } from '../model/metadata/cluster-state.ts'
import type { PastState } from '../model/metadata/metadata-history.ts'

/** A partition in the committed metadata, with the name of its directory: `orders-0`. */
export interface NamedPartition {
  readonly name: string
  readonly partition: CommittedPartition
}

/** The partitions that these records create or change, in their state after all of them. */
export function changedPartitions(state: PastState, records: readonly MetadataRecord[]): readonly NamedPartition[] {
  const changed = new Set<string>()
  for (const record of records) {
    if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue
    changed.add(`${record.topicId}/${record.partitionId}`)
  }
  return [...changed].flatMap((key) => {
    const partition = state.partitions.get(key)
    if (partition === undefined) return []
    return [{ name: `${state.topics.get(partition.topicId)}-${partition.index}`, partition }]
  })
}
