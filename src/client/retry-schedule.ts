/** The deadline of one call, and the pauses between its attempts. No wait of the call outlasts the deadline (KIP-266). */

import { backoffMs } from './backoff.ts'
import type { Services } from './services.ts'

export class RetrySchedule {
  /** Monotonic time. Requests must be sent with it. */
  readonly deadlineUs: number
  readonly #services: Services
  readonly #giveUp: () => void

  /** `giveUp` is called in place of the call's next step, if the time is up or the client is closed. */
  constructor(services: Services, timeoutMs: number, giveUp: () => void) {
    this.deadlineUs = services.world.clock.monotonicUs() + timeoutMs * 1000
    this.#services = services
    this.#giveUp = giveUp
  }

  /** Calls `retry` after the backoff for this many failures, or in the next event after none. */
  backOff(failures: number, retry: () => void, initialMs = this.#services.settings.retryBackoffMs): void {
    const { world, settings, isClosed } = this.#services
    const leftUs = isClosed() ? 0 : this.#leftUs
    const pauseUs = failures === 0 ? 0 : backoffMs(world.random, initialMs, settings.retryBackoffMaxMs, failures) * 1000
    world.clock.setTimer(Math.min(pauseUs, leftUs), pauseUs < leftUs ? retry : this.#giveUp)
  }

  /** Limits the wait for a step that has no deadline, such as a metadata refresh. Returns the callback for that step. */
  limit<Result>(next: (result: Result) => void): (result: Result) => void {
    if (!this.#services.rules.limitsLookups) return next
    let isExpired = false
    const timer = this.#services.world.clock.setTimer(this.#leftUs, () => {
      isExpired = true
      this.#giveUp()
    })
    return (result) => {
      timer.cancel()
      if (!isExpired) next(result)
    }
  }

  get #leftUs(): number {
    return Math.max(0, Math.ceil(this.deadlineUs - this.#services.world.clock.monotonicUs()))
  }
}
