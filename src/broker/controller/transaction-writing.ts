/**
 * Writes records that exceed one batch as a metadata transaction (KIP-868), one batch per event so that other work does
 * not wait long. If an append fails, the transaction is aborted as soon as the abort can be written.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { Clock } from '../../world/clock.ts'
import { retryPauseUs, type Sizes } from '../../world/sizes.ts'
import { type Decided, notController, type Refusal } from './refusal.ts'

export interface TransactionOptions {
  readonly clock: Clock
  readonly sizes?: Sizes | undefined
  /** Records per batch, not counting the begin and end records. */
  readonly batchRecords: number
  /** Appends and applies a batch. Unless a refusal is returned, `done` is called at the commit. */
  readonly append: (records: readonly MetadataRecord[], done: Decided | undefined) => Refusal | undefined
  /** Whether the term in which the transaction began is still current. */
  readonly goesOn: () => boolean
  /** Called when the transaction is fully appended or aborted. */
  readonly ended: () => void
}

/** The retry delay for an abort when the disk is full. */
const ABORT_RETRY_US = 1_000_000

export class TransactionWriting {
  readonly #options: TransactionOptions
  readonly #records: readonly MetadataRecord[]
  /** Undefined after it has been called. */
  #done: Decided | undefined

  /** `done` is called at the commit, at a failure, or when the term ends. */
  constructor(options: TransactionOptions, records: readonly MetadataRecord[], done: Decided) {
    this.#options = options
    this.#records = records
    this.#done = done
  }

  start(): void {
    this.#writeFrom(0)
  }

  /** Aborts the open transaction, retrying until the record can be appended. `reason` is for people who read the log. */
  abort(reason: string): void {
    const { append, ended } = this.#options
    if (append([{ type: 'AbortTransactionRecord', version: 0, reason }], undefined) === undefined) ended()
    else this.#later(retryPauseUs(this.#options, ABORT_RETRY_US), () => this.abort(reason))
  }

  /** The term has ended. Nothing more is written, and the outcome is unknown. */
  resigned(): void {
    this.#tell(notController())
  }

  #writeFrom(index: number): void {
    const { batchRecords, append, ended } = this.#options
    const end = index + batchRecords
    const isLast = end >= this.#records.length
    const batch = this.#records.slice(index, end)
    if (index === 0) batch.unshift({ type: 'BeginTransactionRecord', version: 0, name: null })
    if (isLast) batch.push({ type: 'EndTransactionRecord', version: 0 })
    const refusal = append(batch, isLast ? this.#done : undefined)
    if (refusal !== undefined) {
      this.#tell(refusal)
      return index === 0 ? ended() : this.abort('The transaction could not be written completely.')
    }
    if (isLast) ended()
    else this.#later(0, () => this.#writeFrom(end))
  }

  #later(delayUs: number, step: () => void): void {
    const { clock, goesOn } = this.#options
    clock.setTimer(delayUs, () => {
      if (goesOn()) step()
    })
  }

  #tell(refusal: Refusal): void {
    const done = this.#done
    this.#done = undefined
    done?.(refusal)
  }
}
