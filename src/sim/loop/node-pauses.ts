/**
 * Paused nodes: stopped processes, or processes blocked in a write that the kernel throttles. A paused node's events
 * are held back. When it resumes, they fire in their original order, before later events of that instant.
 *
 * The rest of the world keeps running: bytes still arrive at the node's kernel, and its peers time out.
 */

import { assert } from '../../world/assert.ts'
import type { ScheduledEvent } from './event-queue.ts'

interface Pause {
  untilUs: number
  readonly held: ScheduledEvent[]
  wake: ScheduledEvent
  /** The node has run code that saw the time `untilUs`. */
  isBinding: boolean
}

/** Schedules the event that ends a pause. */
export type ScheduleWake = (timeUs: number, fire: () => void) => ScheduledEvent

export class NodePauses {
  readonly #scheduleWake: ScheduleWake
  readonly #byNode: (Pause | undefined)[] = []
  #count = 0
  /** Held events that may now fire, in order, starting at `#nextReleased`. */
  #released: ScheduledEvent[] = []
  #nextReleased = 0

  constructor(scheduleWake: ScheduleWake) {
    this.#scheduleWake = scheduleWake
  }

  /** The number of paused nodes. */
  get count(): number {
    return this.#count
  }

  /** The time at which the node resumes, or undefined if it is not paused. */
  untilUs(node: number): number | undefined {
    return node < 0 ? undefined : this.#byNode[node]?.untilUs
  }

  /** Pauses the node until `untilUs`. An existing pause is extended, but never shortened. */
  pause(node: number, untilUs: number): void {
    assert(node >= 0, 'only a node can be paused')
    const wake = () => this.#resume(node)
    const present = this.#byNode[node]
    if (present === undefined) {
      this.#byNode[node] = { untilUs, held: [], isBinding: false, wake: this.#scheduleWake(untilUs, wake) }
      this.#count++
    } else if (untilUs > present.untilUs) {
      present.wake.cancel()
      present.untilUs = untilUs
      present.wake = this.#scheduleWake(untilUs, wake)
    }
  }

  /** Makes the node's pause, if it has one, last until its end. */
  bind(node: number): void {
    const pause = this.#byNode[node]
    if (pause !== undefined) pause.isBinding = true
  }

  /** Resumes the node early, and returns whether it did. Its held events fire next. */
  resumeNow(node: number): boolean {
    const pause = this.#byNode[node]
    if (pause === undefined || pause.isBinding) return false
    pause.wake.cancel()
    this.#resume(node)
    return true
  }

  /** Discards the pause and its held events, so that the node's next process starts unpaused. */
  forget(node: number): void {
    const pause = this.#byNode[node]
    if (pause === undefined) return
    pause.wake.cancel()
    this.#byNode[node] = undefined
    this.#count--
  }

  /** Holds the event and returns true if its node is paused. */
  hold(event: ScheduledEvent): boolean {
    const node = event.owner.node
    const pause = node < 0 ? undefined : this.#byNode[node]
    if (pause === undefined) return false
    pause.held.push(event)
    return true
  }

  /** Removes and returns the next held event that may now fire. */
  takeReleased(): ScheduledEvent | undefined {
    if (this.#nextReleased === this.#released.length) return undefined
    const event = this.#released[this.#nextReleased++]
    if (this.#nextReleased === this.#released.length) {
      this.#released = []
      this.#nextReleased = 0
    }
    return event
  }

  #resume(node: number): void {
    const pause = this.#byNode[node]
    if (pause === undefined) return
    this.#byNode[node] = undefined
    this.#count--
    for (const event of pause.held) this.#released.push(event)
  }
}
