import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { DefaultMap } from '../../model/default-map.ts'
import { type CommittedPartition, MIN_IN_SYNC } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, without } from '../../model/metadata/node-lists.ts'
import { checkEach, protocolRule } from '../invariant.ts'

export const eligibleLeaders = protocolRule('S21 ISRs and ELRs are well-formed', {
  statement:
    'An ISR consists of replicas and includes the leader. A fenced broker stays in it only as the last member. Eligible leaders are replicas outside the ISR, and there are none while the ISR is large enough to commit records.',
  source: 'KIP-631; KIP-841; KIP-966',
  MetadataBatchCommitted(_, { batch, records }, { metadata, metadataHistory }) {
    if (records.every(({ type }) => type === 'NoOpRecord')) return undefined
    const before = metadataHistory.at(batch.header.baseOffset)
    return checkEach(metadata.partitions.values(), (each) => {
      const { leader, isr, elr, replicas } = each
      const problem = isrProblem(before, metadata, each) ?? (elr.length > 0 ? elrProblem(metadata, each) : undefined)
      if (problem === undefined) return true
      const partition = metadata.nameOf(each)
      const eligible = elr.length > 0 ? `, ELR ${listed(elr)}` : ''
      const roles = `leader ${leader}, ISR ${listed(isr)}${eligible} and replicas ${listed(replicas)}`
      return { message: `partition ${partition} with ${roles}: ${problem}`, partition }
    })
  },
})

function isrProblem(before: PastState, state: PastState, { replicas, isr, leader }: CommittedPartition) {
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

function elrProblem(state: PastState, { topicId, replicas, isr, elr }: CommittedPartition): string | undefined {
  const [stranger] = without(elr, replicas)
  if (stranger !== undefined) return `${stranger} is not a replica`
  const twice = elr.find((id) => isr.includes(id))
  if (twice !== undefined) return `${twice} is in both`
  // Without the feature, an old ELR is ignored and stays until the partition changes.
  if (!state.tracksEligibleLeaders) return undefined
  const ofTopic = state.configsOf(state.topics.get(topicId) ?? '').get(MIN_IN_SYNC)
  const ofCluster = state.configsOf('', CONFIG_RESOURCE.broker).get(MIN_IN_SYNC)
  const enough = Math.min(Number(ofTopic ?? ofCluster ?? 1), replicas.length)
  if (isr.length < enough) return undefined
  return `there must be no eligible leaders while at least ${enough} replicas are in sync`
}

type Request = { readonly partitionEpoch: number; readonly brokerEpoch: number }

/**
 * A leader's high watermark waits for a follower only while its request is pending, and only the incarnation that fetched has proved that
 * it has the records. An election may also put the new leader into the ISR, alone. The state holds the requests that name each follower,
 * by the key of the partition and the follower.
 */
export const isrsGrowAsAsked = protocolRule('S21 ISRs grow as asked', {
  statement:
    'A follower joins an ISR only if its leader asked for that, with the current partition epoch and broker epoch.',
  source: 'KIP-497; KIP-903',
  initial: () => new DefaultMap<string, Request[]>(() => []),
  IsrChangeAsked(requests, { replica: { log }, isr, partitionEpoch }) {
    for (const one of isr) requests.of(`${log?.key}/${one.brokerId}`).push({ ...one, partitionEpoch })
  },
  MetadataBatchCommitted: (requests, { batch, records }, { metadata, metadataHistory }) =>
    checkEach(records, (record) => {
      if (record.type !== 'PartitionChangeRecord' || record.isr === null || record.isr.length === 1) return undefined
      const key = `${record.topicId}/${record.partitionId}`
      const before = metadataHistory.at(batch.header.baseOffset).partitions.get(key)
      if (before === undefined) return undefined
      return checkEach(without(record.isr, before.isr), (id) => {
        const problem = joinProblem(requests.of(`${key}/${id}`), before, metadata.brokers.get(id)?.brokerEpoch)
        const partition = metadata.nameOf(before)
        const joins = `node ${id} joins the ISR of ${partition} in partition epoch ${before.partitionEpoch}`
        return problem === undefined || { message: `${joins}; ${problem}`, partition }
      })
    }),
})

function joinProblem(named: readonly Request[], before: CommittedPartition, registered: number | undefined) {
  const current = named.filter(({ partitionEpoch }) => partitionEpoch === before.partitionEpoch)
  if (current.some(({ brokerEpoch }) => brokerEpoch === registered || brokerEpoch === -1)) return undefined
  const stale = current.at(-1)
  const last = named.at(-1)
  if (stale !== undefined) {
    return `the leader's request had its broker epoch ${stale.brokerEpoch}, but it has registered again with ${registered}`
  }
  if (last === undefined) return 'no leader requested that'
  return `the leader requested that in partition epoch ${last.partitionEpoch}, but the partition has changed since`
}

/**
 * A process that has begun to close its logs may have left the marker of a clean shutdown, so it counts as clean. The state holds the
 * broker epoch of each node's last process that has registered and has not closed its logs.
 */
export const uncleanStopsExclude = protocolRule<Map<number, number>>('S23 unclean stops exclude', {
  statement: 'A broker that registers after an unclean shutdown is in no ISR and no ELR of a replicated partition.',
  source: 'KIP-966; KAFKA-15586',
  initial: () => new Map(),
  BrokerRegistered: (unclosed, { node, brokerEpoch }) => void unclosed.set(node, brokerEpoch),
  LogsClosing: (unclosed, { node }) => void unclosed.delete(node),
  MetadataBatchCommitted: (unclosed, { batch, records }, { metadata, metadataHistory }) => {
    const record = records.find((each) => each.type === 'RegisterBrokerRecord')
    if (record === undefined || !metadata.tracksEligibleLeaders) return undefined
    const id = record.brokerId
    const before = metadataHistory.at(batch.header.baseOffset).brokers.get(id)?.brokerEpoch
    if (before === undefined || before === record.brokerEpoch || unclosed.get(id) !== before) return undefined
    for (const each of metadata.partitions.values()) {
      const role = each.isr.includes(id) ? 'in sync' : each.elr.includes(id) ? 'eligible to lead' : undefined
      if (role === undefined || each.replicas.length === 1) continue
      const partition = metadata.nameOf(each)
      const message = `node ${id} has registered again after an unclean shutdown, but is still ${role} in ${partition}`
      return { message, partition }
    }
    return true
  },
})
