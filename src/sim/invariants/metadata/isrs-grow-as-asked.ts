/**
 * A leader's high watermark waits for a follower only while its request is pending, and only the incarnation that fetched has
 * proved that it has the records. An election may also put the new leader into the ISR, alone.
 */

import type { FactOf } from '../../model/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'

type Request = FactOf<'IsrChangeAsked'>

/** The state holds the requests of the leaders, by the key of the partition. */
export const isrsGrowAsAsked = protocolRule<Map<string, Request[]>>('S21 ISRs grow as asked', {
  statement:
    'A follower joins an ISR only if its leader asked for that, with the current partition epoch and broker epoch.',
  source: 'KIP-497; KIP-903',
  initial: () => new Map(),
  on: {
    IsrChangeAsked: (requests, fact) => {
      const key = fact.replica.log?.key ?? ''
      return void requests.set(key, [...(requests.get(key) ?? []), fact])
    },
    MetadataBatchCommitted: (requests, { batch, records }, { metadata, metadataHistory }) => {
      let isChecked: true | undefined
      for (const record of records) {
        if (record.type !== 'PartitionChangeRecord' || record.isr === null) continue
        const key = `${record.topicId}/${record.partitionId}`
        const before = metadataHistory.at(batch.header.baseOffset).partitions.get(key)
        const isElected = record.isr.length === 1
        if (before === undefined || isElected) continue
        for (const id of without(record.isr, before.isr)) {
          const problem = joinProblem(requests.get(key) ?? [], before, id, metadata.brokers.get(id)?.brokerEpoch)
          const partition = metadata.nameOf(before)
          const joins = `node ${id} joins the ISR of ${partition} in partition epoch ${before.partitionEpoch}`
          if (problem !== undefined) return { message: `${joins}; ${problem}`, partition }
          isChecked = true
        }
      }
      return isChecked
    },
  },
})

function joinProblem(
  requests: readonly Request[],
  before: CommittedPartition,
  id: number,
  registered: number | undefined,
) {
  const named = requests.flatMap(({ isr, partitionEpoch }) =>
    isr.filter(({ brokerId }) => brokerId === id).map(({ brokerEpoch }) => ({ partitionEpoch, brokerEpoch })),
  )
  const current = named.filter(({ partitionEpoch }) => partitionEpoch === before.partitionEpoch)
  if (current.some(({ brokerEpoch }) => brokerEpoch === registered || brokerEpoch === -1)) return undefined
  const [stale, last] = [current.at(-1), named.at(-1)]
  if (stale !== undefined) {
    return `the leader's request had its broker epoch ${stale.brokerEpoch}, but it has registered again with ${registered}`
  }
  if (last === undefined) return 'no leader requested that'
  return `the leader requested that in partition epoch ${last.partitionEpoch}, but the partition has changed since`
}
