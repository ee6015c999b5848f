/** Bounded waits for conditions. Their clock slows down on a busy machine, and stands still while the process stalls. */

import { setTimeout as sleep } from 'node:timers/promises'
import { FairClock } from '../../../src/real/fair-clock.ts'

const POLL_MS = 25
const clock = new FairClock()

/** A budget of time that several waits share. Only failed attempts and the pauses after them count. */
export class Patience {
  #leftMs: number

  constructor(ms: number) {
    this.#leftMs = ms
  }

  /** Repeats the attempt until it returns something other than undefined or false. It is made at least once. */
  async until<T>(attempt: () => Promise<T | undefined | false> | T | undefined | false): Promise<T | undefined> {
    for (;;) {
      const beganMs = clock.nowMs()
      const result = await attempt()
      if (result !== undefined && result !== false) return result
      if (this.#leftMs <= 0) return undefined
      await sleep(POLL_MS)
      this.#leftMs -= clock.nowMs() - beganMs
    }
  }
}
