/**
 * The requests of one transactional id to its coordinator and to group coordinators. Each is retried for at most
 * `defaultApiTimeoutMs`. The certainty of a failure here is about the request.
 *
 * Source: KIP-98, KIP-360, KIP-447, KIP-890.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'
import { promised } from '../../world/promises.ts'
import { type CoordinatorCall, CoordinatorCalls } from '../coordinator-calls.ts'
import {
  type CommittedOffset,
  type GroupMetadata,
  indexesByTopic,
  offsetsByTopic,
  partitionCodes,
} from '../group/committed-offsets.ts'
import { afterIndefinite, clientFailure, failureOfCode, type Outcome } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import type { Services } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { oldVersionsMax, type TransactionProtocol } from './sending-transaction.ts'

/** The transaction that a request belongs to. */
interface Scope {
  readonly protocol: TransactionProtocol
  readonly identity: ProducerIdAndEpoch
  /** Whether the transaction can no longer commit, so that adding to it is not retried. */
  readonly isDoomed: boolean
}

/** Later versions of AddPartitionsToTxn are for brokers. */
const ADD_PARTITIONS_VERSION_MAX = 3
/** Later versions of TxnOffsetCommit need topic ids, and callers give only names. */
const COMMIT_BY_NAME_VERSION_MAX = 5

/** A coordinator may learn of a new topic later than the producer does. */
const retriedCodes = [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.REQUEST_TIMED_OUT]

const fenced = 'a newer producer has the same transactionalId, or the transaction timed out; create a new producer'
const rebalanced = 'the group has rebalanced; abort, rewind the consumer and poll again'
const explanations: ReadonlyMap<number, string> = new Map([
  [errorCode.PRODUCER_FENCED, fenced],
  [
    errorCode.INVALID_PRODUCER_ID_MAPPING,
    'the transactionalId has expired or has another producer; create a new producer',
  ],
  [errorCode.INVALID_TRANSACTION_TIMEOUT, "transactionTimeoutMs is above the broker's transaction.max.timeout.ms"],
  [errorCode.INVALID_TXN_STATE, 'the transaction has already ended, for example after transactionTimeoutMs'],
  [errorCode.ILLEGAL_GENERATION, rebalanced],
  [errorCode.UNKNOWN_MEMBER_ID, rebalanced],
])

export class TransactionRequests {
  readonly transactionalId: string
  readonly #services: Services
  readonly #coordinator: CoordinatorCalls
  /** The group that offsets were last sent to. */
  #group: { readonly id: string; readonly calls: CoordinatorCalls } | undefined

  constructor(services: Services, transactionalId: string) {
    this.transactionalId = transactionalId
    this.#services = services
    this.#coordinator = new CoordinatorCalls(services, transactionalId, 'transaction')
  }

  /** The newest protocol that the cluster has finalized and that the client's `apiVersionsMax` allows. */
  async newestProtocol(): Promise<Outcome<TransactionProtocol>> {
    const { apiVersionsMax } = this.#services.settings
    const isLimited = (['produce', 'endTxn', 'txnOffsetCommit'] as const).some(
      (name) => (apiVersionsMax[apis[name].name] ?? Number.POSITIVE_INFINITY) <= oldVersionsMax[name],
    )
    if (isLimited) return { kind: 'ok', value: 'old' }
    const body = { clientSoftwareName: 'samsa', clientSoftwareVersion: '0.1.0' }
    const outcome = await this.#call('reading the features', { api: apis.apiVersions, body, codesOf: topLevelCode })
    if (outcome.kind === 'failed') return outcome
    const feature = outcome.value.finalizedFeatures.find(({ name }) => name === 'transaction.version')
    return { kind: 'ok', value: (feature?.maxVersionLevel ?? 0) >= 2 ? 'v2' : 'old' }
  }

