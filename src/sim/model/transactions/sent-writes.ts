/** The transactional writes in Produce and TxnOffsetCommit requests, in one form. */

import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { TornTransaction } from '../../../workloads/checker/torn-transactions.ts'
import type { RequestFact } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import { offsetsPartitionOf, VERSION_2_SINCE } from './commands.ts'
import type { ProducerIdentity } from './stored-state.ts'

type Needs = Pick<Cluster, 'topicNames' | 'catalogs' | 'node'>

export interface SentWrite extends ProducerIdentity {
  readonly transactionalId: string
  readonly partition: string
  readonly isVersion2: boolean
  /** The batch of a Produce request. */
  readonly batch?: Uint8Array
  /** The offsets of a TxnOffsetCommit request. */
  readonly offsets?: TornTransaction['offsets']
}

export function producedWrites(model: Needs, { request, body }: RequestFact<'Produce'>): readonly SentWrite[] {
  const { transactionalId, topicData } = body
  if (transactionalId === null) return []
  const isVersion2 = request.version >= VERSION_2_SINCE.produce
  return topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index, records: batch }) => {
      if (batch === null || batch.length < BATCH_HEADER_BYTES) return []
      const { producerId, producerEpoch, isTransactional } = readBatchHeader(batch, 0)
      const partition = `${model.topicNames.get(topicId) ?? name}-${index}`
      return isTransactional ? [{ transactionalId, producerId, producerEpoch, partition, isVersion2, batch }] : []
    }),
  )
}

export function offsetsWrite(model: Needs, { node, request, body }: RequestFact<'TxnOffsetCommit'>): SentWrite {
  const { transactionalId, producerId, producerEpoch, groupId: group } = body
  return {
    ...{ transactionalId, producerId, producerEpoch },
    partition: offsetsPartitionOf(model, node, group),
    isVersion2: request.version >= VERSION_2_SINCE.txnOffsetCommit,
    offsets: body.topics.flatMap(({ name, partitions }) =>
      partitions.map((one) => ({ group, key: `${name}-${one.partitionIndex}`, offset: Number(one.committedOffset) })),
    ),
  }
}
