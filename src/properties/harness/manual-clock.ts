/** A clock whose timers fire only when a property lets them. */

import type { Clock, Timer } from '../../world/clock.ts'
import { ensure } from './property.ts'

interface ClockOptions {
  readonly lateUs?: number
  /** Delays are rounded up to this. Default: a millisecond, as for real timers. */
  readonly resolutionUs?: number
  /** The wall time at time 0. */
  readonly epochMs?: () => number
}

export class ManualClock implements Clock {
  nowUs = 1000
  readonly #options: Required<ClockOptions>
  /** In the order in which they fire. */
  #timers: { readonly atUs: number; readonly fire: () => void; hasEnded: boolean }[] = []

  constructor(options: ClockOptions = {}) {
    this.#options = { lateUs: 0, resolutionUs: 1000, epochMs: () => 0, ...options }
  }

  get nextUs(): number {
    return this.#timers[0]?.atUs ?? Infinity
  }

  wallMs(): number {
    return this.#options.epochMs() + Math.floor(this.nowUs / 1000)
  }

  monotonicUs(): number {
    return this.nowUs
  }

  setTimer(delayUs: number, fire: () => void): Timer {
    ensure(Number.isInteger(delayUs) && delayUs >= 0, () => `a timer has a delay of ${delayUs} µs`)
    const { lateUs, resolutionUs } = this.#options
    const timer = {
      atUs: this.nowUs + Math.ceil(delayUs / resolutionUs) * resolutionUs + lateUs,
      fire,
      hasEnded: false,
      cancel: () => {
        timer.hasEnded = true
        this.#timers = this.#timers.filter((other) => other !== timer)
      },
    }
    this.#timers.splice(this.#timers.findLastIndex(({ atUs }) => atUs <= timer.atUs) + 1, 0, timer)
    return timer
  }

  fireNext(): void {
    const timer = this.#timers.shift()!
    timer.hasEnded = true
    timer.fire()
  }
}
