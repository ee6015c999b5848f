/**
 * Requests that add partitions while their transactional id is in transition. This is the usual case for a busy producer, because
 * EndTxn is answered before the markers are written, and several leaders add their partitions at once. Kafka responds with
 * CONCURRENT_TRANSACTIONS, and the sender retries after a pause. Holding the request for a moment saves that pause.
 */

import { assert } from '../../world/assert.ts'
import { type Clock, isPending, type Timer } from '../../world/clock.ts'

/** How long a request is held. Later requests on its connection wait behind it. */
const HOLD_US = 50_000
/** The most requests that are held for one id. */
const HELD_MAX = 1000

interface Held {
  readonly resumes: (() => void)[]
  readonly timer: Timer
}

export class HeldRequests {
  readonly #clock: Clock
  readonly #isBusy: (id: string) => boolean
  readonly #heldMax: number
  readonly #byId = new Map<string, Held>()

  constructor(clock: Clock, isBusy: (id: string) => boolean, heldMax = HELD_MAX) {
    this.#heldMax = heldMax
    this.#isBusy = isBusy
    this.#clock = clock
  }

  /** Calls `resume` when the id is no longer busy or the time is over. Returns false if too many requests are held. */
  hold(id: string, resume: () => void): boolean {
    const held = this.#byId.get(id) ?? { resumes: [], timer: this.#clock.setTimer(HOLD_US, () => this.#release(id)) }
    if (held.resumes.length === this.#heldMax) return false
    this.#byId.set(id, held)
    held.resumes.push(resume)
    return true
  }

  /** Resumes requests in their order, until one makes the id busy again. */
  changed(id: string): void {
    const held = this.#byId.get(id)
    if (held === undefined) return
    while (held.resumes.length > 0 && !this.#isBusy(id)) held.resumes.shift()!()
    if (held.resumes.length === 0) this.#release(id)
  }

  releaseAll(): void {
    for (const id of [...this.#byId.keys()]) this.#release(id)
  }

  check(): void {
    for (const [id, { resumes, timer }] of this.#byId) {
      assert(isPending(timer), 'a timer ends the wait of held requests')
      assert(resumes.length > 0 && this.#isBusy(id), 'requests are held only while their id is busy')
    }
  }

  checkStopped(): void {
    assert(this.#byId.size === 0, 'a shard that stops responds to all held requests')
  }

  #release(id: string): void {
    const held = this.#byId.get(id)
    if (held === undefined) return
    this.#byId.delete(id)
    held.timer.cancel()
    for (const resume of held.resumes) resume()
  }
}
