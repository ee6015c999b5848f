/**
 * The event queue of a quorum node. Events are handled one at a time, as on Kafka's single Raft thread.
 *
 * The queue starts held, and is held while an event is handled; `release` starts the next one. Its length is bounded by
 * the number of connections, because each has one request in flight.
 *
 * It stays held while a vote is persisted or the log is truncated. A vote that is granted before it is durable may be cast twice
 * (Raft §5.2), and a partly truncated log must not be used. If other events ran meanwhile, each step would need states such as "voted,
 * but not durable yet". The price is that a node with a slow disk responds to nothing for that long. Flushes of the log and the
 * download of a snapshot do not hold the queue.
 */

import { assert } from '../../world/assert.ts'
import type { RaftEvent } from './raft/raft-events.ts'

export class EventQueue {
  readonly #events: RaftEvent[] = []
  readonly #take: (event: RaftEvent) => void
  #preceding: RaftEvent | undefined
  #isHeld = true
  #isClosed = false
  #whenIdle: () => void = () => undefined

  /** `take` is called with each event while the queue is held. It must call `release` when it has finished. */
  constructor(take: (event: RaftEvent) => void) {
    this.#take = take
  }

  get isHeld(): boolean {
    return this.#isHeld
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Adds an external event. It is handled at once if the queue is idle. */
  post(event: RaftEvent): void {
    if (this.#isClosed) return
    this.#events.push(event)
    if (!this.#isHeld) this.#run()
  }

  /** Adds an event caused by the current one to the end of the queue. */
  follow(event: RaftEvent): void {
    this.#events.push(event)
  }

  /** Adds a completion to the front of the queue, ahead of the events that arrived in the meantime. */
  followAtOnce(event: RaftEvent): void {
    this.#events.unshift(event)
  }

  /** Has an event handled just before the next one, without starting the queue. */
  precedeNext(event: RaftEvent): void {
    this.#preceding = event
  }

  hold(): void {
    assert(!this.#isHeld, 'one step holds the queue at a time')
    this.#isHeld = true
  }

  /** Runs `act`, and handles the events that it posts only afterwards. */
  whileHeld(act: () => void): void {
    if (this.#isHeld || this.#isClosed) return act()
    this.hold()
    act()
    this.release()
  }

  /** Marks the current event as finished. */
  release(): void {
    assert(this.#isHeld, 'only a held queue is released')
    this.#isHeld = false
    if (this.#isClosed) this.#whenIdle()
    else this.#run()
  }

  /** Drops all queued and future events. Calls `done` when the current event has finished. */
  close(done: () => void = () => undefined): void {
    this.#isClosed = true
    this.#events.length = 0
    this.#whenIdle = done
    if (!this.#isHeld) done()
  }

  check(): void {
    assert(this.#isHeld || this.#isClosed || this.#events.length === 0, 'an event waits only for the one before it')
  }

  #run(): void {
    while (!this.#isHeld && this.#events.length > 0) {
      this.#isHeld = true
      const event = this.#preceding ?? this.#events.shift()!
      this.#preceding = undefined
      this.#take(event)
    }
  }
}
