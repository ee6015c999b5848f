/**
 * The machine's clocks, and timers on the monotonic one.
 *
 * All timers of a node share one native timer, set for the earliest deadline. Node measures a delay in whole
 * milliseconds from a time before the current callback, so it may wake early; timers that are not due yet then keep
 * waiting. Unlike native timers, these never fire early and always fire in deadline order.
 */

import { assert } from '../world/assert.ts'
import type { Clock, Timer } from '../world/clock.ts'
import type { Life } from './life.ts'
import { nativeClearTimeout, nativeMonotonicMs, nativeSetTimeout, nativeWallMs } from './native-timers.ts'
import { type HeapTimer, TimerHeap } from './timer-heap.ts'

/** Node treats delays above 2^31 - 1 ms as no delay, so a longer wait is split into several. */
const nativeDelayMsMax = 0x7fff_ffff

/** If more timers are due at once, the rest wait for the next turn of the event loop, so that I/O is served in between. */
const TIMERS_PER_TURN = 32

/** The clock of one incarnation. Its timers are cancelled when the incarnation ends. */
export class RealClock implements Clock {
  readonly #life: Life
  readonly #timers = new TimerHeap()
  #sequence = 0
  #native: NodeJS.Timeout | undefined
  #armedForUs = Number.POSITIVE_INFINITY

  constructor(life: Life) {
    this.#life = life
    life.whenOver(() => {
      this.#timers.clear()
      this.#disarm()
    })
  }

  wallMs(): number {
    return nativeWallMs()
  }

  monotonicUs(): number {
    return Math.floor(nativeMonotonicMs() * 1000)
  }

  setTimer(delayUs: number, fire: () => void): Timer {
    assert(Number.isInteger(delayUs) && delayUs >= 0, 'the delay of a timer is an integer of at least 0')
    if (this.#life.isOver) return { cancel: () => undefined }
    const timer = {
      deadlineUs: this.monotonicUs() + delayUs,
      sequence: this.#sequence++,
      fire,
      place: -1,
      isCancelled: false,
    }
    this.#timers.add(timer)
    if (timer.deadlineUs < this.#armedForUs) this.#arm(timer.deadlineUs)
    return { cancel: () => this.#cancel(timer) }
  }

  #cancel(timer: HeapTimer): void {
    timer.isCancelled = true
    this.#timers.remove(timer)
    // An early wake-up is harmless, but a native timer without pending timers would keep the process alive.
    if (this.#timers.first === undefined) this.#disarm()
  }

  #arm(deadlineUs: number): void {
    this.#disarm()
    this.#armedForUs = deadlineUs
    const delayMs = Math.ceil((deadlineUs - this.monotonicUs()) / 1000)
    if (delayMs <= 0) this.#life.later(this.#wake)
    else this.#native = nativeSetTimeout(this.#wake, Math.min(delayMs, nativeDelayMsMax))
  }

  #disarm(): void {
    if (this.#native !== undefined) nativeClearTimeout(this.#native)
    this.#native = undefined
    this.#armedForUs = Number.POSITIVE_INFINITY
  }

  /** Fires each due timer in a separate event, and then waits for the rest. */
  readonly #wake = (): void => {
    this.#disarm()
    const nowUs = this.monotonicUs()
    const due: HeapTimer[] = []
    for (let first = this.#timers.first; first !== undefined; first = this.#timers.first) {
      if (first.deadlineUs > nowUs || due.length === TIMERS_PER_TURN) {
        this.#arm(first.deadlineUs)
        break
      }
      this.#timers.remove(first)
      due.push(first)
    }
    for (const timer of due) this.#life.later(() => fireUnlessCancelled(timer))
  }
}

function fireUnlessCancelled(timer: HeapTimer): void {
  if (!timer.isCancelled) timer.fire()
}
