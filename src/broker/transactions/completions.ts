/** Completes the prepared transactions of one shard: first all markers are written, and then the record that says so. */

import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { World } from '../../world/world.ts'
import type { ShardLog } from '../coordinator/shard.ts'
import type { Counters } from '../counters/counters.ts'
import type { Observer } from '../observe/observer.ts'
import type { MarkerSender } from './marker-sender.ts'
import type { StateTable } from './state-table.ts'
import { completed } from './steps.ts'
import { isPrepared, type TransactionState } from './transaction-state.ts'

export interface CompletionsOptions {
  readonly world: World
  readonly observer: Observer
  readonly log: ShardLog
  readonly table: StateTable
  readonly markers: Pick<MarkerSender, 'send'>
  readonly counters?: Counters | undefined
}

/** The pause after the log has refused a record, because its disk is full or too few replicas are in sync. */
const RETRY_US = 250_000

export class Completions {
  readonly #options: CompletionsOptions
  /** Cancels the sending of markers, by transactional id. */
  readonly #running = new Map<string, () => void>()
  readonly #refused = new Map<string, TransactionState>()
  #retry: Timer | undefined

  constructor(options: CompletionsOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#running.size
  }

  /** Starts to complete a transaction whose prepared state is committed. */
  start(id: string, state: TransactionState): void {
    const { observer, log, markers, counters } = this.#options
    const endTiming = state.status === 'PrepareCommit' ? counters?.transactionCommitMs.startTiming() : undefined
    observer.enter('transaction-prepared', { partition: log.name })
    const cancel = markers.send({ state, coordinatorEpoch: () => log.leaderEpoch }, () => {
      observer.enter('transaction-markers-written', { partition: log.name })
      endTiming?.()
      this.#complete(id, state)
    })
    this.#running.set(id, cancel)
  }

  /** Called when the id has a committed state that is not prepared. */
  forget(id: string): void {
    this.#running.delete(id)
  }

  /** Leaves the rest to the next coordinator. */
  stop(): void {
    for (const cancel of this.#running.values()) cancel()
    this.#running.clear()
    this.#retry?.cancel()
  }

  /** Asserts that only prepared transactions are being completed, and that a refused record is written again. */
  check(): void {
    const { table } = this.#options
    for (const id of this.#running.keys()) {
      const state = table.states.get(id)
      assert(state !== undefined && isPrepared(state), 'only a prepared transaction is being completed')
    }
    for (const [id, state] of this.#refused) {
      assert(table.states.get(id) === state && !table.isPending(id), 'a refused completion has not been written')
    }
    assert(
      this.#refused.size > 0 ? isPending(this.#retry) : this.#retry === undefined,
      'a refused completion is retried',
    )
  }

  #complete(id: string, state: TransactionState): void {
    const { world, table } = this.#options
    if (table.write(id, completed(state, world.clock.wallMs()), () => undefined)) return
    this.#refused.set(id, state)
    this.#retry ??= world.clock.setTimer(retryPauseUs(world, RETRY_US), () => {
      this.#retry = undefined
      const refused = [...this.#refused]
      this.#refused.clear()
      for (const each of refused) this.#complete(...each)
    })
  }
}
