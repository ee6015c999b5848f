/**
 * The states of the transactional ids of one shard. A written state is pending until its record is committed, and an id has at most
 * one pending state. Readers see committed states only.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { decodeTransactionRecord } from '../../protocol/transaction-records.ts'
import { assert } from '../../world/assert.ts'
import type { LoggedRecord, ShardLog, Written } from '../coordinator/shard.ts'
import type { TransactionRules } from './rules.ts'
import { EPOCH_MAX, isIdle, recordOf, stateOf, type TransactionState } from './transaction-state.ts'

export interface StateTableOptions {
  readonly log: ShardLog
  readonly rules: TransactionRules
  /** The cluster's `transaction.version`. */
  readonly level: () => number
}

/** A committed state, or undefined if the id was deleted. */
export type Change = readonly [id: string, state: TransactionState | undefined]

interface Pending {
  readonly state: TransactionState | undefined
  readonly endOffset: number
}

/** Room for the header of a batch, and for the fields that ending a transaction adds to its record. */
const SPARE_BYTES = 128

export class StateTable {
  readonly #options: StateTableOptions
  readonly #committed = new Map<string, TransactionState>()
  /** In the order of the log. */
  readonly #pending = new Map<string, Pending>()
  #isLoaded = false
  /** The offset after the last record that was loaded, and after the last one that was loaded or written. */
  #loadedEnd = 0
  #appliedEnd = 0

  constructor(options: StateTableOptions) {
    this.#options = options
  }

  /** The states by id. They are not known to be committed until `isReady`. */
  get states(): ReadonlyMap<string, TransactionState> {
    return this.#committed
  }

  /** Whether everything that was loaded is committed. A new leader's log may end with records that are not. */
  get isReady(): boolean {
    return this.#isLoaded && this.#isCommitted(this.#loadedEnd)
  }

  get hasPending(): boolean {
    return this.#pending.size > 0
  }

  isPending(id: string): boolean {
    return this.#pending.has(id)
  }

  /** See `Shard.apply`. */
  apply({ offset, key, value }: LoggedRecord): void {
    this.#appliedEnd = offset + 1
    // `write` keeps the state itself, because a record lacks the last producer epoch.
    if (this.#isLoaded) return
    const record = decodeTransactionRecord(key, value)
    if (record !== undefined) this.#set(record.transactionalId, stateOf(record))
  }

  loaded(): void {
    this.#isLoaded = true
    this.#loadedEnd = this.#appliedEnd
  }

  /** Why a state cannot be written, or NONE. A transaction must not grow so large that its outcome cannot be stored. */
  sizeProblem(id: string, state: TransactionState): ErrorCode {
    if (state.status !== 'Ongoing') return errorCode.NONE
    const { key, value } = recordOf(id, state, 0)
    const fits = key.length + (value?.length ?? 0) + SPARE_BYTES <= this.#options.log.batchBytesMax
    return fits ? errorCode.NONE : errorCode.UNKNOWN_SERVER_ERROR
  }

  /** Writes a state, or deletes the id. Returns false if nothing was appended. See `ShardLog.write`. */
  write(id: string, state: TransactionState | undefined, done: Written): boolean {
    const { log, level, rules } = this.#options
    assert(this.isReady && !this.isPending(id), 'a transition starts from a committed state')
    const isStored = state?.status !== 'Ongoing' || rules.storesAddedPartitions
    if (!log.write(isStored ? encoded(id, state, level()) : [], done)) return false
    this.#pending.set(id, { state, endOffset: this.#appliedEnd })
    return true
  }

  /** Makes the pending states visible whose records are committed, and returns them. */
  commit(): readonly Change[] {
    const changes: Change[] = []
    for (const [id, { state, endOffset }] of this.#pending) {
      if (!this.#isCommitted(endOffset)) break
      this.#pending.delete(id)
      this.#set(id, state)
      changes.push([id, state])
    }
    return changes
  }

  check(): void {
    for (const { state, endOffset } of this.#pending.values()) {
      assert(endOffset <= this.#appliedEnd, 'a pending state has been appended')
      if (state === undefined) continue
      assert(state.producerEpoch >= 0 && state.producerEpoch <= EPOCH_MAX, 'a producer epoch fits its field')
      assert(!isIdle(state) || state.partitions.size === 0, 'only an unfinished transaction has partitions')
    }
  }

  #isCommitted(endOffset: number): boolean {
    const { log, rules } = this.#options
    return !rules.waitsForCommit || log.isCommitted(endOffset)
  }

  #set(id: string, state: TransactionState | undefined): void {
    if (state === undefined) this.#committed.delete(id)
    else this.#committed.set(id, state)
  }
}

/** Encodes lazily, so that the log reports a value that does not fit its field. */
function* encoded(id: string, state: TransactionState | undefined, level: number) {
  yield recordOf(id, state, level)
}
