/**
 * The transactional ids of one partition of `__transaction_state`, during one term. The shard runs the steps and performs what they
 * decide: it writes the next state, responds when that is committed, and then completes a prepared transaction.
 *
 * Everything follows from committed states, also those that a predecessor wrote and those whose write has timed out.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { ProducerIds } from '../controller/producer-ids.ts'
import type { LoggedRecord, Shard, ShardLog } from '../coordinator/shard.ts'
import type { Counters } from '../counters/counters.ts'
import type { Observer } from '../observe/observer.ts'
import { Completions } from './completions.ts'
import { HeldRequests } from './held-requests.ts'
import type { MarkerSender } from './marker-sender.ts'
import type { TransactionRules } from './rules.ts'
import { StateTable } from './state-table.ts'
import {
  type AddRequest,
  abortTimedOut,
  addPartitions,
  type EndRequest,
  endTransaction,
  type InitRequest,
  initProducer,
  type Reply,
  replyOf,
  type Step,
  type StepContext,
} from './steps.ts'
import { isPrepared, type TransactionState } from './transaction-state.ts'
import { Upkeep } from './upkeep.ts'

export interface TransactionShardOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: TransactionRules
  readonly producerIds: Pick<ProducerIds, 'next'>
  readonly markers: Pick<MarkerSender, 'send'>
  /** The cluster's `transaction.version`. */
  readonly level: () => number
  readonly counters?: Counters | undefined
}

type StepOf = (state: TransactionState | undefined, context: StepContext) => Step

/** Called once, possibly within the call that it was passed to. */
type Replied = (reply: Reply) => void

export class TransactionShard implements Shard {
  readonly upkeep: Upkeep
  readonly #options: TransactionShardOptions
  readonly #log: ShardLog
  readonly #table: StateTable
  readonly #held: HeldRequests
  readonly #completions: Completions
  #phase: 'loading' | 'serving' | 'stopped' = 'loading'

  constructor(options: TransactionShardOptions, log: ShardLog) {
    const table = new StateTable({ log, ...options })
    this.#options = options
    this.#log = log
    this.#table = table
    this.#held = new HeldRequests(
      options.world.clock,
      (id) => this.#isBusy(id),
      options.world.sizes?.heldTransactionRequests,
    )
    this.#completions = new Completions({ table, ...options, log })
    this.upkeep = new Upkeep({ table, ...options, abort: (id, state) => this.#abortTimedOut(id, state) })
  }

  /** Whether the loaded states are committed, so that requests can be served. */
  get isServing(): boolean {
    return this.#phase === 'serving'
  }

  /** The committed states by transactional id. */
  get states(): ReadonlyMap<string, TransactionState> {
    return this.#table.states
  }

  /** Whether no record waits to be committed, and no transaction is being completed. */
  get isSettled(): boolean {
    return !this.#table.hasPending && this.#completions.size === 0
  }

  initProducer(id: string, request: InitRequest, replied: Replied): void {
    this.#run(id, (state, context) => initProducer(state, request, context), replied)
  }

  addPartitions(id: string, request: AddRequest, replied: Replied): void {
    const run = (): void => this.#run(id, (state, context) => addPartitions(state, request, context), replied)
    if (!this.#isBusy(id) || !this.#held.hold(id, run)) run()
  }

  endTransaction(id: string, request: EndRequest, replied: Replied): void {
    this.#run(id, (state, context) => endTransaction(state, request, context), replied)
  }

  apply(record: LoggedRecord): void {
    this.#table.apply(record)
  }

  transactionEnded(): void {
    // The partition has no transactional records, so a marker in it has no effect.
  }

  started(): void {
    this.#table.loaded()
    this.committed()
  }

  committed(): void {
    if (this.#phase === 'loading') {
      if (!this.#table.isReady) return
      this.#phase = 'serving'
      for (const [id, state] of this.states) this.#resume(id, state)
    }
    for (const [id, state] of this.#table.commit()) this.#changed(id, state)
  }

  stopped(): void {
    this.#phase = 'stopped'
    this.#completions.stop()
    this.upkeep.stop()
    this.#held.releaseAll()
  }

  check(): void {
    this.#table.check()
  }

  checkBetweenEvents(): void {
    this.#table.check()
    this.#completions.check()
    this.#held.check()
    if (!this.isServing) return
    this.upkeep.check()
    const prepared = [...this.states.values()].filter(isPrepared).length
    const isResumed = this.#options.rules.resumesPrepared
    assert(!isResumed || this.#completions.size === prepared, 'every prepared transaction is being completed')
  }

  checkStopped(): void {
    assert(!this.isServing && this.#completions.size === 0, 'a shard that stops completes no more transactions')
    this.upkeep.checkStopped()
    this.#held.checkStopped()
  }

  #isBusy(id: string): boolean {
    const state = this.states.get(id)
    return this.#table.isPending(id) || (state !== undefined && isPrepared(state))
  }

  #resume(id: string, state: TransactionState): void {
    const { observer, rules } = this.#options
    this.upkeep.changed(id, state)
    if (!isPrepared(state) || !rules.resumesPrepared) return
    observer.enter('transaction-resumed', { partition: this.#log.name })
    this.#completions.start(id, state)
  }

  #changed(id: string, state: TransactionState | undefined): void {
    this.upkeep.changed(id, state)
    if (state !== undefined && isPrepared(state)) return this.#completions.start(id, state)
    this.#completions.forget(id)
    if (state?.status === 'Ongoing') this.#options.observer.enter('transaction-open', { partition: this.#log.name })
    this.#held.changed(id)
  }

  #run(id: string, stepOf: StepOf, replied: Replied, freshProducerId?: number): void {
    const { world, settings, rules, level, producerIds } = this.#options
    const refuse = (code: ErrorCode): void => replied(replyOf(code))
    if (!this.isServing) return refuse(errorCode.NOT_COORDINATOR)
    if (this.#table.isPending(id)) return refuse(errorCode.CONCURRENT_TRANSACTIONS)
    const firstEpoch = settings.value('internal.transaction.first.epoch')
    const context = { rules, nowMs: world.clock.wallMs(), level: level(), freshProducerId, firstEpoch }
    const step = stepOf(this.states.get(id), context)
    if (step === 'needs-producer-id') {
      // The state may change meanwhile, so the step runs again.
      const isAccepted = producerIds.next((refusal, producerId) =>
        refusal === undefined
          ? this.#run(id, stepOf, replied, producerId)
          : refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS),
      )
      return isAccepted ? undefined : refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    }
    const { next, reply } = step
    if (next === undefined) return replied(reply)
    const problem = this.#table.sizeProblem(id, next)
    if (problem !== errorCode.NONE) return refuse(problem)
    this.#table.write(id, next, (error) => (error === errorCode.NONE ? replied(reply) : refuse(error)))
  }

  #abortTimedOut(id: string, open: TransactionState): void {
    const { observer } = this.#options
    const stepOf: StepOf = (state, context) =>
      state === open ? abortTimedOut(open, context) : { reply: replyOf(errorCode.INVALID_TXN_STATE) }
    this.#run(id, stepOf, () => undefined)
    if (!this.#table.isPending(id)) return
    this.#options.counters?.transactionTimeouts.add(1)
    observer.enter('transaction-timed-out', { partition: this.#log.name })
    observer.info(
      `the transaction of ${JSON.stringify(id)} is aborted, because it was open for more than ${open.timeoutMs} ms`,
    )
  }
}
