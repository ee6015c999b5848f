/**
 * A producer whose records and consumer offsets take effect together or not at all (KIP-98). No promise rejects, unless the
 * function given to `transaction` throws. `transaction-outcomes.ts` defines what a failure proves.
 *
 *     new         -> ready        `init` succeeded
 *     ready       -> open         `begin`
 *     open        -> abortable    a record or a request failed
 *     open        -> committing   `commit`; the state remains if the outcome is unknown after the timeout
 *     committing  -> ready        the coordinator has committed its decision
 *     committing  -> abortable    a record or the commit failed
 *     open, abortable, committing -> aborting    `abort`; the state remains after a timeout
 *     aborting    -> ready        the transaction has ended, and the producer has a usable epoch
 *     any         -> failed       the producer was fenced, or got another fatal error
 *     any         -> closed       `close`
 */

import { assert } from '../../world/assert.ts'
import { promised } from '../../world/promises.ts'
import type { CommittedOffset, GroupMetadata } from '../group/committed-offsets.ts'
import { type Certainty, clientFailure, type Failure, type Outcome } from '../outcomes.ts'
import type { ProducerIdAndEpoch } from '../partition-queue.ts'
import type { RecordSeries, SendOutcome } from '../producer-batch.ts'
import type { ProducerRecord } from '../record-to-send.ts'
import { SendPipeline } from '../send-pipeline.ts'
import type { Services } from '../services.ts'
import { senderOfOffsets } from './offsets-to-send.ts'
import { OpenTransaction } from './open-transaction.ts'
import type { Transaction } from './run-transaction.ts'
import { runTransaction } from './run-transaction.ts'
import type { TransactionProtocol } from './sending-transaction.ts'
import { TransactionEnding } from './transaction-ending.ts'
import {
  type TransactionalProducerOptions,
  type TransactionSettings,
  transactionSettings,
} from './transaction-options.ts'
import {
  isFatal,
  succeeded,
  type TransactionFailure,
  type TransactionOutcome,
  transactionFailure,
} from './transaction-outcomes.ts'
import { TransactionRequests } from './transaction-requests.ts'

type Phase = 'new' | 'ready' | 'open' | 'committing' | 'aborting'
type State = Phase | 'abortable' | 'failed' | 'closed'

/** What to do about a call that the phase does not allow. */
const advice: Readonly<Record<Phase, string>> = {
  new: 'the producer is not initialized; call init and wait for it',
  ready: 'the producer is initialized and has no open transaction; call begin',
  open: 'a transaction is open; call commit or abort',
  committing: 'the transaction is being committed; wait for commit, and repeat it if it times out',
  aborting: 'the transaction is being aborted; wait for abort, and repeat it if it times out',
}

/** Writes records and a group's offsets in transactions, each of which commits or aborts as a whole (KIP-98). */
export class TransactionalProducer {
  readonly #services: Services
  readonly #settings: TransactionSettings
  readonly #requests: TransactionRequests
  readonly #pipeline: SendPipeline
  #phase: Phase = 'new'
  #protocol: TransactionProtocol | undefined
  #identity: ProducerIdAndEpoch | undefined
  /** Defined from `begin` until the transaction has ended. */
  #current: { readonly transaction: OpenTransaction; readonly ending: TransactionEnding } | undefined
  #fatal: Failure | undefined
  /** Whether `init`, `commit` or `abort` is running. */
  #isBusy = false

