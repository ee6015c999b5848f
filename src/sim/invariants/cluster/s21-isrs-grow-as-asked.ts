/**
 * S21, as far as ISRs grow, over the committed records: a follower joins only where its leader asked for that in the state that
 * the partition has, and in the registered life of the follower's broker. The leader's high watermark waits for a follower only
 * while such a request is under way, and only that life has shown its log. An election may put the new leader alone into the ISR.
 *
 * Sources: KIP-497 (the partition's epoch), KIP-903 (the broker's).
 */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import type { ClusterInvariant, ClusterJudged } from './cluster-invariant.ts'

type Asked = Extract<BrokerEvent, { readonly type: 'IsrChangeAsked' }>

/** A partition as it is before the next record, and what its leaders have asked for. */
interface Known {
  isr: readonly number[]
  partitionEpoch: number
  readonly asked: Asked[]
}

export function isrsGrowAsAsked(): ClusterInvariant {
  /** By topic id and index: `id/0`. */
  const partitions = new Map<string, Known>()
  return {
    name: 'S21 ISRs grow as asked',
    source: 'KIP-497; KIP-903',
    onEvent(_judged, _node, event) {
      if (event.type !== 'IsrChangeAsked') return
      partitions.get(`${event.topicId}/${Number(event.partition.split('-').at(-1))}`)?.asked.push(event)
    },
    onCommitted(judged, _node, _batch, records) {
      for (const record of records) {
        if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue
        const key = `${record.topicId}/${record.partitionId}`
        if (record.type === 'PartitionRecord') {
          partitions.set(key, { isr: record.isr, partitionEpoch: record.partitionEpoch, asked: [] })
          continue
        }
        const known = partitions.get(key)
        if (known === undefined) continue
        const isr = record.isr ?? known.isr
        const name = `${judged.state.topics.get(record.topicId)}-${record.partitionId}`
        const isElected = isr.length === 1 && isr[0] === record.leader
        for (const id of isElected ? [] : isr) if (!known.isr.includes(id)) checkJoin(judged, name, known, id)
        known.isr = isr
        known.partitionEpoch++
      }
    },
  }
}

function checkJoin(judged: ClusterJudged, partition: string, { partitionEpoch, asked }: Known, id: number): void {
  const registered = judged.state.brokers.get(id)?.brokerEpoch
  const named = asked.flatMap(({ isr, partitionEpoch: askedIn }) =>
    isr.filter(({ brokerId }) => brokerId === id).map(({ brokerEpoch }) => ({ askedIn, brokerEpoch })),
  )
  const inThisState = named.filter(({ askedIn }) => askedIn === partitionEpoch)
  if (inThisState.some(({ brokerEpoch }) => brokerEpoch === registered || brokerEpoch === -1)) return
  const [stale, last] = [inThisState.at(-1), named.at(-1)]
  const why =
    stale !== undefined
      ? `the leader's request had its broker epoch ${stale.brokerEpoch}, but it has registered again with ${registered}`
      : last !== undefined
        ? `the leader requested that in partition epoch ${last.askedIn}, but the partition has changed since`
        : 'no leader requested that'
  judged.broken(`node ${id} joins the ISR of ${partition} in partition epoch ${partitionEpoch}; ${why}`, { partition })
}
