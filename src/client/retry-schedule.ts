/** The deadline of one call, and the pauses between its attempts. No wait of the call outlasts the deadline (KIP-266). */

import type { Api } from '../protocol/apis.ts'
import { backoffMs } from './backoff.ts'
import { clientFailure, type Failure } from './outcomes.ts'
import type { Services } from './services.ts'

export class RetrySchedule {
  /** Monotonic time. Requests must be sent with it. */
  readonly deadlineUs: number
  readonly #services: Services
  readonly #giveUp: () => void
  readonly #traceEnd: ((failure?: Failure) => void) | undefined

  /** `giveUp` is called in place of the call's next step, if the time is up or the client is closed. */
  constructor(services: Services, api: Api, timeoutMs: number, giveUp: () => void) {
    this.deadlineUs = services.world.clock.monotonicUs() + timeoutMs * 1000
    this.#services = services
    this.#giveUp = giveUp
    this.#traceEnd = services.trace?.startCall(api, timeoutMs)
  }

  /** The time until the deadline, or 0 after it. */
  get leftUs(): number {
    return Math.max(0, Math.ceil(this.deadlineUs - this.#services.world.clock.monotonicUs()))
  }

  /** Calls `retry` after the backoff for this many failures, or in the next event after none. */
  backOff(failures: number, retry: () => void, initialMs = this.#services.settings.retryBackoffMs): void {
    const { world, settings, isClosed } = this.#services
    const leftUs = isClosed() ? 0 : this.leftUs
    const pauseUs = failures === 0 ? 0 : backoffMs(world.random, initialMs, settings.retryBackoffMaxMs, failures) * 1000
    world.clock.setTimer(Math.min(pauseUs, leftUs), pauseUs < leftUs ? retry : this.#giveUp)
  }

  /** Limits the wait for a step that has no deadline, such as a metadata refresh. Returns the callback for that step. */
  limit<Result>(next: (result: Result) => void): (result: Result) => void {
    if (!this.#services.rules.limitsLookups) return next
    let isExpired = false
    const timer = this.#services.world.clock.setTimer(this.leftUs, () => {
      isExpired = true
      this.#giveUp()
    })
    return (result) => {
      timer.cancel()
      if (!isExpired) next(result)
    }
  }

  /** The failure of a call that has given up. */
  expired(message: string): Failure {
    return clientFailure('definite', this.#services.isClosed() ? 'CLOSED' : 'API_TIMED_OUT', message)
  }

  /** Must be called once, before the caller receives the outcome. */
  end(failure?: Failure): void {
    this.#traceEnd?.(failure)
  }
}
