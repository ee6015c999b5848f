/**
 * A single event that can be rescheduled or cancelled. Setting it to its current time does nothing, so it keeps its
 * position among the events of that instant.
 */

import { EventKind } from '../../loop/event-kinds.ts'
import { type EventLoop, NEVER } from '../../loop/event-loop.ts'
import type { EventOwner, ScheduledEvent } from '../../loop/event-queue.ts'

export class Alarm {
  readonly #loop: EventLoop
  readonly #fire: () => void
  #event: ScheduledEvent | undefined = undefined
  #atUs = 0

  /** `ring` is called each time the alarm fires, and may set it again. */
  constructor(loop: EventLoop, ring: () => void) {
    this.#loop = loop
    this.#fire = () => {
      this.#event = undefined
      ring()
    }
  }

  /** Schedules the alarm as an event of `owner` at `atUs`, or now if that has passed. `NEVER` cancels it. */
  set(atUs: number, owner: EventOwner): void {
    if (this.#event !== undefined) {
      if (this.#atUs === atUs && this.#event.owner === owner) return
      this.#event.cancel()
      this.#event = undefined
    }
    if (atUs >= NEVER) return
    this.#atUs = atUs
    const loop = this.#loop
    this.#event = loop.scheduleAt(Math.max(atUs, loop.nowUs), EventKind.delivery, owner, this.#fire)
  }
}
