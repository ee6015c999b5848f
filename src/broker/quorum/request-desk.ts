/**
 * The pending requests of peers, each identified by a token. A fetch is held until there is something new, or until its
 * maximum wait is over.
 */

import { assert } from '../../world/assert.ts'
import type { Clock, Timer } from '../../world/clock.ts'
import type { FetchRequest, PeerAnswer, RaftEvent } from './raft/raft-events.ts'
import type { RaftState } from './raft/raft-state.ts'

interface Open {
  readonly reply: (answer: PeerAnswer) => void
  readonly untilUs: number
}

interface Held {
  readonly request: FetchRequest
  readonly timer: Timer
}

export class RequestDesk {
  readonly #clock: Clock
  readonly #post: (event: RaftEvent) => void
  readonly #open = new Map<number, Open>()
  readonly #held = new Map<number, Held>()
  #nextToken = 0

  constructor(clock: Clock, post: (event: RaftEvent) => void) {
    this.#clock = clock
    this.#post = post
  }

  /** The number of pending requests. */
  get size(): number {
    return this.#open.size
  }

  /** Whether any fetch is being held. */
  get isHolding(): boolean {
    return this.#held.size > 0
  }

  /** Registers a request and returns its token. */
  open(maxWaitMs: number, reply: (answer: PeerAnswer) => void): number {
    const token = this.#nextToken++
    this.#open.set(token, { reply, untilUs: this.#clock.monotonicUs() + maxWaitMs * 1000 })
    return token
  }

  answer(token: number, answer: PeerAnswer): void {
    const open = this.#open.get(token)
    this.#open.delete(token)
    open?.reply(answer)
  }

  /** Sends the same response to all pending requests, at shutdown. */
  answerAll(answer: PeerAnswer): void {
    for (const { timer } of this.#held.values()) timer.cancel()
    this.#held.clear()
    for (const token of [...this.#open.keys()]) this.answer(token, answer)
  }

  /** Holds a fetch. It is posted again by `releaseHeld`, or for the last time when its wait is over. */
  hold(token: number, request: FetchRequest): void {
    const delayUs = Math.max(0, this.#open.get(token)!.untilUs - this.#clock.monotonicUs())
    const timer = this.#clock.setTimer(delayUs, () => this.#release(token, true))
    this.#held.set(token, { request, timer })
  }

  /** Retries all held fetches, after the current step. */
  releaseHeld(): void {
    for (const token of [...this.#held.keys()]) this.#release(token, false)
  }

  /** Asserts that a fetch is held only by its leader, and only while the replica knows all that is committed. */
  check({ role, election, highWatermark }: RaftState): void {
    for (const [token, { request }] of this.#held) {
      assert(this.#open.has(token), 'a held fetch has no response yet')
      assert(role.kind === 'leader' && request.epoch === election.epoch, 'only the leader holds a fetch')
      const isCurrent = request.highWatermark >= Math.min(highWatermark, request.offset)
      assert(isCurrent, 'a fetch is not held after the high watermark has advanced')
    }
  }

  #release(token: number, isLast: boolean): void {
    const held = this.#held.get(token)
    // Posting an earlier fetch may have committed records and released this one already.
    if (held === undefined) return
    held.timer.cancel()
    this.#held.delete(token)
    this.#post({ type: 'request', token, request: held.request, isLast })
  }
}
