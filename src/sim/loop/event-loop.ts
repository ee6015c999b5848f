/**
 * The event loop, which owns virtual time. It pops an event, fires it, drains microtasks if the event settled a
 * promise, calls `afterEvent`, and repeats. Nothing else advances time, and nothing runs between events.
 *
 * Cancelled events and events of dead processes are skipped and not counted. Events of a paused node wait until it
 * resumes. An exception from a node's event goes to `onNodeError`, unless the process died during that event, because
 * errors in a dead process's inert world mean nothing. An exception from an event without a node ends the run.
 */

import { assert } from '../../world/assert.ts'
import type { Disturbance } from './disturbance.ts'
import { EventHash } from './event-hash.ts'
import { EventKind, eventKindName } from './event-kinds.ts'
import { type EventOwner, EventQueue, NO_NODE, nobody, ScheduledEvent } from './event-queue.ts'
import type { Host } from './host.ts'
import { NodePauses } from './node-pauses.ts'
import { SimulatorStuck, type SimulatorStuckCode } from './simulator-stuck.ts'

/** A time that is never reached. */
export const NEVER = Number.MAX_SAFE_INTEGER

export interface EventLoopOptions {
  /** The run is aborted with `TOO_MANY_EVENTS` after this many events. Default: unlimited. */
  readonly eventsMax?: number
  /** The run is aborted with `ZERO_TIME_LOOP` after this many events at one instant. Default 1 000 000. */
  readonly eventsPerInstantMax?: number
  readonly hash?: EventHash
  /** Receives exceptions from the events of live processes. Without it, such an exception ends the run. */
  readonly onNodeError?: (node: number, error: unknown) => void
}

/** `stopped`: the caller's condition became true. `idle`: no events are left. */
export type RunOutcome = 'stopped' | 'idle'

/** How often the loop asks whether to yield to the host. Must be a power of two. */
const YIELD_CHECK_EVENTS = 64

export class EventLoop {
  readonly hash: EventHash
  /** Called after each event and its microtasks. It may schedule events, and pause or kill nodes. */
  afterEvent: (() => void) | undefined = undefined
  /** The devices report here what hinders a machine. It must not act on the simulation. */
  onDisturbance: ((disturbance: Disturbance) => void) | undefined = undefined

  readonly #queue = new EventQueue()
  readonly #pauses: NodePauses
  readonly #eventsMax: number
  readonly #eventsPerInstantMax: number
  readonly #onNodeError: ((node: number, error: unknown) => void) | undefined
  #current: ScheduledEvent | undefined = undefined
  #nowUs = 0
  #events = 0
  #eventsThisInstant = 0
  #marked = false
  /** True while the host drains the microtasks of the last event asynchronously. */
  #unfinished = false
  #running = false

  constructor(options: EventLoopOptions = {}) {
    this.hash = options.hash ?? new EventHash()
    this.#eventsMax = options.eventsMax ?? Number.MAX_SAFE_INTEGER
    this.#eventsPerInstantMax = options.eventsPerInstantMax ?? 1_000_000
    this.#onNodeError = options.onNodeError
    this.#pauses = new NodePauses((timeUs, fire) => this.scheduleAt(timeUs, EventKind.resume, nobody, fire))
  }

  /** Virtual time in microseconds since the start of the run; an integer. */
  get nowUs(): number {
    return this.#nowUs
  }

  /** Events fired so far. */
  get events(): number {
    return this.#events
  }

  /** The event that is firing, or fired last; its number is `events`. */
  get current(): ScheduledEvent | undefined {
    return this.#current
  }

