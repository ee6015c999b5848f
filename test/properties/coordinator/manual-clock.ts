/** A clock whose timers fire only when a property lets them. */

import type { Clock, Timer } from '../../../src/world/clock.ts'
import { ensure } from '../harness/property.ts'

export const EPOCH_MS = 1_000_000

export class ManualClock implements Clock {
  nowUs = 1000
  readonly #lateUs: number
  /** In the order in which they fire. */
  #timers: { readonly atUs: number; readonly fire: () => void }[] = []

  constructor(lateUs: number) {
    this.#lateUs = lateUs
  }

  get nextUs(): number {
    return this.#timers[0]?.atUs ?? Infinity
  }

  wallMs(): number {
    return EPOCH_MS + this.nowUs / 1000
  }

  monotonicUs(): number {
    return this.nowUs
  }

  /** Like a real timer, it rounds up to whole milliseconds. */
  setTimer(delayUs: number, fire: () => void): Timer {
    ensure(Number.isInteger(delayUs) && delayUs >= 0, () => `a timer has a delay of ${delayUs} µs`)
    const timer = { atUs: this.nowUs + Math.ceil(delayUs / 1000) * 1000 + this.#lateUs, fire }
    this.#timers.splice(this.#timers.findLastIndex(({ atUs }) => atUs <= timer.atUs) + 1, 0, timer)
    return {
      cancel: () => {
        this.#timers = this.#timers.filter((other) => other !== timer)
      },
    }
  }

  fireNext(): void {
    this.#timers.shift()!.fire()
  }
}
