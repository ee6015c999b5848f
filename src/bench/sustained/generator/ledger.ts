/**
 * Accounts for the records of one generator. Record n is due n intervals after the start of the measurement, and its latency
 * counts from then, so a stall shows in every record that it delays. The records of the warm-up have negative numbers, and
 * count only for rates and lag.
 */

import type { Failure } from '../../../client/outcomes.ts'
import { emptyHistogram } from '../../figures/empty-histogram.ts'
import { eachLatency, encoded, recordMs } from '../latencies.ts'
import { type Counts, sumOf, type Window } from '../recording.ts'
import { NumberSet } from './number-set.ts'

interface LedgerOptions {
  readonly intervalMs: number
  readonly windowMs: number
  readonly subscriptions: number
}

export class Ledger {
  readonly acknowledged = new NumberSet()
  /** The first message of each error. */
  readonly errors = new Map<string, string>()
  readonly firstErrors: { producers?: string; consumers?: string } = {}
  readonly #options: LedgerOptions
  readonly #received: readonly NumberSet[]
  readonly #warmUp = emptyWindow(0)
  readonly #windows: ReturnType<typeof emptyWindow>[] = []
  readonly #lastAcknowledgedMs = new Map<number, number>()
  #sent = 0
  #duplicates = 0
  #lag = 0

  constructor(options: LedgerOptions) {
    this.#options = options
    this.#received = Array.from({ length: options.subscriptions }, () => new NumberSet())
  }

  /** A consumer can get a record before its producer gets the acknowledgement. */
  get lag(): number {
    return Math.max(0, this.#lag)
  }

  dueMs(record: number): number {
    return record * this.#options.intervalMs
  }

  send(record: number, nowMs: number): void {
    if (record < 0) return
    this.#sent++
    recordMs(this.#windowAt(nowMs).latencies.delay, nowMs - this.dueMs(record))
  }

  /** `partition` is numbered through all topics. */
  acknowledge(record: number, partition: number, sentMs: number, nowMs: number): void {
    const window = this.#windowAt(nowMs)
    const waitingSinceMs = Math.max(this.dueMs(record), this.#lastAcknowledgedMs.get(partition) ?? 0)
    this.#lastAcknowledgedMs.set(partition, nowMs)
    this.#lag += this.#received.length
    window.lag = this.lag
    window.acknowledged++
    if (record < 0) return
    this.acknowledged.add(record)
    window.gapMs = Math.max(window.gapMs, nowMs - waitingSinceMs)
    recordMs(window.latencies.service, nowMs - sentMs)
    recordMs(window.latencies.publish, nowMs - this.dueMs(record))
  }

  fail(failure: Failure, nowMs: number): void {
    this.#windowAt(nowMs).failed++
    this.note(failure, 'producers')
  }

  note({ error, message }: Failure, clients: 'producers' | 'consumers'): void {
    this.firstErrors[clients] ??= message
    if (!this.errors.has(error)) this.errors.set(error, message)
  }

  receive(record: number, subscription: number, nowMs: number): void {
    if (record >= 0 && !this.#received[subscription]!.add(record)) return void this.#duplicates++
    const window = this.#windowAt(nowMs)
    this.#lag--
    window.lag = this.lag
    window.received++
    if (record >= 0) recordMs(window.latencies.endToEnd, nowMs - this.dueMs(record))
  }

  counts(): Omit<Counts, 'due' | 'checked' | 'lost'> {
    return {
      sent: this.#sent,
      acknowledged: this.acknowledged.size,
      received: sumOf(this.#received, ({ size }) => size),
      duplicates: this.#duplicates,
      unread: sumOf(this.#received, (received) => this.acknowledged.countMissingFrom(received)),
    }
  }

  /** Covers at least `measuredMs`. Encoding is slow, so call it after the run. */
  windows(measuredMs: number): readonly Window[] {
    this.#windowAt(measuredMs - 1)
    return this.#windows.map((window) => ({
      ...window,
      latencies: eachLatency((name) => encoded(window.latencies[name])),
    }))
  }

  #windowAt(nowMs: number): ReturnType<typeof emptyWindow> {
    if (nowMs < 0) return this.#warmUp
    const index = Math.floor(nowMs / this.#options.windowMs)
    while (this.#windows.length <= index) this.#windows.push(emptyWindow(this.lag))
    return this.#windows[index]!
  }
}

function emptyWindow(lag: number) {
  return { acknowledged: 0, failed: 0, received: 0, lag, gapMs: 0, latencies: eachLatency(emptyHistogram) }
}
