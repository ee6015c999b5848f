/**
 * The contents of one transaction: which partitions and groups it has, and whether anything in it has failed.
 *
 * The first failure of a record or a request dooms the transaction. Nothing more is sent for it, and it can only be aborted.
 * Requests to coordinators run one at a time, in the order of the calls.
 */

import type { Promises } from '../../world/promises.ts'
import type { CommittedOffset, GroupMetadata } from '../group/committed-offsets.ts'
import { clientFailure, type Failure } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import { partitionName, type TopicPartition } from '../topic-partition.ts'
import type { SendingTransaction, TransactionProtocol } from './sending-transaction.ts'
import { isFatal } from './transaction-outcomes.ts'
import type { TransactionRequests } from './transaction-requests.ts'

/** What a transaction needs from its producer. */
export interface TransactionOwner {
  readonly requests: TransactionRequests
  readonly promises: Promises
  /** Called when waiting batches can be sent or must fail. */
  readonly wakeSender: () => void
}

export class OpenTransaction implements SendingTransaction {
  readonly protocol: TransactionProtocol
  readonly identity: ProducerIdAndEpoch
  readonly #owner: TransactionOwner
  /** With the old protocol: whether the coordinator has added each partition that was asked for. */
  readonly #partitions = new Map<string, boolean>()
  /** The partitions for the next AddPartitionsToTxn request. */
  #toAdd: TopicPartition[] = []
  readonly #groups = new Set<string>()
  #lastRequest: Promise<void> = Promise.resolve()
  #failure: Failure | undefined
  #refusal: Failure | undefined
  #isStarted = false

  constructor(owner: TransactionOwner, protocol: TransactionProtocol, identity: ProducerIdAndEpoch) {
    this.#owner = owner
    this.protocol = protocol
    this.identity = identity
  }

  get transactionalId(): string {
    return this.#owner.requests.transactionalId
  }

  /** The first fatal failure, or else the first failure. */
  get failure(): Failure | undefined {
    return this.#failure
  }

  get refusal(): Failure | undefined {
    return this.#refusal
  }

  get isDoomed(): boolean {
    return this.#refusal !== undefined
  }

  /** Whether a broker may know of the transaction. If not, it ends without a request. */
  get isStarted(): boolean {
    return this.#isStarted
  }

  /** Resolves when the requests for all earlier calls have ended. Never rejects. */
  get requestsEnded(): Promise<void> {
    return this.#lastRequest
  }

  admit({ topic, partition }: TopicPartition): boolean {
    this.#isStarted = true
    if (this.protocol === 'v2') return true
    const key = partitionName({ topic, partition })
    const isAdded = this.#partitions.get(key)
    if (isAdded !== undefined) return isAdded
    this.#partitions.set(key, false)
    if (this.#toAdd.push({ topic, partition }) === 1) this.#enqueue(() => this.#addPartitions())
    return false
  }

  /** Resolves when the offsets are pending at the group's coordinator, or the transaction is doomed. */
  sendOffsets(offsets: readonly CommittedOffset[], group: GroupMetadata): Promise<void> {
    const { requests } = this.#owner
    return this.#enqueue(async () => {
      this.#isStarted = true
      if (this.protocol === 'old' && !this.#groups.has(group.groupId)) {
        const added = await requests.addGroup(this, group.groupId)
        if (added.kind === 'failed') return this.fail(added)
        if (this.isDoomed) return
        this.#groups.add(group.groupId)
      }
      const sent = await requests.commitOffsets(this, group, offsets)
      if (sent.kind === 'failed') this.fail(sent)
    })
  }

  /** Dooms the transaction because a part of it has failed. */
  fail(failure: Failure): void {
    if (this.#failure === undefined || (isFatal(failure) && !isFatal(this.#failure))) this.#failure = failure
    this.doom(`its transaction has failed: ${failure.message}`)
  }

  /** Stops all sending, and returns the failure of the records that are given up. */
  doom(reason: string): Failure {
    if (this.#refusal === undefined) {
      this.#refusal = clientFailure('definite', 'TRANSACTION_ABORTED', `a record was given up because ${reason}`)
      this.#owner.wakeSender()
    }
    return this.#refusal
  }

  /** The request starts in a microtask, so all partitions of one pass of the sender share it. */
  #enqueue(request: () => Promise<void>): Promise<void> {
    this.#owner.promises.mark()
    this.#lastRequest = this.#lastRequest.then(() => (this.isDoomed ? undefined : request()))
    return this.#lastRequest
  }

  async #addPartitions(): Promise<void> {
    const partitions = this.#toAdd
    this.#toAdd = []
    const added = await this.#owner.requests.addPartitions(this, partitions)
    if (added.kind === 'failed') return this.fail(added)
    for (const partition of partitions) this.#partitions.set(partitionName(partition), true)
    this.#owner.wakeSender()
  }
}