  /**
   * The current time for `owner`. It is later than `nowUs` for a paused node, because the rest of an event after a
   * stalled write runs when the write completes.
   */
  nowOf(owner: EventOwner): number {
    if (this.#pauses.count === 0) return this.#nowUs
    const untilUs = this.#pauses.untilUs(owner.node)
    return untilUs === undefined || untilUs < this.#nowUs ? this.#nowUs : untilUs
  }

  /** Schedules `fire` for `delayUs` (an integer >= 0) after the owner's current time. */
  schedule(delayUs: number, kind: number, owner: EventOwner, fire: () => void): ScheduledEvent {
    return this.scheduleAt(this.nowOf(owner) + delayUs, kind, owner, fire)
  }

  /** Schedules `fire` at `timeUs`, after all events that are already scheduled for that instant. */
  scheduleAt(timeUs: number, kind: number, owner: EventOwner, fire: () => void): ScheduledEvent {
    assert(
      timeUs >= this.#nowUs && Number.isSafeInteger(timeUs),
      'an event is not in the past, and its time is an integer',
    )
    const event = new ScheduledEvent(kind, owner, fire, this.#events)
    this.#queue.push(timeUs, event)
    return event
  }

  /** Marks the current event as settling a promise, so that its microtasks are drained. */
  mark(): void {
    this.#marked = true
  }

  /** Handles an exception from an event or a promise continuation of `owner`. */
  threw(owner: EventOwner, error: unknown): void {
    if (this.#onNodeError === undefined) throw error
    if (owner.alive) this.#onNodeError(owner.node, error)
  }

  /** Pauses a node until `untilUs`. Its events are postponed until then and keep their order. */
  pauseNode(node: number, untilUs: number): void {
    if (untilUs <= this.#nowUs) return
    this.#pauses.pause(node, untilUs)
    this.onDisturbance?.({ node, resource: 'process', untilUs, isStall: true })
  }

  /** Notes that a node runs code although it may be paused. The pause then cannot end early, or its clock would run backwards. */
  runsAhead(node: number): void {
    this.#pauses.bind(node)
  }

  /** Ends a pause early. Does nothing if the node is not paused or has run ahead. */
  resumeNode(node: number): void {
    if (this.#pauses.resumeNow(node))
      this.onDisturbance?.({ node, resource: 'process', untilUs: this.#nowUs, isStall: true, isLifted: true })
  }

  /** Discards a pause and its postponed events, because the process has died. */
  forgetPause(node: number): void {
    this.onDisturbance?.({ node, resource: 'process', untilUs: this.#nowUs, isLifted: true })
    this.#pauses.forget(node)
  }

  /** True while the node is paused. */
  isPaused(node: number): boolean {
    return this.#pauses.untilUs(node) !== undefined
  }

  /**
   * Fires events until `stop()`, which is checked before each event, returns true or no events are left. Starts in a
   * new task. Calls must not overlap. Rejects with {@link SimulatorStuck} or with an event's exception.
   */
  runUntil(stop: () => boolean, host: Host): Promise<RunOutcome> {
    assert(!this.#running, 'a loop is run by one caller at a time')
    this.#running = true
    return new Promise((resolve, reject) => {
      const slice = (): void => {
        try {
          const outcome = this.#runSlice(stop, host, slice)
          if (outcome === undefined) return
          this.#running = false
          resolve(outcome)
        } catch (error) {
          this.#running = false
          reject(error)
        }
      }
      host.breathe(slice)
    })
  }

  /**
   * Fires one event without draining microtasks, for runs that use no promises. Returns false if no events are left.
   */
  step(): boolean {
    if (!this.#fireNext()) return false
    this.#marked = false
    this.#finishEvent()
    return true
  }

  /** Returns undefined if the host will call `slice` again. */
  #runSlice(stop: () => boolean, host: Host, slice: () => void): RunOutcome | undefined {
    if (this.#unfinished) {
      this.#unfinished = false
      this.#marked = false
      this.#finishEvent()
    }
    for (;;) {
      if (stop()) return 'stopped'
      if (!this.#fireNext()) return 'idle'
      if (this.#marked) {
        this.#marked = false
        if (!host.drain(slice)) {
          this.#unfinished = true
          return undefined
        }
        // Promises that the microtasks settled were handled by the same drain.
        this.#marked = false
      }
      this.#finishEvent()
      if ((this.#events & (YIELD_CHECK_EVENTS - 1)) === 0 && host.shouldBreathe()) {
        host.breathe(slice)
        return undefined
      }
    }
  }

  #finishEvent(): void {
    this.afterEvent?.()
    // The continuation of a promise settled here would run before or after the next event, depending on when the host
    // yields.
    assert(!this.#marked, 'promises are settled inside events, not between them')
    this.hash.endEvent()
  }

  #fireNext(): boolean {
    for (;;) {
      let event = this.#pauses.takeReleased()
      if (event === undefined) {
        event = this.#queue.pop()
        if (event === undefined) return false
        if (event.fire === undefined || !event.owner.alive) continue
        this.#advanceTo(this.#queue.poppedTimeUs)
      }
      const { fire, owner } = event
      if (fire === undefined || !owner.alive) continue
      if (this.#pauses.count > 0 && this.#pauses.hold(event)) continue
      this.#count(event)
      this.#current = event
      event.fire = undefined
      this.hash.beginEvent(this.#nowUs, event.kind, owner.node)
      this.#call(fire, owner)
      return true
    }
  }

  #advanceTo(timeUs: number): void {
    if (timeUs === this.#nowUs) return
    this.#nowUs = timeUs
    this.#eventsThisInstant = 0
  }

  #call(fire: () => void, owner: EventOwner): void {
    if (owner.node === NO_NODE || this.#onNodeError === undefined) {
      fire()
      return
    }
    try {
      fire()
    } catch (error) {
      this.threw(owner, error)
    }
  }

  #count(event: ScheduledEvent): void {
    if (++this.#eventsThisInstant > this.#eventsPerInstantMax) throw this.#stuck('ZERO_TIME_LOOP', event)
    if (++this.#events > this.#eventsMax) throw this.#stuck('TOO_MANY_EVENTS', event)
  }

  #stuck(code: SimulatorStuckCode, event: ScheduledEvent): SimulatorStuck {
    const at = { timeUs: this.#nowUs, node: event.owner.node }
    const next = `the next event is "${eventKindName(event.kind)}" of node ${at.node}`
    return new SimulatorStuck(
      code,
      at,
      code === 'ZERO_TIME_LOOP'
        ? `time stands still at ${at.timeUs} us after ${this.#eventsPerInstantMax} events: ${next}; something keeps rescheduling itself without a delay`
        : `the run has not finished after ${this.#eventsMax} events, at ${at.timeUs} us: ${next}; either the plan is too large or something never settles`,
    )
  }
}
