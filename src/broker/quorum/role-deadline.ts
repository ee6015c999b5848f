/** The timer for a role's deadline. If the deadline is postponed, the old timer still fires and is then set again. */

import { assert } from '../../world/assert.ts'
import { type Clock, isPending, type Timer } from '../../world/clock.ts'

export class RoleDeadline {
  readonly #clock: Clock
  readonly #onPassed: () => void
  #hasEnded = false
  #armed: { readonly atUs: number; readonly timer: Timer } | undefined

  /** `onPassed` may be called early if the deadline was postponed; the step checks the time itself. */
  constructor(clock: Clock, onPassed: () => void) {
    this.#clock = clock
    this.#onPassed = onPassed
  }

  /** `atUs` is in monotonic microseconds, or `Number.MAX_SAFE_INTEGER` for no deadline. */
  arm(atUs: number): void {
    if (this.#hasEnded) return
    if (atUs === Number.MAX_SAFE_INTEGER || (this.#armed !== undefined && this.#armed.atUs <= atUs)) return
    this.cancel()
    const timer = this.#clock.setTimer(Math.max(0, atUs - this.#clock.monotonicUs()), () => {
      assert(this.#armed?.timer === timer && !this.#hasEnded, 'only the timer of the latest deadline fires')
      this.#armed = undefined
      this.#onPassed()
    })
    this.#armed = { atUs, timer }
  }

  /** Asserts that the timer fires by `atUs`. */
  check(atUs: number): void {
    const firesUs = isPending(this.#armed?.timer) ? this.#armed!.atUs : Number.MAX_SAFE_INTEGER
    assert(this.#hasEnded || firesUs <= atUs, "a timer runs for the role's deadline")
  }

  checkStopped(): void {
    assert(this.#hasEnded, 'a stopped node starts no election')
  }

  cancel(): void {
    this.#armed?.timer.cancel()
  }

  /** Stops the timer permanently. */
  end(): void {
    this.#hasEnded = true
    this.cancel()
  }
}
