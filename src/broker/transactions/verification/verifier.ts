/**
 * Confirms with the coordinator that a partition is in a transaction, or adds it, before the transaction's first append.
 * Produce and TxnOffsetCommit use it. A transaction that is already open in the log needs no request.
 *
 * The result includes a guard from the partition's log (`log/producers/verifications.ts`), which the append checks. The
 * caller translates transient errors for its clients. Source: KIP-890, Kafka's `ReplicaManager`.
 */

import { apis } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { assert } from '../../../world/assert.ts'
import type { Clock } from '../../../world/clock.ts'
import type { Sizes } from '../../../world/sizes.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import type { InternalTopic } from '../../coordinator/internal-topic.ts'
import type { VerificationGuard } from '../../log/producers/verifications.ts'
import type { BrokerChannel } from '../../membership/broker-channel.ts'
import type { Observer } from '../../observe/observer.ts'
import type { Partition } from '../../replication/partition.ts'
import { CoordinatorQueue, type SendQueries } from './coordinator-queue.ts'
import type { VerificationRules } from './rules.ts'

/**
 * A remote coordinator handles one request of a connection at a time, so a second in flight would only make batches
 * smaller. Local calls run concurrently.
 */
const REQUESTS_IN_FLIGHT_MAX = { remote: 1, local: 1000 } as const

/**
 * What the version of a client's request asks for. With `verify` and `verify-abortable` the client has added the partition
 * itself, and with `verify` it does not know TRANSACTION_ABORTABLE.
 */
export type VerificationMode = 'verify' | 'verify-abortable' | 'add'

export interface TransactionalProducer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** A batch for a partition that this broker leads. */
export interface FirstAppend {
  readonly partition: Partition
  /** −1 for an offset commit. */
  readonly baseSequence: number
}

export interface VerificationRequest {
  readonly producer: TransactionalProducer
  readonly mode: VerificationMode
  /** Each partition at most once. */
  readonly appends: readonly FirstAppend[]
  /** Whether to retry while the previous transaction completes, as `add.partitions.to.txn.retry.*` allow. Default: false. */
  readonly retriesConcurrent?: boolean
}

export interface Verified {
  readonly errorCode: ErrorCode
  /** For the append. Undefined if the transaction is already open in the log, and after an error. */
  readonly guard: VerificationGuard | undefined
}

type VerificationDone = (results: readonly Verified[]) => void

export interface VerifierOptions {
  readonly clock: Clock
  readonly sizes?: Sizes | undefined
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: VerificationRules
  readonly nodeId: number
  /** Used by nothing else. */
  readonly channel: Pick<BrokerChannel, 'request' | 'close'>
  readonly coordinators: Pick<InternalTopic, 'leaderOf' | 'leaderEpochOf'>
}

export class TransactionVerifier {
  readonly #options: VerifierOptions
  /** By broker id. */
  readonly #queues = new Map<number, CoordinatorQueue>()
  /** The number of queries that wait for a coordinator. */
  #queries = 0
  #isStopped = false

  constructor(options: VerifierOptions) {
    this.#options = options
  }

