/**
 * The outcome of each transaction of a verification, and which of its records were read.
 *
 * Transactions are numbered 0, 1, 2, … and run one after another. Transaction n writes one record to each of up to three
 * partitions, and commits the offset n + 1. A history of a run of several days would not fit into memory, so the ledger
 * keeps seven bytes per transaction and applies the definitions of the checker's anomalies to them directly.
 */

import type { Anomaly } from '../../../workloads/checker/anomalies.ts'

/** One transaction, or one record that belongs to none, with an anomaly. */
export interface TransactionDamage {
  readonly kind: Anomaly
  /** The number of the transaction and when it began, in ms since the start of the run. Null for a foreign record. */
  readonly transaction: number | null
  readonly sentAtMs: number | null
  /** The partitions whose record is missing or wrong. Empty if only the committed offset is. */
  readonly partitions: readonly number[]
}

/** `failed` transactions certainly did not commit. `aborted` ones were aborted on purpose. */
export type TransactionEnd = 'committed' | 'aborted' | 'failed' | 'unknown'

/** `delivered` is the consumer during the run, and `stored` is the final read. */
export type ReadPass = 'delivered' | 'stored'

const states = ['open', 'committing', 'committed', 'aborted', 'failed', 'unknown'] as const
const RECORDS_MAX = 3
/** The bit for the committed offset. The lower bits stand for the records. */
const OFFSET_BIT = 1 << RECORDS_MAX
const PAGE_SIZE = 4096
/** More than nine days of transactions. */
const TRANSACTIONS_MAX = 2 ** 24
const DAMAGE_MAX = 200

/** The entries of `PAGE_SIZE` consecutive transactions. */
interface Page extends Record<ReadPass | 'states', Uint8Array> {
  readonly timesMs: Uint32Array
}

export class TransactionLedger {
  readonly counts: Record<TransactionEnd, number> = { committed: 0, aborted: 0, failed: 0, unknown: 0 }
  /** The first anomalies. `damageCount` counts all. */
  readonly damage: TransactionDamage[] = []
  damageCount = 0
  /** How many transactions have begun. */
  length = 0
  readonly #partitions: number
  readonly #pages: Page[] = []
  /** The highest transaction that each pass has read, by partition. */
  readonly #highest: Record<ReadPass, number[]>
  /** The transactions that were read before their commit was requested, with the bits of what was read. */
  readonly #readEarly = new Map<number, number>()

  constructor(partitions: number) {
    this.#partitions = partitions
    this.#highest = { delivered: Array(partitions).fill(-1), stored: Array(partitions).fill(-1) }
  }

  get isFull(): boolean {
    return this.length >= TRANSACTIONS_MAX
  }

  /** The highest transaction of which the pass has read a record, or −1. */
  highest(pass: ReadPass): number {
    return Math.max(...this.#highest[pass])
  }

  /** The partitions to which a transaction writes. */
  partitionsOf(number: number): readonly number[] {
    const length = Math.min(RECORDS_MAX, this.#partitions)
    return Array.from({ length }, (_, index) => (number + index) % this.#partitions)
  }

  /** Returns the number of the new transaction. */
  begin(atMs: number): number {
    if (this.length % PAGE_SIZE === 0) {
      const bytes = () => new Uint8Array(PAGE_SIZE)
      this.#pages.push({ states: bytes(), delivered: bytes(), stored: bytes(), timesMs: new Uint32Array(PAGE_SIZE) })
    }
    this.#page(this.length).timesMs[this.length % PAGE_SIZE] = atMs
    return this.length++
  }

  /** `committing` must be noted before the commit is requested. */
  note(number: number, state: 'committing' | TransactionEnd): void {
    this.#page(number).states[number % PAGE_SIZE] = states.indexOf(state)
    if (state !== 'committing') this.counts[state]++
  }

  noteRecord(pass: ReadPass, number: number, partition: number): void {
    const index = number < this.length ? this.partitionsOf(number).indexOf(partition) : -1
    if (index < 0)
      return this.#add({ kind: 'unwritten-read', transaction: null, sentAtMs: null, partitions: [partition] })
    const highest = this.#highest[pass]
    if ((this.#bits(pass, number) & (1 << index)) !== 0) this.#report('duplicate', number, 1 << index)
    else if (number < highest[partition]!) this.#report('nonmonotonic-send', number, 1 << index)
    highest[partition] = Math.max(highest[partition]!, number)
    this.#mark(pass, number, 1 << index)
  }

  /** Notes the group's committed offset. */
  noteOffset(pass: ReadPass, offset: number): void {
    if (offset >= 1 && offset <= this.length) this.#mark(pass, offset - 1, OFFSET_BIT)
    else this.#add({ kind: 'unwritten-read', transaction: null, sentAtMs: null, partitions: [] })
  }

  /** Adds the anomalies that depend on outcomes. Missing records count only if the final read is complete. */
  finish(isComplete: boolean, hasOffsets: boolean): void {
    const lastStored = this.highest('stored')
    const records = (1 << this.partitionsOf(0).length) - 1
    for (let number = 0; number < this.length; number++) {
      const state = this.#stateOf(number)
      const delivered = this.#bits('delivered', number)
      const stored = this.#bits('stored', number)
      const read = delivered | stored
      if (state === 'aborted' || state === 'failed') {
        if (read !== 0) this.#report('G1a', number, read)
        continue
      }
      const early = this.#readEarly.get(number)
      if (early !== undefined) this.#report('precommitted-read', number, early)
      if (!isComplete || (state !== 'committed' && read === 0)) continue
      // Only the last transaction's offset can still be read.
      const missing = (hasOffsets && number === lastStored ? records | OFFSET_BIT : records) & ~stored
      if (missing !== 0) this.#report(stored === 0 ? 'lost-write' : 'torn-transaction', number, missing)
      else if ((records & ~delivered) !== 0) this.#checkSkips(number, delivered)
    }
  }

  #checkSkips(number: number, delivered: number): void {
    let skipped = 0
    for (const [index, partition] of this.partitionsOf(number).entries()) {
      if (number < this.#highest.delivered[partition]!) skipped |= (1 << index) & ~delivered
    }
    if (skipped !== 0) this.#report('poll-skip', number, skipped)
  }

  #mark(pass: ReadPass, number: number, bit: number): void {
    this.#page(number)[pass][number % PAGE_SIZE]! |= bit
    if (this.#stateOf(number) !== 'open' || this.#readEarly.size >= DAMAGE_MAX) return
    this.#readEarly.set(number, (this.#readEarly.get(number) ?? 0) | bit)
  }

  #report(kind: Anomaly, transaction: number, bits: number): void {
    const partitions = this.partitionsOf(transaction).filter((_, index) => (bits & (1 << index)) !== 0)
    this.#add({ kind, transaction, sentAtMs: this.#page(transaction).timesMs[transaction % PAGE_SIZE]!, partitions })
  }

  #add(damage: TransactionDamage): void {
    if (this.damageCount++ < DAMAGE_MAX) this.damage.push(damage)
  }

  #stateOf(number: number): (typeof states)[number] {
    return states[this.#page(number).states[number % PAGE_SIZE]!]!
  }

  #bits(pass: ReadPass, number: number): number {
    return this.#page(number)[pass][number % PAGE_SIZE]!
  }

  #page(number: number): Page {
    return this.#pages[Math.floor(number / PAGE_SIZE)]!
  }
}
