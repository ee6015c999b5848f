/** What requests ask of a transaction coordinator or write in a transaction, whatever their API and version. */

import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { TornTransaction } from '../../../workloads/checker/torn-transactions.ts'
import type { RequestFact } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { Cluster } from '../cluster.ts'
import { indexFor } from '../groups/catalog.ts'
import type { ProducerIdentity } from './stored-state.ts'

type Needs = Pick<Cluster, 'topicNames' | 'catalogs' | 'node'>

/** The first versions of the requests that belong to version 2 of the protocol (KIP-890). */
export const VERSION_2_SINCE = { produce: 12, endTxn: 5, txnOffsetCommit: 5 } as const

/** From this version on, brokers send AddPartitionsToTxn, for several transactions at once. */
export const BATCHED_SINCE = 4

interface OfProducer extends ProducerIdentity {
  readonly transactionalId: string
}

/** The producer id and epoch are −1 unless the client continues as the same instance (KIP-360). */
export interface InitCommand extends OfProducer {
  readonly kind: 'init'
  readonly timeoutMs: number
}

export interface AddCommand extends OfProducer {
  readonly kind: 'add' | 'verify'
  readonly partitions: readonly string[]
}

export interface EndCommand extends OfProducer {
  readonly kind: 'end'
  readonly isCommitted: boolean
  readonly isVersion2: boolean
}

export type Command = InitCommand | AddCommand | EndCommand

export function addCommands(version: number, body: RequestFact<'AddPartitionsToTxn'>['body']): readonly AddCommand[] {
  const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: topics } = body
  const { v3AndBelowProducerId: producerId, v3AndBelowProducerEpoch: producerEpoch } = body
  const single = { transactionalId, producerId, producerEpoch, topics, verifyOnly: false }
  return (version >= BATCHED_SINCE ? body.transactions : [single]).map(({ topics, verifyOnly, ...producer }) => ({
    kind: verifyOnly ? 'verify' : 'add',
    ...producer,
    partitions: topics.flatMap(({ name, partitions }) => partitions.map((index) => `${name}-${index}`)),
  }))
}

export type CommandApi = 'InitProducerId' | 'AddPartitionsToTxn' | 'AddOffsetsToTxn' | 'EndTxn'

/** The request must be of a `CommandApi`. That of a producer which is only idempotent has no command. */
export function commandsOf(model: Needs, { server, version, body: sent }: SeenRequest): readonly Command[] {
  const body = sent as RequestFact<CommandApi>['body']
  if (!('transactionalId' in body)) return addCommands(version, body)
  if ('groupId' in body)
    return [{ kind: 'add', ...body, partitions: [offsetsPartitionOf(model, server, body.groupId)] }]
  const isVersion2 = version >= VERSION_2_SINCE.endTxn
  if ('committed' in body) return [{ kind: 'end', ...body, isCommitted: body.committed, isVersion2 }]
  const { transactionalId, transactionTimeoutMs: timeoutMs } = body
  return transactionalId === null ? [] : [{ kind: 'init', ...body, transactionalId, timeoutMs }]
}

/** The partition that stores a group. Until its topic exists, the node's setting gives the number of partitions. */
function offsetsPartitionOf(model: Needs, node: number, groupId: string): string {
  const count = model.catalogs.at(Infinity).topicNamed(OFFSETS_TOPIC)?.keys.length
  return `${OFFSETS_TOPIC}-${indexFor(groupId, count ?? model.node(node).setting('offsets.topic.num.partitions'))}`
}

export interface SentWrite extends OfProducer {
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
  const partition = offsetsPartitionOf(model, node, group)
  const isVersion2 = request.version >= VERSION_2_SINCE.txnOffsetCommit
  const offsets = body.topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map((one) => ({
      group,
      key: `${name || model.topicNames.get(topicId)}-${one.partitionIndex}`,
      offset: Number(one.committedOffset),
    })),
  )
  return { transactionalId, producerId, producerEpoch, partition, isVersion2, offsets }
}
