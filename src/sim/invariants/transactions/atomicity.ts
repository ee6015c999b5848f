import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { FactOf } from '../../model/facts.ts'
import { isOffsetsPartition } from '../../model/groups/stored-group.ts'
import type { Model } from '../../model/model.ts'
import {
  describeState,
  isIdle,
  isPreparing,
  producerOf,
  type StateRecord,
} from '../../model/transactions/stored-state.ts'
import { partitionsOf, type SentMarker } from '../../model/transactions/transactions.ts'
import { checkEach, guarantee, type Outcome, protocolRule } from '../invariant.ts'

/** The state has the end of the coordinator's image when it wrote each decision. */
export const atomicity = guarantee<WeakMap<StateRecord, number>>('S12 transactions are atomic', {
  statement:
    'Every marker repeats the committed decision of its transaction, and ends no records of another one. A transaction is complete only when all its partitions have committed their markers.',
  source: 'KIP-98; KIP-890; KIP-1228',
  initial: () => new WeakMap(),
  TransactionalBatchCommitted(_, fact, model) {
    const { log, batch, placement, excuse } = fact
    if (placement.marker === undefined) return undefined
    const problem = markerProblem(fact, model)
    if (problem === undefined) return true
    if (excuse !== undefined && model.isExcused(excuse, true)) return undefined
    const { baseOffset: offset } = batch.header
    const marker = `${placement.marker.isAborted ? 'an abort' : 'a commit'} marker of ${producerOf(batch.header)}`
    return { message: `${log.name} has ${marker} at offset ${offset}, but ${problem}`, offset, about: 'marker' }
  },
  WriteTxnMarkersRequest: (_, fact, model) =>
    fact.isFromClient ? undefined : checkEach(fact.body.markers, (marker) => checkSent(model, fact, marker)),
  TransactionStateWritten(imageEnds, { term, record, before }, { transactions, metadataHistory, isExcused }) {
    const { transactionalId: id, state } = record
    if (state !== undefined && isPreparing(state)) imageEnds.set(record, term.node.imageEnd)
    if (before?.state === undefined || !isPreparing(before.state) || state === undefined || !isIdle(state))
      return undefined
    const marked = transactions.decidedBy(before)?.marked
    // AddOffsetsToTxn may name a partition of `__consumer_offsets` before that topic exists.
    const hadOffsets = metadataHistory.at(imageEnds.get(before) ?? 0).topicId(OFFSETS_TOPIC) !== undefined
    const due = before.state.partitions.filter((name) => hadOffsets || !isOffsetsPartition(name))
    const producer = before.state
    const mayLack = (name: string) =>
      transactions.mayContradict(id, name, producer.producerId) || transactions.mayRefuseMarker(name, producer)
    const partition = due.find(
      (name) => !marked?.has(name) && !isExcused('transaction states that logs contradict', mayLack(name)),
    )
    if (partition === undefined) return true
    const message = `${term.node.name} completes the transaction of ${id}, but ${partition} has not committed its marker for ${producerOf(before.state)}`
    return { message, partition, about: 'completion' }
  },
})

/** A partition cannot know the protocol of a transaction, so it relies on the request for the strict check of KIP-1228. */
function checkSent({ transactions, isExcused }: Model, { request }: OnWire, marker: SentMarker): Outcome {
  const { producerId, transactionVersion: version, transactionResult } = marker
  const id = transactions.ownerOf(producerId)
  if (id === undefined) return undefined
  if (transactions.repeatedBy(marker).some(({ decision }) => decision!.state.transactionVersion === version))
    return true
  if (isExcused('transaction states that logs contradict', transactions.hasLostState(id))) return undefined
  const names = partitionsOf(marker)
  const sent = `${transactionResult ? 'a commit' : 'an abort'} marker of ${producerOf(marker)} and transaction version ${version}`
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

export const noOrphans = protocolRule('S14 no orphaned transactions', {
  statement:
    'Transactional records are appended only in the epoch of their transaction, after its coordinator has committed that it has their partition, and before its marker. So every open transaction of a partition gets a marker.',
  source: 'KIP-890; KAFKA-14402',
  BatchAppended(_, { replica, batch: { header } }, { transactions, isDamaged }) {
    const { name, role, producers } = replica
    const { producerId, baseOffset: offset } = header
    if (role !== 'leader' || !header.isTransactional || header.isControl || isDamaged) return undefined
    if (transactions.ownerOf(producerId) !== undefined || producers.get(producerId)?.openTransaction) return undefined
    const message = `${name} opens a transaction of ${producerOf(header)}, which no transactional id has`
    return transactions.maySkipVerification(replica) ? undefined : { message, offset }
  },
  TransactionalBatchCommitted(_, { log, batch: { header }, placement, excuse }, { lateRequests, isExcused }) {
    const { transactionalId, transaction, marker, state, isUnverified } = placement
    if (marker !== undefined) return undefined
    if (transaction !== undefined) return true
    // Nothing else protects a producer of the old protocol. `S12 late requests` reports that.
    if (isUnverified && lateRequests.usesOldProtocol(header)) return undefined
    if (excuse !== undefined && isExcused(excuse, true)) return undefined
    const { baseOffset: offset } = header
    const records = `${log.name} has records of ${producerOf(header)} at offset ${offset} that no marker will end`
    return { message: `${records}: ${transactionalId} was ${describeState(state)} when they were appended`, offset }
  },
})

const effects = {
  EndTxn: 'a late EndTxn of an earlier transaction has ended the current one',
  WriteTxnMarkers: 'a repeated marker of an earlier transaction has ended a part of the current one',
  Produce: 'a late Produce was appended outside its transaction',
  TxnOffsetCommit: 'a late TxnOffsetCommit was appended outside its transaction',
} as const

export const lateRequests = guarantee('S12 late requests', {
  statement:
    'A late request does not end or join a later transaction. The old protocol cannot prevent that, so for its producers this is required only by plans with strictTransactions.',
  source: 'KAFKA-17754; KIP-890',
  TransactionalBatchCommitted: (_, { batch }, model) =>
    (model.lateRequests.isStrict && model.lateRequests.usesOldProtocol(batch.header)) || undefined,
  TransactionTorn(_, fact, model) {
    if (model.isExcused('a torn transaction of the old protocol', !model.lateRequests.isStrict)) return undefined
    const { transactionalId, cause, partition } = fact
    const message = `${effects[cause]}: ${transactionalId}, ${producerOf(fact)}, with records in ${partition}`
    return { message, partition, about: cause }
  },
})
