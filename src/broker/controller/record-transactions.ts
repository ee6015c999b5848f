/**
 * Tracks which metadata transactions can still be aborted (KIP-868). The records after BeginTransaction take effect
 * immediately, and AbortTransaction undoes them even if they are committed. A transaction can be aborted until its
 * EndTransaction is committed, because an uncommitted end can be reverted.
 */

import { TimelineMap } from '../timeline/timeline-map.ts'
import type { UndoLog } from '../timeline/undo-log.ts'

/** The offsets of the begin record and, if there is one yet, the end record. */
interface Transaction {
  readonly begin: number
  readonly end: number | undefined
  /** The previous transaction, while its end is uncommitted. */
  readonly before: Transaction | undefined
}

export class RecordTransactions {
  readonly #transactions: TimelineMap<'latest', Transaction>
  #committed = -1

  /** `undo` is the log that also holds the changes made by the records. */
  constructor(undo: UndoLog) {
    this.#transactions = new TimelineMap(undo)
  }

  /** The begin offset of the open transaction, or undefined. */
  get openSince(): number | undefined {
    const latest = this.#transactions.get('latest')
    return latest?.end === undefined ? latest?.begin : undefined
  }

  /** Begins a transaction at `offset`. None may be open. */
  begin(offset: number): void {
    this.#transactions.set('latest', { begin: offset, end: undefined, before: this.#before() })
  }

  /** The record at `offset` ends or aborts the transaction that started at `begin`. */
  end(offset: number, begin: number): void {
    this.#transactions.set('latest', { begin, end: offset, before: this.#before() })
  }

  /** Called when records are committed up to `offset`. Returns the last offset that no abort can undo. */
  commit(offset: number): number {
    let settled = offset
    for (let each = this.#transactions.get('latest'); each !== undefined; each = each.before) {
      if (each.end === undefined || each.end > offset) settled = Math.min(settled, each.begin - 1)
    }
    this.#committed = offset
    return settled
  }

  /** The transaction before the current one. After an abort it is the latest again. */
  #before(): Transaction | undefined {
    const latest = this.#transactions.get('latest')
    const last = latest?.end === undefined ? latest?.before : latest
    return last?.end !== undefined && last.end > this.#committed ? last : undefined
  }
}
