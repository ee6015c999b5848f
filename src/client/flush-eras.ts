/**
 * Tracks when everything sent before a flush has completed. Each flush starts an era, and pending work is counted per
 * era, so a flush does not wait for later records.
 */

import { assert } from '../world/assert.ts'

export class FlushEras {
  #current = 0
  /** The number of pending items per era, in era order. */
  readonly #unsettled = new Map<number, number>()
  /** Pending flushes, in order. Each waits for all eras before its own. */
  readonly #flushes: { readonly before: number; readonly done: () => void }[] = []

  /** The era of new items. Items of earlier eras are sent without lingering. */
  get current(): number {
    return this.#current
  }

  /** Counts a new pending item in this era. */
  begin(era: number): void {
    this.#unsettled.set(era, (this.#unsettled.get(era) ?? 0) + 1)
  }

  /** Marks one item of this era as complete. */
  end(era: number): void {
    const left = this.#unsettled.get(era)! - 1
    if (left > 0) this.#unsettled.set(era, left)
    else this.#unsettled.delete(era)
    if (left === 0 && this.#flushes.length > 0) this.#complete()
  }

  /** Starts a new era. `done` is called, possibly synchronously, when all items of earlier eras are complete. */
  flush(done: () => void): void {
    this.#current++
    this.#flushes.push({ before: this.#current, done })
    this.#complete()
  }

  /** `unsettled` is the number of batches and of records that wait for metadata. */
  check(unsettled: number): void {
    const counted = [...this.#unsettled.values()].reduce((sum, count) => sum + count, 0)
    assert(counted === unsettled, 'flushes wait for exactly what is unsettled')
    assert(unsettled > 0 || this.#flushes.length === 0, 'a flush ends when everything is settled')
  }

  #complete(): void {
    let oldest = Number.MAX_SAFE_INTEGER
    for (const era of this.#unsettled.keys()) if (era < oldest) oldest = era
    while (this.#flushes.length > 0 && oldest >= this.#flushes[0]!.before) this.#flushes.shift()!.done()
  }
}
