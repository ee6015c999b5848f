/**
 * The AlterPartition requests without a response. Their senders cannot know whether they are lost or late, so each counts until
 * its epochs are outdated. Sources: KIP-497, KIP-903.
 */

import type { AlterPartitionRequest } from '../../../protocol/messages/56-alter-partition.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Basis } from '../basis.ts'
import { DefaultMap } from '../default-map.ts'
import type { FactBus } from '../fact-bus.ts'
import type { PartitionLog } from '../nodes/node.ts'

type Proposal = AlterPartitionRequest['topics'][number]['partitions'][number]

export class IsrProposals {
  readonly #model: Pick<Basis, 'metadata'>
  /** By `PartitionLog.key`. */
  readonly #proposals = new DefaultMap<string, Map<SeenRequest, Proposal>>(() => new Map())

  constructor(model: Pick<Basis, 'metadata'>, bus: FactBus) {
    this.#model = model
    bus.addPart({
      AlterPartitionRequest: ({ request, body }) => {
        for (const [key, one] of entriesIn(body)) this.#proposals.of(key).set(request, one)
      },
      AlterPartitionResponse: ({ request }) => {
        for (const [key] of entriesIn(request.body)) this.#proposals.get(key)?.delete(request)
      },
    })
  }

  /** The replicas that a request in flight would add to the ISR if it reached the controller now. */
  joining(log: PartitionLog): readonly number[] {
    const proposals = [...this.#proposals.of(log.key).values()]
    return proposals.flatMap((one) => this.addedBy(log, one.partitionEpoch, one.newIsrWithEpochs))
  }

  /** The replicas that a proposal would add. The controller refuses outdated partition and broker epochs. */
  addedBy({ partition }: PartitionLog, partitionEpoch: number, isr: Proposal['newIsrWithEpochs']): readonly number[] {
    if (partition?.partitionEpoch !== partitionEpoch) return []
    const { brokers } = this.#model.metadata
    const current = isr.filter(({ brokerId, brokerEpoch }) => brokers.get(brokerId)?.brokerEpoch === brokerEpoch)
    return current.map(({ brokerId }) => brokerId).filter((id) => !partition.isr.includes(id))
  }
}

/** The entries of an AlterPartition request or response, by `PartitionLog.key`. */
function entriesIn<Entry extends { readonly partitionIndex: number }>(message: {
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly Entry[] }[]
}): readonly (readonly [key: string, entry: Entry])[] {
  return message.topics.flatMap(({ topicId, partitions }) =>
    partitions.map((one) => [`${topicId}/${one.partitionIndex}`, one] as const),
  )
}