  /** Calls `done` once, with a result for each of `appends`. That happens within this call if no request is needed. */
  verify(request: VerificationRequest, done: VerificationDone): void {
    const { clock, settings } = this.#options
    const retryMs = Math.min(settings.value('add.partitions.to.txn.retry.backoff.max.ms'), this.#timeoutMs)
    const retriesUntilUs = request.retriesConcurrent === true ? clock.monotonicUs() + retryMs * 1000 : 0
    this.#attempt({ request, retriesUntilUs, done })
  }

  /** Closes the connections. Pending and later verifications fail. */
  stop(): void {
    this.#isStopped = true
    this.#options.channel.close()
  }

  checkBetweenEvents(): void {
    for (const queue of this.#queues.values()) queue.check()
    const queued = [...this.#queues.values()].reduce((sum, { size }) => sum + size, 0)
    assert(queued === this.#queries, 'every query is queued, in flight, or has had one result')
  }

  checkStopped(): void {
    assert(this.#isStopped, 'no transaction is verified after the broker has stopped')
  }

  get #timeoutMs(): number {
    return this.#options.settings.value('internal.request.timeout.ms')
  }

  #attempt(verification: Verification): void {
    const { producer, mode, appends } = verification.request
    const { rules, settings, observer } = this.#options
    const results = appends.map((append) => this.#takeGuard(producer, mode, append))
    const partitions = appends.filter((_, at) => results[at]!.guard !== undefined).map(({ partition }) => partition)
    const isEnabled = settings.value('transaction.partition.verification.enable')
    if (partitions.length === 0 || !rules.asksCoordinator(mode === 'add', isEnabled)) return verification.done(results)
    const done = (errors: readonly ErrorCode[]): void => this.#attempted(verification, merged(results, errors, mode))
    const coordinator = this.#coordinatorFor(producer, partitions)
    if (coordinator < 0) return done(partitions.map(() => errorCode.COORDINATOR_NOT_AVAILABLE))
    for (const { log } of partitions) observer.enter('verifying-transaction', { partition: log.directory })
    const answered = (errors: readonly ErrorCode[]): void => {
      this.#queries--
      done(errors)
    }
    this.#queries++
    this.#queueOf(coordinator).add({ ...producer, verifyOnly: mode !== 'add', partitions, done: answered })
  }

  #attempted(verification: Verification, results: readonly Verified[]): void {
    const { clock, settings } = this.#options
    const isConcurrent = results.some((result) => result.errorCode === errorCode.CONCURRENT_TRANSACTIONS)
    if (!isConcurrent || this.#isStopped || clock.monotonicUs() >= verification.retriesUntilUs) {
      return verification.done(results)
    }
    const backoffMs = Math.min(settings.value('add.partitions.to.txn.retry.backoff.ms'), this.#timeoutMs)
    clock.setTimer(backoffMs * 1000, () => this.#attempt(verification))
  }

  /** The broker to ask, or −1 if there is none or this broker's metadata is out of date. */
  #coordinatorFor({ transactionalId, producerId }: TransactionalProducer, partitions: readonly Partition[]): number {
    const { coordinators, rules } = this.#options
    const epoch = coordinators.leaderEpochOf(transactionalId)
    const isReplaced = partitions.some(({ log }) =>
      rules.isCoordinatorReplaced(epoch, log.producers.coordinatorEpochOf(producerId)),
    )
    return this.#isStopped || isReplaced ? -1 : coordinators.leaderOf(transactionalId)
  }

  #takeGuard(producer: TransactionalProducer, mode: VerificationMode, append: FirstAppend): Verified {
    const { producerId, producerEpoch } = producer
    const { partition, baseSequence } = append
    if (!partition.isLeader) return { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, guard: undefined }
    const { producers } = partition.log
    const problem = producers.transactionProblem(producerId, producerEpoch, undefined)
    if (problem !== 'INVALID_TXN_STATE') return { errorCode: errorCode[problem ?? 'NONE'], guard: undefined }
    const start = { producerId, producerEpoch, baseSequence, bumpsEpoch: mode === 'add' }
    return { errorCode: errorCode.NONE, guard: producers.verifications.begin(start, this.#options.clock.wallMs()) }
  }

  #queueOf(coordinator: number): CoordinatorQueue {
    const known = this.#queues.get(coordinator)
    if (known !== undefined) return known
    const { channel, nodeId } = this.#options
    const send: SendQueries = (body, done) =>
      channel.request(coordinator, apis.addPartitionsToTxn, body, this.#timeoutMs, done)
    const queue = new CoordinatorQueue(
      send,
      REQUESTS_IN_FLIGHT_MAX[coordinator === nodeId ? 'local' : 'remote'],
      this.#options.sizes?.verificationsPerRequest,
    )
    this.#queues.set(coordinator, queue)
    return queue
  }
}

/** A call of `verify`, which may take several attempts. */
interface Verification {
  readonly request: VerificationRequest
  /** The monotonic time from which CONCURRENT_TRANSACTIONS is final. */
  readonly retriesUntilUs: number
  readonly done: VerificationDone
}

/** Applies the coordinator's errors to the results that have a guard, in their order. */
function merged(
  results: readonly Verified[],
  errors: readonly ErrorCode[],
  mode: VerificationMode,
): readonly Verified[] {
  let next = 0
  return results.map((result) => {
    if (result.guard === undefined) return result
    const code = errors[next++]
    assert(code !== undefined, 'each partition of a query has a result')
    return code === errorCode.NONE ? result : { errorCode: translated(code, mode), guard: undefined }
  })
}

/** Replaces errors that the client does not expect from a partition leader. */
function translated(code: ErrorCode, mode: VerificationMode): ErrorCode {
  if (code === errorCode.PRODUCER_FENCED) return errorCode.INVALID_PRODUCER_EPOCH
  // The coordinator does not know another partition of the query yet. Kafka passes this on, and the transaction fails.
  if (code === errorCode.OPERATION_NOT_ATTEMPTED) return errorCode.COORDINATOR_NOT_AVAILABLE
  if (code === errorCode.CLUSTER_AUTHORIZATION_FAILED) return errorCode.INVALID_TXN_STATE
  return code === errorCode.TRANSACTION_ABORTABLE && mode === 'verify' ? errorCode.INVALID_TXN_STATE : code
}
