/** Describes the decisions of leaders and followers, each with the state that shows whether it was right. */

import type { PartitionLog } from '../model/nodes/node.ts'
import { decision } from './log-lines.ts'
import type { Narration } from './narration.ts'

export const replicationLines: Narration = {
  ReplicaRoleChanged: ({ replica: { name: partition, endOffset }, role, leaderEpoch }, { isCluster }) => {
    if (!isCluster) return undefined
    if (role === 'none') return { what: `no longer has a replica of ${partition}`, partition }
    const does = role === 'leader' ? 'leads' : 'is a follower of'
    return { what: `${does} ${partition} in epoch ${leaderEpoch}; its log ends at ${endOffset}`, partition }
  },
  HighWatermarkMoved: ({ replica, highWatermark }) => {
    const { name, log, highWatermark: before } = replica
    if (log === undefined || log.replicationFactor < 2) return undefined
    const what = `moves the high watermark of ${name} from ${before} to ${highWatermark}`
    if (replica.role !== 'leader')
      return { ...decision(`${what} as a follower`, replica, before, highWatermark), kind: 'routine' }
    return decision(`${what} (ISR ${log.partition?.isr.join(', ')}; ${logEnds(log)})`, replica, before, highWatermark)
  },
  IsrChangeAsked: ({ replica, isr, partitionEpoch }) => {
    const { name, log, highWatermark } = replica
    const members = isr.map(({ brokerId }) => brokerId).join(', ')
    const state = log === undefined ? '' : ` (high watermark ${highWatermark}; ${logEnds(log)})`
    const what = `requests ISR ${members} for ${name} in partition epoch ${partitionEpoch}${state}`
    return { what, kind: 'decision', partition: name }
  },
}

/** `log ends: 7 at node 1, 5 at node 2`. */
export function logEnds({ replicas }: PartitionLog): string {
  return `log ends: ${replicas.map(({ node, endOffset }) => `${endOffset} at node ${node.id}`).join(', ')}`
}
