/**
 * What committed metadata says of partitions, in plain words for the timeline: who leads, who is in sync, who else may
 * lead. Every record is told once, when the first node knows it committed.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { ClusterState } from '../model/metadata/cluster-state.ts'
import type { NamedPartition } from '../run/onlooker.ts'

/** The partitions that these records make or change, as they are after them all. */
export function changedPartitions(state: ClusterState, records: readonly MetadataRecord[]): readonly NamedPartition[] {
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

/** One clause for each of them. */
export function metadataWords(state: ClusterState, records: readonly MetadataRecord[]): readonly string[] {
  return changedPartitions(state, records).map(({ name, partition: { leader, leaderEpoch, isr, elr } }) => {
    const leads = leader < 0 ? 'no node leads' : `node ${leader} leads`
    const eligible = elr.length === 0 ? '' : `; eligible leaders: ${elr.join(', ')}`
    const inSync = isr.length === 0 ? 'the ISR is empty' : `ISR: ${isr.join(', ')}`
    return `${leads} ${name} in epoch ${leaderEpoch}; ${inSync}${eligible}`
  })
}
