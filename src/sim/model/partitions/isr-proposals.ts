/**
 * The AlterPartition requests that were sent and have no response. Their senders cannot know whether they are lost or late, so
 * each counts until it names an outdated epoch. Sources: KIP-497, KIP-903.
 */

import type { AlterPartitionRequest } from '../../../protocol/messages/56-alter-partition.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { ClusterState } from '../metadata/cluster-state.ts'

type Proposal = AlterPartitionRequest['topics'][number]['partitions'][number]

export class ProposalsInFlight {
  /** By topic id and index: `id/0`. */
  readonly #proposals = new Map<string, Map<SeenRequest, Proposal>>()

  sent(request: SeenRequest): void {
    for (const [key, proposal] of proposalsIn(request)) {
      this.#proposals.set(key, (this.#proposals.get(key) ?? new Map()).set(request, proposal))
    }
  }

  answered(request: SeenRequest): void {
    for (const [key] of proposalsIn(request)) this.#proposals.get(key)?.delete(request)
  }

  /** The replicas that are not in the partition's ISR, and that a request with current epochs would add. */
  acceptable(key: string, { partitions, brokers }: ClusterState): readonly number[] {
    const [partition, proposals] = [partitions.get(key), this.#proposals.get(key)]
    if (partition === undefined || proposals === undefined) return []
    const joining: number[] = []
    for (const [request, { partitionEpoch, newIsrWithEpochs }] of proposals) {
      if (partitionEpoch < partition.partitionEpoch) proposals.delete(request)
      if (partitionEpoch !== partition.partitionEpoch) continue
      for (const { brokerId, brokerEpoch } of newIsrWithEpochs) {
        if (!partition.isr.includes(brokerId) && brokers.get(brokerId)?.brokerEpoch === brokerEpoch)
          joining.push(brokerId)
      }
    }
    return joining
  }
}

function proposalsIn({ body }: SeenRequest): readonly (readonly [key: string, proposal: Proposal])[] {
  return (body as AlterPartitionRequest).topics.flatMap(({ topicId, partitions }) =>
    partitions.map((proposal) => [`${topicId}/${proposal.partitionIndex}`, proposal] as const),
  )
}
