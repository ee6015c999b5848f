/** What requests ask of a transaction coordinator, whatever their API and version. */

import type { ApiName, RequestFact } from '../../facts/facts.ts'
import type { Cluster } from '../cluster.ts'
import { indexFor, topicNamed } from '../groups/catalog.ts'
import { OFFSETS_TOPIC } from '../groups/stored-group.ts'
import type { ProducerIdentity } from './stored-state.ts'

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

type Request<Name extends ApiName> = RequestFact<Name>['body']

/** Returns undefined for the request of a producer that is only idempotent. */
export function initCommand(body: Request<'InitProducerId'>): InitCommand | undefined {
  const { transactionalId, producerId, producerEpoch, transactionTimeoutMs: timeoutMs } = body
  return transactionalId === null ? undefined : { kind: 'init', transactionalId, producerId, producerEpoch, timeoutMs }
}

export function addCommands(version: number, body: Request<'AddPartitionsToTxn'>): readonly AddCommand[] {
  const single = {
    transactionalId: body.v3AndBelowTransactionalId,
    producerId: body.v3AndBelowProducerId,
    producerEpoch: body.v3AndBelowProducerEpoch,
    topics: body.v3AndBelowTopics,
    verifyOnly: false,
  }
  return (version >= BATCHED_SINCE ? body.transactions : [single]).map(({ topics, verifyOnly, ...producer }) => ({
    ...producer,
    kind: verifyOnly ? 'verify' : 'add',
    partitions: topics.flatMap(({ name, partitions }) => partitions.map((index) => `${name}-${index}`)),
  }))
}

export function addOffsetsCommand(
  model: Pick<Cluster, 'catalogs' | 'node'>,
  node: number,
  body: Request<'AddOffsetsToTxn'>,
): AddCommand {
  const { groupId, ...producer } = body
  return { ...producer, kind: 'add', partitions: [offsetsPartitionOf(model, node, groupId)] }
}

export function endCommand(version: number, { committed, ...producer }: Request<'EndTxn'>): EndCommand {
  return { ...producer, kind: 'end', isCommitted: committed, isVersion2: version >= VERSION_2_SINCE.endTxn }
}

/** The partition that stores a group. Until its topic exists, the node's setting gives the number of partitions. */
export function offsetsPartitionOf(model: Pick<Cluster, 'catalogs' | 'node'>, node: number, groupId: string): string {
  const count = topicNamed(model.catalogs.at(Infinity), OFFSETS_TOPIC)?.partitions
  return `${OFFSETS_TOPIC}-${indexFor(groupId, count ?? model.node(node).setting('offsets.topic.num.partitions'))}`
}
