/**
 * The clocks of a simulated machine. Its oscillator drifts at a constant rate. Its wall clock has a skew and can jump.
 * The monotonic clock of each process starts at an arbitrary value, drifts at the same rate, and never jumps. Timers
 * may fire late, as they do in a busy process. All conversions use exact integer arithmetic.
 */

import { assert } from '../../world/assert.ts'
import type { Clock, Timer } from '../../world/clock.ts'
import type { KeyedDraws } from '../draws/keyed-draws.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { type EventLoop, NEVER } from '../loop/event-loop.ts'
import type { Incarnation } from './incarnation.ts'

const MILLION = 1_000_000

export interface ClockProfile {
  /** The initial error of the wall clock, in milliseconds; may be negative. Default 0. */
  readonly skewMs?: number
  /** How much faster the oscillator runs, in parts per million; in (-100 000, 100 000). Default 0. */
  readonly driftPpm?: number
  /** How late every timer fires, in local microseconds. Default 0. */
  readonly timersLateUs?: number
  /** Wall time at virtual time 0, in milliseconds since 1970. Default 2026-01-01T00:00:00Z. */
  readonly epochMs?: number
}

/** Wall time at virtual time 0, unless a profile has another. */
export const DEFAULT_EPOCH_MS = 1_767_225_600_000

/** The hardware clock of a machine, which outlives its processes. */
export class MachineClock {
  readonly driftPpm: number
  readonly timersLateUs: number
  readonly #initialOffsetMs: number
  #offsetMs: number

  constructor(profile: ClockProfile = {}) {
    this.driftPpm = profile.driftPpm ?? 0
    assert(Math.abs(this.driftPpm) < 100_000, 'a clock drifts by less than a tenth')
    this.timersLateUs = profile.timersLateUs ?? 0
    assert(Number.isSafeInteger(this.timersLateUs) && this.timersLateUs >= 0, 'no timer fires early')
    this.#offsetMs = (profile.epochMs ?? DEFAULT_EPOCH_MS) + (profile.skewMs ?? 0)
    this.#initialOffsetMs = this.#offsetMs
  }

  /** The sum of all jumps. */
  get jumpedMs(): number {
    return this.#offsetMs - this.#initialOffsetMs
  }

  /** Moves the wall clock forward, or back if `byMs` is negative. */
  jump(byMs: number): void {
    this.#offsetMs += byMs
  }

  /** Wall time in milliseconds at a virtual time. */
  wallMs(atUs: number): number {
    return Math.floor(this.localUs(atUs) / 1000) + this.#offsetMs
  }

  /** The oscillator's count at a virtual time, in microseconds. */
  localUs(atUs: number): number {
    if (this.driftPpm === 0) return atUs
    // Computes floor(t * drift / 10^6) exactly, in two parts so that every product is a safe integer.
    const seconds = Math.floor(atUs / MILLION)
    const rest = atUs - seconds * MILLION
    return atUs + seconds * this.driftPpm + Math.floor((rest * this.driftPpm) / MILLION)
  }

  /** The first virtual time at which the oscillator has counted to `localUs`. */
  virtualUs(localUs: number): number {
    if (this.driftPpm === 0) return localUs
    const rate = MILLION + this.driftPpm
    const seconds = Math.floor(localUs / rate)
    let guess = seconds * MILLION + Math.floor(((localUs - seconds * rate) * MILLION) / rate)
    while (guess > 0 && this.localUs(guess - 1) >= localUs) guess--
    while (this.localUs(guess) < localUs) guess++
    return guess
  }
}

/** The clock of one process. */
export class SimClock implements Clock {
  readonly #loop: EventLoop
  readonly #incarnation: Incarnation
  readonly #machine: MachineClock
  /** Monotonic time minus the oscillator's count. */
  readonly #monotonicOffset: number

  constructor(loop: EventLoop, incarnation: Incarnation, machine: MachineClock, draws: KeyedDraws) {
    this.#loop = loop
    this.#incarnation = incarnation
    this.#machine = machine
    const startsAt = draws.of('clock.monotonicStart', incarnation.node, incarnation.number).below(3600 * MILLION, 0)
    this.#monotonicOffset = startsAt - machine.localUs(loop.nowUs)
  }

  wallMs(): number {
    return this.#machine.wallMs(this.#loop.nowOf(this.#incarnation))
  }

  monotonicUs(): number {
    return this.#machine.localUs(this.#loop.nowOf(this.#incarnation)) + this.#monotonicOffset
  }

  /** A process sets a timer without a delay to go on with its work after other events. */
  setTimer(delayUs: number, fire: () => void): Timer {
    return this.#schedule(delayUs, fire, delayUs === 0)
  }

  /** For the devices that compute: their timers stand for work. */
  readonly ofWork: Pick<Clock, 'setTimer'> = { setTimer: (delayUs, fire) => this.#schedule(delayUs, fire, true) }

  #schedule(delayUs: number, fire: () => void, isWork: boolean): Timer {
    assert(Number.isInteger(delayUs) && delayUs >= 0, 'a timer has a delay of whole microseconds, at least 0')
    const loop = this.#loop
    const now = loop.nowOf(this.#incarnation)
    if (!this.#incarnation.alive || delayUs > NEVER - 2 * now) return { cancel: () => undefined }
    const machine = this.#machine
    const afterUs = delayUs + machine.timersLateUs
    // A slow oscillator may have reached its current count slightly before `now`.
    const at = machine.driftPpm === 0 ? now + afterUs : Math.max(now, machine.virtualUs(machine.localUs(now) + afterUs))
    if (isWork && afterUs > 0) loop.onDisturbance?.({ node: this.#incarnation.node, resource: 'busy', untilUs: at })
    return loop.scheduleAt(at, EventKind.timer, this.#incarnation, fire)
  }
}
