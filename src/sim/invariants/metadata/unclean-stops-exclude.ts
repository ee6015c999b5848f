/** A process that has begun to close its logs may have left the marker of a clean shutdown, so it counts as clean. */

import { protocolRule } from '../invariant.ts'

/** The state holds the broker epoch of each node's last process that has registered and has not closed its logs. */
export const uncleanStopsExclude = protocolRule<Map<number, number>>('S23 unclean stops exclude', {
  statement: 'A broker that registers after an unclean shutdown is in no ISR and no ELR of a replicated partition.',
  source: 'KIP-966; KAFKA-15586',
  initial: () => new Map(),
  on: {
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
  },
})
