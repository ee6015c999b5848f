/** The committed records of the metadata log that concern brokers, topics and partitions, reduced to what they change. */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { ClusterState } from '../../sim/model/metadata/cluster-state.ts'

export type MetadataChange =
  | { readonly kind: 'broker'; readonly id: number; readonly state: 'registered' | 'fenced' | 'unfenced' | 'stopping' }
  | { readonly kind: 'topic'; readonly name: string }
  /** The leader is −1 if there is none. */
  | { readonly kind: 'partition'; readonly name: string; readonly leader: number; readonly isr: readonly number[] }

export interface MetadataEntry {
  readonly offset: number
  /** The epoch of the controller that wrote it. */
  readonly epoch: number
  readonly type: MetadataRecord['type']
  readonly change: MetadataChange
}

/** `state` has just applied the batch that these records end. */
export function entriesOf(records: readonly MetadataRecord[], epoch: number, state: ClusterState): MetadataEntry[] {
  return records.flatMap((record, index) => {
    const change = changeOf(record, state)
    return change === undefined
      ? []
      : { offset: state.endOffset - records.length + index, epoch, type: record.type, change }
  })
}

function changeOf(record: MetadataRecord, state: ClusterState): MetadataChange | undefined {
  switch (record.type) {
    case 'RegisterBrokerRecord':
      return { kind: 'broker', id: record.brokerId, state: 'registered' }
    case 'BrokerRegistrationChangeRecord':
      if (record.fenced !== 0)
        return { kind: 'broker', id: record.brokerId, state: record.fenced > 0 ? 'fenced' : 'unfenced' }
      return record.inControlledShutdown > 0 ? { kind: 'broker', id: record.brokerId, state: 'stopping' } : undefined
    case 'TopicRecord':
      return { kind: 'topic', name: record.name }
    case 'PartitionRecord':
    case 'PartitionChangeRecord': {
      const partition = state.partition(record.topicId, record.partitionId)
      return (
        partition && {
          kind: 'partition',
          name: state.nameOf(partition),
          leader: partition.leader,
          isr: [...partition.isr],
        }
      )
    }
    default:
      return undefined
  }
}
