import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import { codesOf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { VERSION_2_SINCE } from '../../model/transactions/commands.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { problemOf } from './availability.ts'

interface State {
  /** For each producer and epoch that a client has received, the one that it had before, or undefined for a new instance. */
  readonly predecessors: Map<string, string | undefined>
  /** The transactional id, or null, for which each producer id was given out. */
  readonly owners: Map<number, string | null>
}

export const fencing = guarantee<State>('S15 fencing', {
  statement:
    'A producer id belongs to one transactional id, and each of its epochs to one client. A partition accepts no marker from an older coordinator than that of the last one.',
  source: 'KIP-98; KIP-360; KIP-588; KAFKA-9144',
  initial: () => ({ predecessors: new Map(), owners: new Map() }),
  InitProducerIdResponse: checkGrant,
  EndTxnResponse: (state, fact, model) =>
    fact.request.version >= VERSION_2_SINCE.endTxn ? checkGrant(state, fact, model) : undefined,
  BatchAppended(_, { replica, batch: { header, bytes } }) {
    if (!header.isControl || replica.role !== 'leader') return undefined
    const producer = replica.producers.get(header.producerId)
    const last = producer?.markers.at(-1)
    const marker = last && readEndTxnMarker(bytes, 0)
    if (last === undefined || marker === undefined || producer!.mayBeForgotten) return undefined
    // The broker forgets a marker with its producer, and may not find it again when it reads the log.
    const cleanedEnd = replica.wasCleaned ? (replica.log?.cleanedEnd ?? Infinity) : 0
    if (last.header.lastOffset < Math.max(producer!.expiredEnd, replica.startOffset, cleanedEnd)) return undefined
    if (marker.coordinatorEpoch >= last.coordinatorEpoch) return true
    const epochs = `coordinator epoch ${marker.coordinatorEpoch} after one from epoch ${last.coordinatorEpoch}`
    const message = `${replica.name} accepted a marker of ${producerOf(header)} from ${epochs}`
    return { message, offset: header.baseOffset, about: 'coordinator' }
  },
})

/** The retries of a request receive the same epoch. They all name the one before it. */
function checkGrant(state: State, fact: FactOf<'InitProducerIdResponse' | 'EndTxnResponse'>, model: Model): Outcome {
  const { predecessors, owners } = state
  const { request, body } = fact
  const { transactionalId: id, producerId: sentId } = request.body
  if (body.errorCode !== errorCode.NONE) return undefined
  const owner = owners.get(body.producerId)
  owners.set(body.producerId, id)
  if (owner !== undefined && owner !== id) {
    return `producer id ${body.producerId} was given to both ${owner ?? 'an idempotent producer'} and ${id ?? 'an idempotent producer'}`
  }
  if (id === null) return undefined
  const granted = producerOf(body)
  const predecessor = sentId < 0 ? undefined : producerOf(request.body)
  const isShared = predecessors.has(granted) && (predecessor === undefined || predecessors.get(granted) !== predecessor)
  predecessors.set(granted, predecessor)
  if (!isShared) return true
  if (model.isExcused('transaction states that logs contradict', model.transactions.hasLostState(id))) return undefined
  return problemOf(model, id, `two clients of the transactional id ${id} have become ${granted}`, 'producer')
}

/** A leader verifies this many epochs of a producer at a time, and may forget further ones. */
const EPOCHS_MAX = 4

/** Only a failed verification causes these for a producer that the leader does not know. */
const unverifiedCodes = codesOf('INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE', 'CONCURRENT_TRANSACTIONS')

/** What a producer has sent to one partition in one epoch. */
interface Attempts {
  usesOldProtocol: boolean
  /** The last batch whose verification failed, with the replica's count of rewrites at that time. */
  refused?: { readonly replica: Replica; readonly rewrites: number; readonly sequence: number; readonly sentUs: number }
}

/** The state has the attempts by partition and producer id, and then by epoch. */
export const firstBatches = protocolRule('S10 transactions begin with their first batch', {
  statement:
    'A leader that does not know a transactional producer accepts no batch that overtakes one whose verification has failed. In version 2 of the protocol, it accepts only sequence 0.',
  source: 'KIP-360; KIP-890; KAFKA-14920',
  initial: () => new Map<string, Map<number, Attempts>>(),
  TransactionalWriteSent(sent, { write: { partition, producerId, producerEpoch, isVersion2 } }) {
    const epochs = sent.get(`${partition}/${producerId}`) ?? new Map<number, Attempts>()
    const attempts = epochs.get(producerEpoch) ?? { usesOldProtocol: false }
    attempts.usesOldProtocol ||= !isVersion2
    sent.set(`${partition}/${producerId}`, epochs.set(producerEpoch, attempts))
  },
  Produced(sent, { replica, request, errorCode: code, sent: batch }) {
    if (!unverifiedCodes.includes(code) || batch.length < BATCH_HEADER_BYTES) return
    const { producerId, producerEpoch, baseSequence: sequence } = readBatchHeader(batch, 0)
    const attempts = sent.get(`${replica.name}/${producerId}`)?.get(producerEpoch)
    if (attempts) attempts.refused = { replica, rewrites: replica.rewrites, sequence, sentUs: request.atUs }
  },
  BatchAppended(sent, { replica, batch: { header } }, { nowUs }) {
    const { producerId, producerEpoch, baseSequence, baseOffset: offset, isTransactional } = header
    if (!isTransactional || baseSequence < 0 || replica.role !== 'leader' || replica.producers.has(producerId)) return
    const epochs = sent.get(`${replica.name}/${producerId}`)
    const attempts = epochs?.get(producerEpoch)
    if (epochs === undefined || attempts === undefined) return
    const accepted = `${replica.name} accepted sequence ${baseSequence} as the first of ${producerOf(header)}`
    if (baseSequence > 0 && !attempts.usesOldProtocol) return { message: `${accepted}, which uses version 2`, offset }
    const { refused } = attempts
    if (refused === undefined || baseSequence <= refused.sequence) return true
    if (epochs.size > EPOCHS_MAX || !mustRemember(replica, refused, nowUs)) return
    return { message: `${accepted}, although it had refused sequence ${refused.sequence}`, offset }
  },
})

/** Verifications are kept in memory, and expire like producers. Half of that time allows for a clock that drifts. */
function mustRemember(replica: Replica, refused: NonNullable<Attempts['refused']>, nowUs: number): boolean {
  const { node, rewrites, leaderEpochSinceUs } = replica
  const { sentUs } = refused
  if (refused.replica !== replica || refused.rewrites !== rewrites || leaderEpochSinceUs >= sentUs) return false
  return node.quietSinceUs(['clock']) < sentUs && nowUs - sentUs < node.setting('producer.id.expiration.ms') * 500
}
