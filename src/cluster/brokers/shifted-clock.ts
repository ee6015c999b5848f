/**
 * The clock of a cluster whose time can be moved: the machine's clock, with an offset added to wall time.
 *
 * Only wall time moves, which affects timestamps, retention and expiry. Sessions, long polls, idle connections and
 * timeouts use monotonic time. That is not moved, because the clients' clocks would not move with it, and every live
 * client would be removed for being silent.
 */

import type { Clock, Timer } from '../../world/clock.ts'

/** How far the wall clock of a cluster is ahead, in ms. All of its brokers share this object. */
export interface WallShift {
  aheadMs: number
}

/** A clock whose wall time is ahead by a shared offset. */
export class ShiftedClock implements Clock {
  readonly #clock: Clock
  readonly #shift: WallShift

  constructor(clock: Clock, shift: WallShift) {
    this.#clock = clock
    this.#shift = shift
  }

  wallMs(): number {
    return this.#clock.wallMs() + this.#shift.aheadMs
  }

  monotonicUs(): number {
    return this.#clock.monotonicUs()
  }

  setTimer(delayUs: number, fire: () => void): Timer {
    return this.#clock.setTimer(delayUs, fire)
  }
}
