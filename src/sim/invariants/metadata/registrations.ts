import type { Uuid } from '../../../protocol/uuid.ts'
import type { CommittedPartition, RecordOf } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'

/** The state holds the last registration of each broker, and whether the broker was unregistered since. */
type Known = Map<number, { readonly incarnationId: Uuid | undefined; readonly brokerEpoch: number }>

export const registrations = protocolRule<Known>('S21 registrations', {
  statement:
    'Broker epochs rise, and a process keeps its epoch. An ISR consists of replicas and includes the leader. A fenced broker stays in it only as the last member.',
  source: 'KIP-631; KIP-841; KAFKA-16952',
  initial: () => new Map(),
  on: {
    MetadataBatchCommitted: (known, { batch, records }, { metadata, metadataHistory }) => {
      if (records.every(({ type }) => type === 'NoOpRecord')) return undefined
      for (const record of records) {
        if (record.type === 'UnregisterBrokerRecord') {
          known.set(record.brokerId, { incarnationId: undefined, brokerEpoch: record.brokerEpoch })
        }
        if (record.type !== 'RegisterBrokerRecord') continue
        const problem = epochProblem(known, record, batch.header.lastOffset)
        if (problem !== undefined)
          return `broker ${record.brokerId} is registered with epoch ${record.brokerEpoch}${problem}`
        known.set(record.brokerId, record)
      }
      for (const each of metadata.partitions.values()) {
        const problem = isrProblem(metadataHistory.at(batch.header.baseOffset), metadata, each)
        if (problem === undefined) continue
        const partition = metadata.nameOf(each)
        const roles = `leader ${each.leader}, ISR ${listed(each.isr)} and replicas ${listed(each.replicas)}`
        return { message: `partition ${partition} with ${roles}: ${problem}`, partition }
      }
      return true
    },
  },
})

function epochProblem(known: Known, record: RecordOf<'RegisterBrokerRecord'>, offset: number): string | undefined {
  const before = known.get(record.brokerId)
  if (before?.incarnationId === record.incarnationId) {
    return before.brokerEpoch === record.brokerEpoch
      ? undefined
      : ` by the same incarnation that had ${before.brokerEpoch}`
  }
  if (before !== undefined && record.brokerEpoch <= before.brokerEpoch) return ` after ${before.brokerEpoch}`
  return record.brokerEpoch > offset ? `, above the offset ${offset} of its registration` : undefined
}

function isrProblem(
  before: PastState,
  state: PastState,
  { replicas, isr, leader }: CommittedPartition,
): string | undefined {
  const [stranger] = without(isr, replicas)
  if (stranger !== undefined) return `${stranger} is in the ISR but is not a replica`
  if (new Set(isr).size < isr.length || new Set(replicas).size < replicas.length) return 'a broker is listed twice'
  if (leader >= 0 && !isr.includes(leader)) return 'the leader is not in sync'
  const fenced = isr.find((id) => state.brokers.get(id)?.isFenced)
  if (fenced === undefined) return undefined
  // With an ELR, the last member leaves when it is fenced. It may have been fenced before the ELR was enabled.
  const mayStay = !state.tracksEligibleLeaders || before.brokers.get(fenced)?.isFenced === true
  return mayStay && leader < 0 && isr.length === 1 ? undefined : `broker ${fenced} is fenced`
}
