/**
 * S21, as far as eligible leader replicas go, over the committed records: they are replicas that are not in sync, and there
 * are none where enough replicas are: then everything that is committed since is in the ISR alone. Source: KIP-966.
 */

import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { ClusterInvariant, ClusterJudged } from './cluster-invariant.ts'

const MIN_IN_SYNC = 'min.insync.replicas'

export function eligibleLeaders(): ClusterInvariant {
  return {
    name: 'S21 eligible leaders',
    source: 'KIP-966',
    onCommitted(judged) {
      if (judged.state.isInTransaction) return
      for (const partition of judged.state.partitions.values()) {
        if (partition.elr.length > 0) checkPartition(judged, partition)
      }
    },
  }
}

function checkPartition(judged: ClusterJudged, { topicId, index, replicas, isr, elr }: CommittedPartition): void {
  const { state } = judged
  const topic = state.topics.get(topicId) ?? topicId
  const partition = `${topic}-${index}`
  const who = `partition ${partition} with ISR ${isr.join(', ') || 'none'} and eligible leaders ${elr.join(', ')}`
  const stranger = elr.find((id) => !replicas.includes(id))
  const twice = elr.find((id) => isr.includes(id))
  const asked = Number(state.configsOf(topic).get(MIN_IN_SYNC) ?? state.brokerConfig(MIN_IN_SYNC) ?? 1)
  const enough = Math.min(asked, replicas.length)
  if (stranger !== undefined) judged.broken(`${who}: ${stranger} is not a replica`, { partition })
  else if (twice !== undefined) judged.broken(`${who}: ${twice} is in both`, { partition })
  else if (isr.length >= enough) {
    judged.broken(`${who}: there must be no eligible leaders while at least ${enough} replicas are in sync`, {
      partition,
    })
  }
}
