/**
 * The queue of future events: a binary heap ordered by (time, sequence). Events at the same instant fire in insertion
 * order, so the order is total and does not depend on the shape of the heap.
 *
 * Times and sequences are stored in typed arrays, so that sifting reads no objects. Cancelled events and events of dead
 * processes stay in the heap until they are popped or swept, but never fire.
 */

/** The owner of an event: one incarnation of a node, or `nobody`. */
export interface EventOwner {
  /** The node id, or {@link NO_NODE} if the event belongs to no node. */
  readonly node: number
  /** False once the process has died. Its events no longer fire. */
  readonly alive: boolean
}

/** The node id of events that belong to the network or the harness. */
export const NO_NODE = -1

/** The owner of events that belong to no node. Such events are never paused, and an error in one ends the run. */
export const nobody: EventOwner = { node: NO_NODE, alive: true }

/** A future event, and the handle that cancels it. */
export class ScheduledEvent {
  readonly kind: number
  readonly owner: EventOwner
  /** The number of the event that scheduled this one, or 0 before the first event. It is not hashed. */
  readonly scheduledBy: number
  /** The callback. Undefined once the event has fired or was cancelled. */
  fire: (() => void) | undefined

  constructor(kind: number, owner: EventOwner, fire: () => void, scheduledBy = 0) {
    this.kind = kind
    this.owner = owner
    this.scheduledBy = scheduledBy
    this.fire = fire
  }

  get hasEnded(): boolean {
    return this.fire === undefined
  }

  /** Cancels the event. Does nothing if it has already fired. */
  cancel(): void {
    this.fire = undefined
  }
}

const INITIAL_CAPACITY = 1024

export class EventQueue {
  #events: ScheduledEvent[] = []
  #times = new Float64Array(INITIAL_CAPACITY)
  #sequences = new Float64Array(INITIAL_CAPACITY)
  #size = 0
  #nextSequence = 0
  #sweepAt = INITIAL_CAPACITY

  /** The time, in microseconds, of the event that `pop` returned last. */
  poppedTimeUs = 0

  /** The number of events in the queue, including cancelled ones. */
  get size(): number {
    return this.#size
  }

  /** Inserts an event after all others at `timeUs`. */
  push(timeUs: number, event: ScheduledEvent): void {
    if (this.#size >= this.#sweepAt) this.#sweep()
    if (this.#size === this.#times.length) this.#grow()
    this.#siftUp(this.#size++, timeUs, this.#nextSequence++, event)
  }

  /** Removes and returns the next event, even a cancelled one. Returns undefined if the queue is empty. */
  pop(): ScheduledEvent | undefined {
    if (this.#size === 0) return undefined
    const events = this.#events
    const top = events[0]!
    this.poppedTimeUs = this.#times[0]!
    const last = --this.#size
    const moved = events[last]!
    // `pop` is faster than assigning to `length`.
    events.pop()
    if (last > 0) this.#siftDown(0, this.#times[last]!, this.#sequences[last]!, moved)
    return top
  }

  #siftUp(start: number, timeUs: number, sequence: number, event: ScheduledEvent): void {
    const times = this.#times
    const sequences = this.#sequences
    const events = this.#events
    let hole = start
    while (hole > 0) {
      const parent = (hole - 1) >>> 1
      const parentTime = times[parent]!
      // A new event has the highest sequence, so it stays below events with the same time.
      if (parentTime <= timeUs) break
      times[hole] = parentTime
      sequences[hole] = sequences[parent]!
      events[hole] = events[parent]!
      hole = parent
    }
    times[hole] = timeUs
    sequences[hole] = sequence
    events[hole] = event
  }

  #siftDown(start: number, timeUs: number, sequence: number, event: ScheduledEvent): void {
    const times = this.#times
    const sequences = this.#sequences
    const events = this.#events
    const size = this.#size
    let hole = start
    for (;;) {
      let child = 2 * hole + 1
      if (child >= size) break
      const right = child + 1
      let childTime = times[child]!
      if (right < size) {
        const rightTime = times[right]!
        if (rightTime < childTime || (rightTime === childTime && sequences[right]! < sequences[child]!)) {
          child = right
          childTime = rightTime
        }
      }
      if (timeUs < childTime || (timeUs === childTime && sequence < sequences[child]!)) break
      times[hole] = childTime
      sequences[hole] = sequences[child]!
      events[hole] = events[child]!
      hole = child
    }
    times[hole] = timeUs
    sequences[hole] = sequence
    events[hole] = event
  }

  /** Removes events that will never fire. The cost is amortised: the next sweep waits until the queue has doubled. */
  #sweep(): void {
    const events = this.#events
    let kept = 0
    for (let index = 0; index < this.#size; index++) {
      const event = events[index]!
      if (event.fire === undefined || !event.owner.alive) continue
      events[kept] = event
      this.#times[kept] = this.#times[index]!
      this.#sequences[kept] = this.#sequences[index]!
      kept++
    }
    this.#size = kept
    events.length = kept
    for (let index = (kept >>> 1) - 1; index >= 0; index--) {
      this.#siftDown(index, this.#times[index]!, this.#sequences[index]!, events[index]!)
    }
    this.#sweepAt = Math.max(INITIAL_CAPACITY, 2 * kept)
  }

  #grow(): void {
    const capacity = this.#times.length * 2
    const times = new Float64Array(capacity)
    const sequences = new Float64Array(capacity)
    times.set(this.#times)
    sequences.set(this.#sequences)
    this.#times = times
    this.#sequences = sequences
  }
}
