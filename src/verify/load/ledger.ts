/**
 * Everything that was sent to one partition and read from it, in a size that does not depend on the number of records.
 *
 * The records of a partition are numbered 0, 1, 2, … in send order. Normally consecutive numbers have the same outcome
 * and consecutive offsets, so they are stored as one run. Only a failure or an anomaly starts another run.
 */

/** The records `[number, number + count)`, at the offsets `[offset, offset + count)`. */
export interface Run {
  readonly number: number
  readonly offset: number
  count: number
}

/** A record that nobody sent, or whose content has changed, gets this number plus its offset. */
export const FOREIGN = 2 ** 52

const RUNS_MAX = 2000
const TIMES_MAX = 2048

/** A sequence of records. */
class Runs {
  readonly list: Run[] = []
  /** The number of records. */
  count = 0

  /** Whether the caller must stop adding, except for sends that are already pending. */
  get isFull(): boolean {
    return this.list.length >= RUNS_MAX
  }

  /** The offset after the last record that was added, or 0. */
  get endOffset(): number {
    const last = this.list.at(-1)
    return last === undefined ? 0 : last.offset + last.count
  }

  /** Appends a record. Sequences of records without an offset omit it. */
  add(number: number, offset = number): void {
    this.count++
    const last = this.list.at(-1)
    if (last !== undefined && number === last.number + last.count && offset === last.offset + last.count) last.count++
    else this.list.push({ number, offset, count: 1 })
  }
}

export class Ledger {
  /** The outcomes of the sends, each in send order. */
  readonly acknowledged = new Runs()
  readonly failed = new Runs()
  readonly unknown = new Runs()
  /** What a consumer received during the run. */
  readonly delivered = new Runs()
  /** What the final read returned. */
  readonly stored = new Runs()
  /** The send time of every `#step`th record. */
  #timesMs: number[] = []
  #step = 1

  /** Whether no more records may be sent. */
  get isFull(): boolean {
    return this.acknowledged.isFull || this.failed.isFull || this.unknown.isFull
  }

  /** Notes the send time of the next record. */
  noteSent(number: number, atMs: number): void {
    if (number % this.#step !== 0) return
    this.#timesMs.push(atMs)
    if (this.#timesMs.length < TIMES_MAX) return
    this.#timesMs = this.#timesMs.filter((_, index) => index % 2 === 0)
    this.#step *= 2
  }

  /** When the record was sent. It may be early by a thousandth of the partition's records. */
  sentAtMs(number: number): number {
    return this.#timesMs[Math.floor(number / this.#step)] ?? this.#timesMs.at(-1) ?? 0
  }
}
