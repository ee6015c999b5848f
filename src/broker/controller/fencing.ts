/**
 * Fences brokers whose sessions expire during one term. A single timer is set for the earliest possible expiry, and
 * heartbeats do not move it. KIP-631.
 */

import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import type { Decider } from './decider.ts'
import { fenceBrokers } from './partitions/leaders.ts'

/** The retry delay after the fencing records could not be appended. */
const RETRY_US = 1_000_000

export class Fencing {
  readonly #controller: Decider
  readonly #sessions: BrokerSessions
  #timer: Timer | undefined
  /** idle → waiting (the timer is set) → fencing → idle or waiting. `over` when the term ends. */
  #state: 'idle' | 'waiting' | 'fencing' | 'over' = 'idle'

  constructor(controller: Decider, sessions: BrokerSessions) {
    this.#controller = controller
    this.#sessions = sessions
  }

  /** Sets the timer if it is not set and a session exists. */
  arm(): void {
    const next = this.#sessions.nextExpiryUs
    if (next === undefined || this.#state !== 'idle') return
    this.#wait(Math.max(0, next - this.#controller.options.world.clock.monotonicUs()))
  }

  /** Called when the term ends. */
  stop(): void {
    this.#timer?.cancel()
    this.#state = 'over'
  }

  /** Asserts that every session will be checked for expiry. */
  check(): void {
    assert(this.#state !== 'over', 'fencing lasts as long as the term')
    assert(this.#state !== 'idle' || this.#sessions.size === 0, 'a timer runs while there are sessions')
    assert(this.#state !== 'waiting' || isPending(this.#timer), 'fencing waits only for a timer that will fire')
  }

  #wait(delayUs: number): void {
    this.#state = 'waiting'
    this.#timer = this.#controller.options.world.clock.setTimer(delayUs, () => {
      assert(this.#state === 'waiting', 'one fencing timer runs at a time, and it ends with its term')
      this.#state = 'fencing'
      this.#controller.perform(() => this.#fence())
    })
  }

  #fence(): void {
    if (this.#state === 'over') return
    const { state, options } = this.#controller
    const nowUs = options.world.clock.monotonicUs()
    this.#sessions.renewWaiting(nowUs)
    const expired = this.#sessions.expired(nowUs).filter(({ brokerId, epoch }) => {
      const registration = state.broker(brokerId)
      const isServing = registration?.brokerEpoch === epoch && !registration.fenced
      if (!isServing) this.#sessions.end(brokerId, epoch)
      return isServing
    })
    if (expired.length === 0) {
      assert((this.#sessions.nextExpiryUs ?? Infinity) > nowUs, 'an expired session ends')
      this.#state = 'idle'
      return this.arm()
    }
    const sessionMs = options.settings.value('broker.session.timeout.ms')
    for (const { brokerId } of expired) {
      options.observer.warn(
        `broker ${brokerId} is fenced: no heartbeat for ${sessionMs} ms (broker.session.timeout.ms); its partitions get new leaders`,
      )
    }
    options.observer.enter('fencing')
    const brokerIds = expired.map(({ brokerId }) => brokerId)
    fenceBrokers(this.#controller, brokerIds, (refusal) => {
      if (this.#state === 'over') return
      if (refusal === undefined) for (const each of expired) this.#sessions.endUnlessRenewed(each)
      this.#wait(refusal === undefined ? 0 : retryPauseUs(this.#controller.options.world, RETRY_US))
    })
  }
}
