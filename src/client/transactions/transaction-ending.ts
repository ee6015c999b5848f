/**
 * Ends one transaction at its coordinator, and gets the id and epoch for the next. Its records and other requests must all
 * have an outcome first. After a timeout either method may be called again, and continues where it stopped.
 *
 * With version 2, EndTxn bumps the epoch, which fences requests that are still in the network. With the old protocol,
 * InitProducerId does that (KIP-360). It follows every transaction, unless the producer imitates old clients, which bump only
 * after a failure. EndTxn comes first, because it checks the epoch: InitProducerId from a fenced instance would abort the open
 * transaction of its successor.
 */

import type { Outcome } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import type { OpenTransaction } from './open-transaction.ts'
import type { TransactionSettings } from './transaction-options.ts'
import type { TransactionRequests } from './transaction-requests.ts'

export class TransactionEnding {
  readonly #requests: TransactionRequests
  readonly #transaction: OpenTransaction
  readonly #settings: TransactionSettings
  #mayHaveCommitted = false
  /** With the old protocol: whether EndTxn has had its final response, so that only the epoch bump remains. */
  #hasEnded = false

  constructor(requests: TransactionRequests, transaction: OpenTransaction, settings: TransactionSettings) {
    this.#requests = requests
    this.#transaction = transaction
    this.#settings = settings
  }

  /** Whether a request to commit had an unknown outcome. */
  get mayHaveCommitted(): boolean {
    return this.#mayHaveCommitted
  }

  /** After success, `afterCommit` must be called with its value. */
  async commit(): Promise<Outcome<ProducerIdAndEpoch>> {
    const transaction = this.#transaction
    if (!transaction.isStarted) return { kind: 'ok', value: transaction.identity }
    const ended = await this.#requests.end(transaction, true)
    if (ended.kind === 'ok') return ended
    // With version 2 an epoch has one transaction, so this error proves that it was aborted.
    if (transaction.protocol === 'v2' && ended.error === 'INVALID_TXN_STATE') this.#mayHaveCommitted = false
    else if (ended.certainty === 'indefinite') this.#mayHaveCommitted = true
    return ended
  }

  /** Returns the id and epoch for the next transaction. The transaction has committed even if this fails. */
  async afterCommit(returned: ProducerIdAndEpoch): Promise<Outcome<ProducerIdAndEpoch>> {
    const { isStarted, protocol } = this.#transaction
    return isStarted && protocol === 'old' && !this.#imitatesOldClients
      ? this.#bumpEpoch()
      : { kind: 'ok', value: returned }
  }

  /** Also succeeds if an earlier request to commit took effect. */
  async abort(): Promise<Outcome<ProducerIdAndEpoch>> {
    const transaction = this.#transaction
    if (!transaction.isStarted) return { kind: 'ok', value: transaction.identity }
    if (!this.#hasEnded) {
      const ended = await this.#requests.end(transaction, false)
      // The transaction has committed, or with the old protocol the coordinator never added anything to it.
      const isNotOpen = ended.kind === 'failed' && ended.error === 'INVALID_TXN_STATE'
      if (transaction.protocol === 'v2') {
        // Repeating the commit returns the next epoch.
        return isNotOpen && this.#mayHaveCommitted ? this.#requests.end(transaction, true) : ended
      }
      if (ended.kind === 'failed' && !isNotOpen) return ended
      const isClean = ended.kind === 'ok' && transaction.failure === undefined && !this.#mayHaveCommitted
      if (isClean && this.#imitatesOldClients) return ended
      this.#hasEnded = true
    }
    return this.#bumpEpoch()
  }

  get #imitatesOldClients(): boolean {
    return this.#settings.transactionProtocol === 'old'
  }

  #bumpEpoch(): Promise<Outcome<ProducerIdAndEpoch>> {
    return this.#requests.initProducerId(this.#settings.transactionTimeoutMs, this.#transaction.identity)
  }
}
