/** The transaction coordinator of this broker, and the topic that stores its transactional ids. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { World } from '../../world/world.ts'
import type { ProducerIds } from '../controller/producer-ids.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import { InternalTopic, type InternalTopicOptions } from '../coordinator/internal-topic.ts'
import { internalTopics } from '../coordinator/internal-topics.ts'
import type { CoordinatorRules } from '../coordinator/rules.ts'
import type { Counters } from '../counters/counters.ts'
import { whenAll } from '../delayed/when-all.ts'
import type { BrokerChannel } from '../membership/broker-channel.ts'
import { TRANSACTION_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Partitions } from '../replication/partitions.ts'
import { MarkerSender } from './marker-sender.ts'
import type { TransactionRules } from './rules.ts'
import { TransactionShard } from './transaction-shard.ts'

export interface TransactionsOptions extends InternalTopicOptions {
  readonly world: World
  readonly rules: { readonly coordinator: CoordinatorRules; readonly transactions: TransactionRules }
  readonly image: MetadataImage
  readonly partitions: Partitions
  readonly producerIds: Pick<ProducerIds, 'next'>
  /** The channel for markers. The coordinator closes it when it stops. */
  readonly channel: Pick<BrokerChannel, 'request' | 'close'>
  readonly counters?: Counters | undefined
}

/** `expireNow` polls for completions, and waits for at most 2 s. */
const POLL_US = 2000
const POLLS_MAX = 1000

export class Transactions {
  readonly topic: InternalTopic
  readonly #options: TransactionsOptions
  readonly #coordinator: Coordinator<TransactionShard>
  readonly #markers: MarkerSender

  /** Must be constructed before the partitions are loaded. */
  constructor(options: TransactionsOptions) {
    const { rules, image } = options
    const level = (): number => image.features().get(TRANSACTION_VERSION) ?? 0
    this.#markers = new MarkerSender(options)
    const shardOptions = { ...options, rules: rules.transactions, markers: this.#markers, level }
    this.#options = options
    this.topic = new InternalTopic(internalTopics.transactions, options)
    this.#coordinator = new Coordinator({
      topic: internalTopics.transactions,
      ...options,
      rules: rules.coordinator,
      loadMs: options.counters?.transactionLoadMs,
      commitTimeoutMs: () => options.settings.value('internal.transaction.commit.timeout.ms'),
      newShard: (log) => new TransactionShard(shardOptions, log),
    })
  }

  /** Returns the shard of a transactional id, or INVALID_REQUEST, NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS. */
  shardOf(id: string): TransactionShard | ErrorCode {
    if (id === '') return errorCode.INVALID_REQUEST
    const shard = this.#coordinator.shardOf(id)
    return typeof shard === 'number' || shard.isServing ? shard : errorCode.COORDINATOR_LOAD_IN_PROGRESS
  }

  /** Returns all shards, or COORDINATOR_LOAD_IN_PROGRESS if one is not ready. */
  shards(): readonly TransactionShard[] | ErrorCode {
    const shards = this.#coordinator.shards()
    const isLoading = this.#coordinator.isLoading || shards.some(({ isServing }) => !isServing)
    return isLoading ? errorCode.COORDINATOR_LOAD_IN_PROGRESS : shards
  }

  /** Aborts the transactions that have timed out and deletes expired ids now. Waits a bounded time for that to take effect. */
  expireNow(done: () => void): void {
    this.#whenSettled(() => {
      const shards = this.#coordinator.shards().filter(({ isServing }) => isServing)
      whenAll(
        shards,
        ({ upkeep }, finished) => upkeep.checkNow(finished),
        () => this.#whenSettled(done),
      )
    })
  }

  /** Called before a clean shutdown. */
  stop(): void {
    this.#coordinator.stop()
    this.#options.channel.close()
  }

  checkBetweenEvents(): void {
    this.#coordinator.checkBetweenEvents()
    this.#markers.check()
  }

  checkStopped(): void {
    this.#coordinator.checkStopped()
    this.#markers.checkStopped()
  }

  #whenSettled(done: () => void, polls = 0): void {
    const shards = this.shards()
    if (polls === POLLS_MAX || (typeof shards !== 'number' && shards.every(({ isSettled }) => isSettled))) return done()
    this.#options.world.clock.setTimer(POLL_US, () => this.#whenSettled(done, polls + 1))
  }
}