  /** @throws {TypeError} if an option is missing, unknown or invalid */
  constructor(services: Services, options: TransactionalProducerOptions) {
    this.#services = services
    this.#settings = transactionSettings(options)
    this.#requests = new TransactionRequests(services, this.#settings.transactionalId)
    this.#pipeline = new SendPipeline(services, this.#settings.producer, () => {
      assert(this.#current !== undefined, 'a transactional producer has batches only during a transaction')
      return this.#current.transaction
    })
  }

  /** The header of this file lists the transitions. */
  get state(): State {
    if (this.isClosed) return 'closed'
    if (this.#fatalFailure !== undefined) return 'failed'
    return this.#phase === 'open' && this.#current?.transaction.isDoomed === true ? 'abortable' : this.#phase
  }

  /** The producer id and epoch of the open transaction, or of the next. Undefined before `init`. */
  get identity(): ProducerIdAndEpoch | undefined {
    return this.#identity
  }

  /** Undefined before `init`. */
  get protocol(): TransactionProtocol | undefined {
    return this.#protocol
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#pipeline.isClosed
  }

  /** Fences all earlier producers with this transactional id, and waits until their last transaction has ended. */
  init(): Promise<TransactionOutcome> {
    return this.#exclusively('init', ['new'], async () => {
      const { transactionProtocol, transactionTimeoutMs } = this.#settings
      const protocol = transactionProtocol === 'old' ? undefined : await this.#requests.newestProtocol()
      if (protocol?.kind === 'failed') return this.#retryOrClose(protocol)
      const initialized = await this.#requests.initProducerId(transactionTimeoutMs)
      if (initialized.kind === 'ok') this.#protocol = protocol?.value ?? 'old'
      return this.#becomeReady(initialized)
    })
  }

  /** Opens a transaction. It sends nothing: the transaction's timeout starts with its first record or offsets. */
  begin(): TransactionOutcome {
    const refusal = this.#refusal('begin', ['ready'])
    if (refusal !== undefined) return { ...refusal, certainty: 'definite' }
    const requests = this.#requests
    const owner = { requests, promises: this.#services.world.promises, wakeSender: () => this.#pipeline.wake() }
    const transaction = new OpenTransaction(owner, this.#protocol!, this.#identity!)
    const ending = new TransactionEnding(requests, transaction, this.#settings)
    this.#current = { transaction, ending }
    this.#phase = 'open'
    return succeeded
  }

  /**
   * Sends a record in the open transaction, as `Producer.send` does. The outcome is about the append: an acknowledged record
   * is still aborted with its transaction. The caller need not wait for it, because `commit` fails if any record has failed.
   */
  send(record: ProducerRecord<object>): Promise<SendOutcome> {
    return promised(this.#services.world.promises, (done) => {
      const refusal = this.#refusal('send', ['open']) ?? this.#current!.transaction.refusal
      if (refusal !== undefined) return done(undefined, { ...refusal, certainty: 'definite' })
      const { transaction } = this.#current!
      this.#pipeline.send(record, (outcome) => {
        if (outcome.kind === 'failed') transaction.fail(outcome)
        done(undefined, outcome)
      })
    })
  }

  /** As `Producer.sendSeries`, in the open transaction. */
  static sendSeries(producer: TransactionalProducer, topic: string, series: RecordSeries): void {
    const refusal = producer.#refusal('send', ['open']) ?? producer.#current!.transaction.refusal
    if (refusal !== undefined) {
      series.settle({ ...refusal, certainty: 'definite' }, 0, series.count)
      return
    }
    const { transaction } = producer.#current!
    producer.#pipeline.sendSeries(topic, {
      count: series.count,
      record: (index) => series.record(index),
      settle(outcome, start, end) {
        if (outcome.kind === 'failed') transaction.fail(outcome)
        series.settle(outcome, start, end)
      },
    })
  }

  /** Sends without lingering, and resolves when all earlier records have an outcome. */
  flush(): Promise<void> {
    return promised(this.#services.world.promises, (done) => this.#pipeline.flush(() => done(undefined, undefined)))
  }

  /**
   * Makes these the group's committed offsets if the transaction commits. Given a consumer's `groupMetadata`, the group's
   * coordinator refuses them if that consumer may have lost its partitions (KIP-447). A group id alone has no such check.
   */
  async sendOffsets(offsets: readonly CommittedOffset[], group: GroupMetadata | string): Promise<TransactionOutcome> {
    const refusal = this.#refusal('sendOffsets', ['open'])
    if (refusal !== undefined) return refusal
    const { transaction } = this.#current!
    const sender = senderOfOffsets(offsets, group)
    if (sender.kind === 'failed') transaction.fail(sender)
    else if (offsets.length > 0) await transaction.sendOffsets([...offsets], sender.value)
    const failure = transaction.failure ?? transaction.refusal
    return failure === undefined
      ? succeeded
      : transactionFailure(failure, 'definite', isFatal(failure) ? 'close' : 'abort')
  }

  /**
   * Waits for all records and offsets, and commits. Success means that the decision is durable; `read_committed` consumers
   * see the records slightly later. After an indefinite timeout, call it again to learn the outcome.
   */
  commit(): Promise<TransactionOutcome> {
    return this.#exclusively('commit', ['open', 'committing'], async () => {
      const { transaction, ending } = this.#current!
      this.#phase = 'committing'
      await this.#drain(transaction)
      const ended = transaction.failure ?? (await ending.commit())
      if (ended.kind === 'ok') {
        const next = await ending.afterCommit(ended.value)
        // The next call reports it, because this transaction has committed.
        if (next.kind === 'failed') this.#fatal ??= next
        return this.#becomeReady(next.kind === 'ok' ? next : ended)
      }
      if (ending.mayHaveCommitted && ended.error === 'API_TIMED_OUT') return this.#retryOrClose(ended)
      transaction.fail(ended)
      this.#phase = 'open'
      return transactionFailure(ended, this.#certainty, isFatal(ended) ? 'close' : 'abort')
    })
  }

  /**
   * Gives up the records that were not sent yet, and aborts. After an indefinite `commit` it ends the transaction either way,
   * and returns an indefinite failure with the recovery `none`: the producer is ready, but the transaction may have committed.
   */
  abort(): Promise<TransactionOutcome> {
    return this.#exclusively('abort', ['open', 'committing', 'aborting'], async () => {
      const { transaction, ending } = this.#current!
      this.#phase = 'aborting'
      this.#pipeline.failArrivals(transaction.doom('its transaction was aborted'))
      await this.#drain(transaction)
      const outcome = this.#becomeReady(this.#fatalFailure ?? (await ending.abort()))
      if (outcome.kind === 'failed' || !ending.mayHaveCommitted) return outcome
      const message = 'the transaction has ended, but an earlier request may have committed it'
      return transactionFailure(clientFailure('indefinite', 'COMMIT_UNKNOWN', message), 'indefinite', 'none')
    })
  }

  /**
   * Runs `body` in a transaction, and commits it. It initializes the producer if needed, and aborts after a failure, so the
   * recovery is `none` or `close`. If `body` throws, it aborts and rethrows. It does not run `body` again.
   */
  transaction<T>(body: (transaction: Transaction) => T | Promise<T>): Promise<TransactionOutcome<T>> {
    return runTransaction(this, body)
  }

  /** Closes the connections and fails all pending calls. An open transaction stays open until its timeout or the next `init`. */
  close(): void {
    this.#fatal ??= clientFailure('definite', 'CLOSED', 'the producer is closed')
    this.#pipeline.close()
  }

  get #fatalFailure(): Failure | undefined {
    const failure = this.#current?.transaction.failure
    return this.#fatal ?? (failure !== undefined && isFatal(failure) ? failure : undefined)
  }

  get #certainty(): Certainty {
    return this.#phase === 'committing' || this.#current?.ending.mayHaveCommitted === true ? 'indefinite' : 'definite'
  }

  /** Returns why the call is not allowed now, if it is not. */
  #refusal(call: string, phases: readonly Phase[]): TransactionFailure | undefined {
    const fatal = this.#fatalFailure
    if (fatal !== undefined) {
      this.#services.trace?.emit({ type: 'TransactionRefused', failure: fatal })
      return transactionFailure(fatal, this.#certainty, 'close')
    }
    if (!this.#isBusy && phases.includes(this.#phase)) return undefined
    const message = `${call} is not allowed now: ${advice[this.#phase]}`
    return transactionFailure(clientFailure('definite', 'INVALID_STATE', message), this.#certainty, 'none')
  }

  async #exclusively(
    call: string,
    phases: readonly Phase[],
    run: () => Promise<TransactionOutcome>,
  ): Promise<TransactionOutcome> {
    const refusal = this.#refusal(call, phases)
    if (refusal !== undefined) return refusal
    this.#isBusy = true
    this.#services.trace?.emit({
      type: 'TransactionStepStarted',
      step: call,
      imitatesOldClients: this.#settings.transactionProtocol === 'old',
    })
    const outcome = await run()
    this.#services.trace?.emit({ type: 'TransactionStepEnded', step: call, outcome })
    this.#isBusy = false
    return outcome
  }

  async #drain(transaction: OpenTransaction): Promise<void> {
    await this.flush()
    await transaction.requestsEnded
  }

  #becomeReady(next: Outcome<ProducerIdAndEpoch>): TransactionOutcome {
    if (next.kind === 'failed') return this.#retryOrClose(next)
    this.#identity = next.value
    this.#current = undefined
    this.#phase = 'ready'
    return succeeded
  }

  #retryOrClose(failure: Failure): TransactionFailure {
    if (failure.error === 'API_TIMED_OUT') return transactionFailure(failure, this.#certainty, 'retry')
    this.#fatal ??= failure
    return transactionFailure(failure, this.#certainty, 'close')
  }
}