  /** Gets a new epoch. Without `current` it fences every other instance. With it, it fails if this one is fenced. */
  async initProducerId(
    transactionTimeoutMs: number,
    current?: ProducerIdAndEpoch,
  ): Promise<Outcome<ProducerIdAndEpoch>> {
    const body = { ...this.#producer(current ?? { producerId: -1, epoch: -1 }), transactionTimeoutMs }
    const outcome = await this.#call('getting an epoch', { api: apis.initProducerId, body, codesOf: topLevelCode })
    return outcome.kind === 'failed' ? outcome : { kind: 'ok', value: identityIn(outcome.value) }
  }

  /** Only the old protocol has this request. */
  addPartitions(scope: Scope, partitions: readonly TopicPartition[]): Promise<Outcome<unknown>> {
    return this.#call('adding partitions', {
      api: apis.addPartitionsToTxn,
      versionMax: ADD_PARTITIONS_VERSION_MAX,
      body: {
        v3AndBelowTransactionalId: this.transactionalId,
        v3AndBelowProducerId: scope.identity.producerId,
        v3AndBelowProducerEpoch: scope.identity.epoch,
        v3AndBelowTopics: indexesByTopic(partitions).map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes,
        })),
      },
      codesOf: ({ resultsByTopicV3AndBelow }) =>
        resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) =>
          resultsByPartition.map((one) => one.partitionErrorCode),
        ),
      isAbandoned: () => scope.isDoomed,
    })
  }

  /** Adds the partition that stores the group's offsets. Only the old protocol has this request. */
  addGroup(scope: Scope, groupId: string): Promise<Outcome<unknown>> {
    return this.#call(`adding the group ${groupId}`, {
      api: apis.addOffsetsToTxn,
      body: { ...this.#producer(scope.identity), groupId },
      codesOf: topLevelCode,
      isAbandoned: () => scope.isDoomed,
    })
  }

  /** Writes offsets that take effect if the transaction commits. */
  commitOffsets(
    scope: Scope,
    { generation, ...member }: GroupMetadata,
    offsets: readonly CommittedOffset[],
  ): Promise<Outcome<unknown>> {
    const id = member.groupId
    if (this.#group?.id !== id) this.#group = { id, calls: new CoordinatorCalls(this.#services, id) }
    const call = {
      api: apis.txnOffsetCommit,
      versionMax: scope.protocol === 'old' ? oldVersionsMax.txnOffsetCommit : COMMIT_BY_NAME_VERSION_MAX,
      body: {
        ...this.#producer(scope.identity),
        ...member,
        generationIdOrMemberEpoch: generation,
        topics: offsetsByTopic(offsets),
      },
      codesOf: partitionCodes,
      isAbandoned: () => scope.isDoomed,
    }
    return this.#call(`sending offsets of the group ${id}`, call, this.#group.calls)
  }

  /** Commits or aborts, and returns the id and epoch for the next transaction. */
  async end({ protocol, identity }: Scope, committed: boolean): Promise<Outcome<ProducerIdAndEpoch>> {
    const outcome = await this.#call(committed ? 'committing' : 'aborting', {
      api: apis.endTxn,
      ...(protocol === 'old' ? { versionMax: oldVersionsMax.endTxn } : {}),
      body: { ...this.#producer(identity), committed },
      codesOf: topLevelCode,
    })
    if (outcome.kind === 'failed') return outcome
    return { kind: 'ok', value: outcome.value.producerId < 0 ? identity : identityIn(outcome.value) }
  }

  #producer({ producerId, epoch }: ProducerIdAndEpoch) {
    return { transactionalId: this.transactionalId, producerId, producerEpoch: epoch }
  }

  #call<Request extends Message, Response extends Message>(
    action: string,
    call: Omit<CoordinatorCall<Request, Response>, 'timeoutMs'>,
    calls = this.#coordinator,
  ): Promise<Outcome<Decoded<Response>>> {
    const { world, settings } = this.#services
    return promised(world.promises, (done) => {
      calls.call({ ...call, retriedCodes, timeoutMs: settings.defaultApiTimeoutMs }, (failure, response, isUnknown) => {
        const context = `${action} for the transactional id ${this.transactionalId}`
        if (failure?.error === 'API_TIMED_OUT' && call.isAbandoned?.() === true) {
          const message = `${context} was given up, because the transaction cannot commit`
          return done(undefined, clientFailure(failure.certainty, 'TRANSACTION_ABORTED', message))
        }
        if (response === undefined) return done(undefined, failure!)
        const codes = call.codesOf(response).filter((code) => code !== errorCode.NONE)
        const code = codes.find((one) => one !== errorCode.OPERATION_NOT_ATTEMPTED) ?? codes[0]
        if (code === undefined) return done(undefined, { kind: 'ok', value: response })
        const refused = failureOfCode(code, context, explanations.get(code) ?? null)
        done(undefined, isUnknown ? afterIndefinite(refused) : refused)
      })
    })
  }
}

function topLevelCode(response: { readonly errorCode: number }): readonly number[] {
  return [response.errorCode]
}

function identityIn(response: { readonly producerId: number; readonly producerEpoch: number }): ProducerIdAndEpoch {
  return { producerId: response.producerId, epoch: response.producerEpoch }
}
