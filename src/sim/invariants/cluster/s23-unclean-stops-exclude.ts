/**
 * S23: in a cluster with eligible leader replicas, a broker that did not stop cleanly is in no ISR and no ELR of a
 * replicated partition once it has registered again. It may have lost records, and must catch up before it may lead. Whether
 * it did lose any is judged by S3.
 *
 * A life that began to close its logs may have left the marker of a clean stop, and counts as clean. Sources: KIP-966, KAFKA-15586.
 */

import type { ClusterInvariant, ClusterJudged } from './cluster-invariant.ts'

export function uncleanStopsExclude(): ClusterInvariant {
  /** The broker epoch of each node's latest life that was registered and has not closed its logs. */
  const unclosed = new Map<number, number>()
  /** The committed broker epoch of each node, before the present record. */
  const registered = new Map<number, number>()
  return {
    name: 'S23 unclean stops exclude',
    source: 'KIP-966; KAFKA-15586',
    onEvent(_judged, node, event) {
      if (event.type === 'BrokerRegistered') unclosed.set(node, event.brokerEpoch)
      if (event.type === 'LogsClosing') unclosed.delete(node)
    },
    onCommitted(judged, _node, _batch, records) {
      for (const record of records) {
        if (record.type !== 'RegisterBrokerRecord') continue
        const { brokerId, brokerEpoch } = record
        const before = registered.get(brokerId)
        registered.set(brokerId, brokerEpoch)
        const wasUnclean = before !== undefined && before !== brokerEpoch && unclosed.get(brokerId) === before
        if (wasUnclean && judged.state.tracksEligibleLeaders) checkExcluded(judged, brokerId)
      }
    },
  }
}

function checkExcluded({ state, broken }: ClusterJudged, id: number): void {
  for (const { topicId, index, replicas, isr, elr } of state.partitions.values()) {
    if (replicas.length === 1 || !(isr.includes(id) || elr.includes(id))) continue
    const partition = `${state.topics.get(topicId)}-${index}`
    const as = isr.includes(id) ? 'in sync' : 'eligible to lead'
    return broken(`node ${id} has registered again after an unclean shutdown, but is still ${as} in ${partition}`, {
      partition,
    })
  }
}
