/** Admin calls to transaction coordinators: listing and describing transactional ids, and fencing their producers (KIP-664). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import { promised } from '../../world/promises.ts'
import { askApi } from '../api-call.ts'
import { CoordinatorCalls } from '../coordinator-calls.ts'
import { clientFailure, failureOfCode, type Outcome } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import type { Services } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { TransactionRequests } from './transaction-requests.ts'

/** A transactional id is listed if it matches every given field. */
export interface TransactionFilter {
  /** Kafka's names, such as `Ongoing` and `CompleteCommit`. An unknown name fails the call. */
  readonly states?: readonly string[]
  readonly producerIds?: readonly number[]
  /** The last transaction started more than this long ago, in ms. */
  readonly runningLongerThanMs?: number
}

/** A transactional id as ListTransactions returns it. */
export interface TransactionListing {
  readonly transactionalId: string
  readonly producerId: number
  /** Kafka's name: `Empty`, `Ongoing`, `PrepareCommit`, `CompleteAbort`, … */
  readonly state: string
  /** The broker id of its coordinator. */
  readonly coordinator: number
}

/** A transactional id and its current transaction. */
export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number
  readonly timeoutMs: number
  /** In ms since the Unix epoch. Undefined if the producer has not started a transaction. */
  readonly startTimeMs: number | undefined
  /** While the transaction is ending, only the partitions that have no marker yet. */
  readonly partitions: readonly TopicPartition[]
}

type Described = Decoded<typeof apis.describeTransactions.response>

const filterFields: FieldKinds<TransactionFilter> = {
  states: 'a list',
  producerIds: 'a list',
  runningLongerThanMs: 'a number',
}

/** See `Client.transactions`. */
export function listTransactions(
  services: Services,
  given: TransactionFilter,
): Promise<Outcome<readonly TransactionListing[]>> {
  const filter = checkedOptions(given, 'the filter of transactions', filterFields)
  const { states = [], producerIds = [], runningLongerThanMs = 0 } = filter
  if (!states.every((state) => typeof state === 'string'))
    throw new TypeError("states must be names, such as 'Ongoing'")
  if (![...producerIds, runningLongerThanMs].every((value) => Number.isSafeInteger(value) && value >= 0)) {
    throw new TypeError('producerIds and runningLongerThanMs must be integers that are not negative')
  }
  return listEverywhere(services, filter)
}

/** See `Client.describeTransaction`. */
export function describeTransaction(
  services: Services,
  transactionalId: string,
): Promise<Outcome<TransactionDescription>> {
  const calls = new CoordinatorCalls(services, transactionalId, 'transaction')
  const codesOf = ({ transactionStates }: Described) => transactionStates.map((state) => state.errorCode)
  const call = { api: apis.describeTransactions, body: { transactionalIds: [transactionalId] }, codesOf }
  return calls.ask(call, ({ transactionStates: [found] }) => {
    if (found?.errorCode !== errorCode.NONE) {
      const code = found?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR
      return failureOfCode(code, `describing the transactional id ${transactionalId}`, null)
    }
    const value = {
      transactionalId,
      coordinator: calls.node!,
      state: found.transactionState,
      producerId: found.producerId,
      producerEpoch: found.producerEpoch,
      timeoutMs: found.transactionTimeoutMs,
      startTimeMs: found.transactionStartTimeMs < 0 ? undefined : found.transactionStartTimeMs,
      partitions: found.topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }
    return { kind: 'ok', value }
  })
}

/** See `Client.fenceProducer`. The id is described first, so that a misspelt one is not created and the timeout is kept. */
export async function fenceProducer(services: Services, transactionalId: string): Promise<Outcome<ProducerIdAndEpoch>> {
  const described = await describeTransaction(services, transactionalId)
  if (described.kind === 'failed') return described
  return new TransactionRequests(services, transactionalId).initProducerId(described.value.timeoutMs)
}

async function listEverywhere(
  services: Services,
  filter: TransactionFilter,
): Promise<Outcome<readonly TransactionListing[]>> {
  const { world, refresher, metadata, connections } = services
  await promised<void>(world.promises, (done) => refresher.refresh(() => done(undefined, undefined)))
  // If no broker is known, a request is sent anyway, so that its failure gives the reason.
  const nodes = metadata.nodes.size > 0 ? [...metadata.nodes.keys()] : [connections.pickNode()]
  const found = new Map<string, TransactionListing>()
  for (const listed of await Promise.all(nodes.map((node) => listAt(services, node, filter)))) {
    if (listed.kind === 'failed') return listed
    for (const listing of listed.value) found.set(listing.transactionalId, listing)
  }
  return { kind: 'ok', value: [...found.values()].sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1)) }
}

function listAt(
  services: Services,
  coordinator: number,
  filter: TransactionFilter,
): Promise<Outcome<readonly TransactionListing[]>> {
  const { states = [], producerIds = [], runningLongerThanMs = -1 } = filter
  const call = {
    api: apis.listTransactions,
    body: { stateFilters: states, producerIdFilters: producerIds, durationFilter: runningLongerThanMs },
    pickNode: () => coordinator,
    isFinal: (response: { readonly errorCode: number }) =>
      response.errorCode !== errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  }
  return askApi(services, call, ({ errorCode: code, unknownStateFilters, transactionStates }) => {
    if (code !== errorCode.NONE) return failureOfCode(code, 'listing the transactions', null)
    if (unknownStateFilters.length > 0) {
      const message = `no transaction state is called ${unknownStateFilters.join(' or ')}; use names such as Ongoing and CompleteCommit`
      return clientFailure('definite', 'INVALID_STATE', message)
    }
    const value = transactionStates.map(({ transactionalId, producerId, transactionState: state }) => ({
      transactionalId,
      producerId,
      state,
      coordinator,
    }))
    return { kind: 'ok', value }
  })
}
