/** A process may get another epoch if it was unregistered, or if a delayed request of an earlier one registered in between. */

import { protocolRule } from '../invariant.ts'

/** The state holds the epoch that the current process of each node has received. */
export const registrationAnswers = protocolRule<Map<number, number>>('S21 registration answers', {
  statement: 'A broker receives the epoch of a committed registration, and keeps it while that registration lasts.',
  source: 'KIP-631; KAFKA-16952',
  initial: () => new Map(),
  on: {
    BrokerStarting: (epochs, { node }) => void epochs.delete(node),
    BrokerRegistered: (epochs, { node, brokerId, brokerEpoch }, { metadataHistory }) => {
      const before = epochs.get(node) ?? brokerEpoch
      epochs.set(node, brokerEpoch)
      const received = `broker ${brokerId} receives a registration response with epoch ${brokerEpoch}`
      const holders = metadataHistory.since(0).map(({ brokers }) => brokers.get(brokerId))
      const at = (epoch: number): number => holders.findIndex((broker) => broker?.brokerEpoch === epoch)
      if (at(brokerEpoch) < 0) return `${received}, but no such registration is committed`
      const since = holders.slice(at(before))
      if (before === brokerEpoch || since.some((broker) => broker?.incarnationId !== since[0]?.incarnationId))
        return true
      return `${received}, but the same incarnation already has epoch ${before}, which is still valid`
    },
  },
})
