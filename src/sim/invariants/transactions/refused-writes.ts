import { errorCode, errorName } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import { codesOf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { type AddCommand, VERSION_2_SINCE } from '../../model/transactions/commands.ts'
import { decide } from '../../model/transactions/specification.ts'
import { isPreparing, producerOf } from '../../model/transactions/stored-state.ts'
import type { SentMarker } from '../../model/transactions/transactions.ts'
import { checkEach, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { replicaCount } from '../replication/high-watermark.ts'
import { Intervals } from '../responses/intervals.ts'

/** From this version on, a producer understands TRANSACTION_ABORTABLE. */
const ABORTABLE_SINCE = 11

const fencingCodes = codesOf('INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_ID_MAPPING')

/** The errors that make a producer give up its transaction. */
const fatalCodes = [...fencingCodes, ...codesOf('INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE')]

/** The errors that the verification of a transactional batch may add to those of any batch. */
export const verificationCodes: readonly number[] = [
  ...fatalCodes,
  ...[errorCode.CONCURRENT_TRANSACTIONS, errorCode.NOT_ENOUGH_REPLICAS, errorCode.INVALID_REQUEST],
  ...[errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.OPERATION_NOT_ATTEMPTED, errorCode.UNKNOWN_SERVER_ERROR],
]

/** The state has the time at which each replica last appended a batch or a marker of each producer, or was loaded or truncated. */
export const refusedWrites = protocolRule('S30 transactional produces', {
  statement:
    'A transactional batch fails its verification only if its transaction has ended, lacks its partition, or belongs to another producer or epoch. The error is one that the version of the request knows, and a producer that the log has fenced learns that. ' +
    'A marker is fenced only by a later epoch of its producer or coordinator, or if it has version 2 and would end the next transaction.',
  source: 'KIP-98; KIP-890; KIP-1228; KAFKA-19999',
  scope: 'node',
  initial: () => new Map<string, number>(),
  BatchAppended(changedUs, { replica, batch: { header } }, { nowUs }) {
    if (header.producerId >= 0) changedUs.set(`${replica.name}/${header.producerId}`, nowUs)
    if (header.isControl) changedUs.set(`${replica.name}/${header.producerId}/marker`, nowUs)
  },
  LogLoaded: (changedUs, { replica }, { nowUs }) => void changedUs.set(replica.name, nowUs),
  LogTruncated: (changedUs, { replica }, { nowUs }) => void changedUs.set(replica.name, nowUs),
  Produced(changedUs, fact, model) {
    const { name, node, producers } = fact.replica
    const { version, atUs } = fact.request
    const code = fact.errorCode
    const command = code === errorCode.NONE ? undefined : commandOf(fact)
    if (command === undefined) return undefined
    const refused = `Produce v${version} of ${producerOf(command)} to ${name} failed with ${errorName(code)}`
    const isUnknown =
      (code === errorCode.TRANSACTION_ABORTABLE && version < ABORTABLE_SINCE) ||
      (code === errorCode.CONCURRENT_TRANSACTIONS && command.kind === 'verify')
    if (isUnknown) return `${refused}, which that version does not know`
    const lastUs = Math.max(changedUs.get(name) ?? -1, changedUs.get(`${name}/${command.producerId}/marker`) ?? -1)
    if (!fatalCodes.includes(code) || lastUs >= atUs) return true
    const producer = producers.get(command.producerId)
    if (producer !== undefined && producer.last.producerEpoch > command.producerEpoch) {
      const isNews = producer.mayBeForgotten || (changedUs.get(`${name}/${command.producerId}`) ?? -1) >= atUs
      if (isNews || code === errorCode.INVALID_PRODUCER_EPOCH) return true
      return `${refused} instead of INVALID_PRODUCER_EPOCH, although its log has epoch ${producer.last.producerEpoch}`
    }
    if (mayBeRefused(model, command, atUs)) return true
    // The leader forgets a verification as it forgets a producer.
    const expirationUs = node.setting('producer.id.expiration.ms') * 1000
    if (node.mayHaveWaited(atUs, expirationUs) || node.quietSinceUs(['clock']) >= atUs) return undefined
    return `${refused}, although every coordinator of ${command.transactionalId} would have accepted it`
  },
  WriteTxnMarkersResponse: (changedUs, { node, request, body }, model) =>
    checkEach(body.markers, ({ producerId, topics }) => {
      const [marker, another] = request.body.markers.filter((one) => one.producerId === producerId)
      return checkEach(marker === undefined || another !== undefined ? [] : topics, ({ name: topic, partitions }) =>
        checkEach(partitions, ({ partitionIndex, errorCode: code }) => {
          const name = `${topic}-${partitionIndex}`
          const replica = model.node(node).replicas.get(name)
          const lastUs = Math.max(changedUs.get(name) ?? -1, changedUs.get(`${name}/${producerId}`) ?? -1)
          if (replica === undefined || Math.max(lastUs, replica.createdUs) >= request.atUs) return undefined
          return checkRefusal(replica, marker!, code)
        }),
      )
    }),
})

/** What the leader must ask the coordinator. Undefined unless all batches of the request are of one producer. */
function commandOf({ replica, request, sent }: FactOf<'Produced'>): AddCommand | undefined {
  const { transactionalId, topicData } = request.body as FactOf<'ProduceRequest'>['body']
  if (transactionalId === null || sent.length < BATCH_HEADER_BYTES) return undefined
  const { producerId, producerEpoch, isTransactional } = readBatchHeader(sent, 0)
  const batches = topicData.flatMap(({ partitionData }) => partitionData.flatMap(({ records }) => records ?? []))
  const headers = batches.flatMap((batch) => (batch.length < BATCH_HEADER_BYTES ? [] : readBatchHeader(batch, 0)))
  if (!isTransactional || new Set(headers.map(producerOf)).size > 1) return undefined
  const kind = request.version >= VERSION_2_SINCE.produce ? 'add' : 'verify'
  return { kind, transactionalId, producerId, producerEpoch, partitions: [replica.name] }
}

/** The leader may have asked a deposed coordinator. */
function mayBeRefused(model: Model, command: AddCommand, sinceUs: number): boolean {
  const { transactionCoordinators } = model
  const { transactionalId: id } = command
  const versions = transactionCoordinators.termsOf(id, sinceUs).flatMap((term) => term.versionsSince(id, sinceUs))
  const codes = versions.map(({ candidates: [state] }) => decide(state, command, 0).code)
  if (codes.some((code) => code !== errorCode.NONE && code !== errorCode.CONCURRENT_TRANSACTIONS)) return true
  const partition = transactionCoordinators.partitionOf(id)
  return model.isExcused('a damaged partition', model.damageTo((name) => name === partition) !== undefined)
}

/** A producer retries these errors, so a leader that returned them without a cause would only be slow. */
export const postponedWrites = innerCheck('S30 transactional produces are postponed for a cause', {
  statement:
    'A leader that is also the coordinator makes a transactional producer retry only if replicas are missing or the transactional id is in transition. Any leader waits for add.partitions.to.txn.retry.backoff.max.ms before it returns CONCURRENT_TRANSACTIONS.',
  source: 'KIP-890',
  initial: () => new Intervals(),
  ProduceRequest: (intervals, fact, model) => (fact.body.transactionalId ? intervals.begin(model, fact) : undefined),
  Produced(intervals, fact, model) {
    const { replica, request, errorCode: code } = fact
    if (code !== errorCode.NOT_ENOUGH_REPLICAS && code !== errorCode.CONCURRENT_TRANSACTIONS) return undefined
    const command = commandOf(fact)
    const { node } = replica
    const { atUs } = request
    const states = intervals.states(model, fact)
    if (command === undefined || states?.length !== 1) return undefined
    const postponed = `Produce of ${producerOf(command)} to ${replica.name} failed with ${errorName(code)}`
    // A leader retries for at most the timeout of its request to the coordinator.
    const retryMs = Math.min(node.setting('add.partitions.to.txn.retry.backoff.max.ms'), node.requestTimeoutUs / 1000)
    if (code === errorCode.CONCURRENT_TRANSACTIONS && !node.mayHaveWaited(atUs, retryMs * 1000))
      return `${postponed}, before ${node.name} had retried for ${retryMs} ms`
    if (mayLackReplicas(model, replica, atUs) || !isIdleCoordinator(model, fact, command, states[0]!)) return true
    return `${postponed}, although ${node.name} coordinates ${command.transactionalId} and nothing is pending for it`
  },
})

/** Whether the node has been able to decide about the id at once since the request, and no marker shows that it is deposed. */
function isIdleCoordinator(model: Model, fact: FactOf<'Produced'>, command: AddCommand, state: PastState): boolean {
  const { transactionalId: id, producerId } = command
  const { atUs } = fact.request
  const term = model.transactionCoordinators.termsOf(id, Infinity).find(({ node }) => node.id === fact.node)
  if (term === undefined || term.readyUs >= atUs || term.refusedUs >= atUs) return false
  const [version, ...later] = term.versionsSince(id, atUs)
  if (later.length > 0 || (version?.record?.state && isPreparing(version.record.state))) return false
  const { leader, leaderEpoch = -1 } = state.partitions.get(term.replica.log?.key ?? '') ?? {}
  return leader === fact.node && leaderEpoch >= (model.transactions.coordinatorEpochs.get(producerId) ?? -1)
}

function mayLackReplicas(model: Model, replica: Replica, sinceUs: number): boolean {
  const leadership = model.leaderships.of(replica)
  if (leadership === undefined || leadership.adoptedUs >= sinceUs) return true
  const minimum = Math.max(...replica.recentConfigs.map(({ minInsyncReplicas }) => minInsyncReplicas))
  return leadership.isr.length < Math.min(minimum, replicaCount(model, replica, leadership) ?? Infinity)
}

function checkRefusal(replica: Replica, marker: SentMarker, code: number): Outcome {
  if (code !== errorCode.INVALID_PRODUCER_EPOCH && code !== errorCode.TRANSACTION_COORDINATOR_FENCED) return undefined
  const producer = replica.producers.get(marker.producerId)
  if (producer === undefined || producer.mayBeForgotten) return undefined
  const { last, markers, openTransaction } = producer
  const endsNext = marker.transactionVersion >= 2 && openTransaction !== undefined
  const isFenced =
    code === errorCode.INVALID_PRODUCER_EPOCH
      ? marker.producerEpoch < last.producerEpoch + Number(endsNext)
      : markers.some(({ coordinatorEpoch }) => coordinatorEpoch > marker.coordinatorEpoch)
  if (isFenced) return true
  const refused = `${replica.name} refused a marker of ${producerOf(marker)} with ${errorName(code)}`
  return { message: `${refused}, although its log has nothing later`, partition: replica.name }
}
