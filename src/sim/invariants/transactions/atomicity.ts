import type { FactOf } from '../../model/facts.ts'
import { isOffsetsPartition, OFFSETS_TOPIC } from '../../model/groups/stored-group.ts'
import type { Model } from '../../model/model.ts'
import type { Transaction } from '../../model/transactions/facts.ts'
import {
  describeState,
  isIdle,
  isPreparing,
  producerOf,
  type StateRecord,
} from '../../model/transactions/stored-state.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

/** The state has the end of the coordinator's image when it wrote each decision. */
export const atomicity = guarantee<WeakMap<StateRecord, number>>('S12 transactions are atomic', {
  statement:
    'Every marker repeats the committed decision of its transaction, and ends no records of another one. A transaction is complete only when all its partitions have committed their markers.',
  source: 'KIP-98; KIP-890; KIP-1228',
  initial: () => new WeakMap(),
  on: {
    TransactionalBatchCommitted(_, fact, model) {
      const { log, batch, placement } = fact
      if (placement.marker === undefined) return undefined
      const problem = markerProblem(fact, model)
      if (problem === undefined) return true
      const { baseOffset: offset } = batch.header
      const marker = `${placement.marker.isAborted ? 'an abort' : 'a commit'} marker of ${producerOf(batch.header)}`
      return { message: `${log.name} has ${marker} at offset ${offset}, but ${problem}`, offset, about: 'marker' }
    },
    WriteTxnMarkersRequest: (_, fact, model) =>
      fact.isFromClient ? undefined : checkEach(fact.body.markers, (marker) => checkSent(model, fact, marker)),
    TransactionStateWritten(imageEnds, { term, record, before }, { transactions, metadataHistory }) {
      const { transactionalId: id, state } = record
      if (state !== undefined && isPreparing(state)) imageEnds.set(record, term.node.imageEnd)
      if (before?.state === undefined || !isPreparing(before.state) || state === undefined || !isIdle(state))
        return undefined
      const marked = transactions.decidedBy(before)?.marked
      // AddOffsetsToTxn may name a partition of `__consumer_offsets` before that topic exists.
      const hadOffsets = metadataHistory.at(imageEnds.get(before) ?? 0).topicId(OFFSETS_TOPIC) !== undefined
      const due = before.state.partitions.filter((name) => hadOffsets || !isOffsetsPartition(name))
      const partition = due.find((name) => !marked?.has(name) && transactions.isConsistent(id, name))
      if (partition === undefined) return true
      const message = `${term.node.name} completes the transaction of ${id}, but ${partition} has not committed its marker for ${producerOf(before.state)}`
      return { message, partition, about: 'completion' }
    },
  },
})

/** A partition cannot know the protocol of a transaction, so it relies on the request for the strict check of KIP-1228. */
function checkSent(
  { transactions }: Model,
  { request }: FactOf<'WriteTxnMarkersRequest'>,
  marker: FactOf<'WriteTxnMarkersRequest'>['body']['markers'][number],
): Outcome {
  const id = transactions.ownerOf(marker.producerId)
  if (id === undefined || !transactions.isConsistent(id)) return undefined
  const names = marker.topics.flatMap(({ name, partitionIndexes }) =>
    partitionIndexes.map((index) => `${name}-${index}`),
  )
  const isDecided = ({ partitions, decision }: Transaction): boolean =>
    names.every((name) => partitions.includes(name)) && decision!.state.transactionVersion === marker.transactionVersion
  if (transactions.endedBy(marker, !marker.transactionResult).some(isDecided)) return true
  const sent = `${marker.transactionResult ? 'a commit' : 'an abort'} marker of ${producerOf(marker)} and transaction version ${marker.transactionVersion}`
  const message = `node ${request.client} sends ${sent} to ${names.join(', ')}, but ${id} has no such committed decision`
  return { message, about: 'request' }
}

function markerProblem({ batch, placement }: FactOf<'TransactionalBatchCommitted'>, model: Model): string | undefined {
  const { transactionalId: id, transaction, state, open, marker } = placement
  if (transaction === undefined)
    return `its coordinator had not committed that decision: ${id} was ${describeState(state)}`
  const decision = transaction.decision!
  // The old protocol cannot tell a repeated marker from that of the next transaction. `S12 late requests` reports that.
  const mayBeMistaken =
    batch.header.producerEpoch === transaction.producerEpoch && model.lateRequests.usesOldProtocol(transaction)
  if (open?.transaction !== undefined && open.transaction !== transaction && !mayBeMistaken) {
    return `it was decided for an earlier transaction of ${id} than the one whose records it ends`
  }
  const { coordinatorEpoch } = marker!
  if (coordinatorEpoch >= decision.leaderEpoch) return undefined
  if (model.transactions.wasRepeated(batch.header.producerId, coordinatorEpoch)) return undefined
  return `it has coordinator epoch ${coordinatorEpoch}, and the decision was written in epoch ${decision.leaderEpoch}`
}
