/** Splits the work of a scrape into slices, so that the broker serves its clients in between. */

import { setImmediate } from 'node:timers/promises'

const SLICE_MS = 1

export class Pace {
  #sliceEndMs = performance.now() + SLICE_MS

  /** Whether the current slice is used up. */
  get isDue(): boolean {
    return performance.now() >= this.#sliceEndMs
  }

  /** Lets the event loop run once, and starts the next slice. */
  async pause(): Promise<void> {
    await setImmediate()
    this.#sliceEndMs = performance.now() + SLICE_MS
  }
}
