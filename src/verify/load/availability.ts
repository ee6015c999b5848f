/**
 * Finds the gaps in one service, such as the writes to one partition. A gap is a time in which the client was waiting
 * and nothing succeeded.
 */

export interface Gap {
  /** In ms since the start of the run. */
  readonly fromMs: number
  readonly durationMs: number
  /** Whether it had not ended when the run ended. */
  readonly isOpen: boolean
  /** The errors during the gap, in the order of their first occurrence. */
  readonly errors: readonly string[]
}

export interface AvailabilityResult {
  readonly gapCount: number
  readonly unavailableMs: number
  /** The longest wait, even if it was too short to count as a gap. */
  readonly longestWaitMs: number
  /** The longest gaps, in order of time. */
  readonly gaps: readonly Gap[]
}

const GAPS_MAX = 200
const ERRORS_MAX = 8

export class Availability {
  successes = 0
  readonly #gapMsMin: number
  readonly #gaps: Gap[] = []
  readonly #errors = new Set<string>()
  #isMeasuring = false
  #waitingSinceMs: number | undefined
  #gapCount = 0
  #unavailableMs = 0
  #longestWaitMs = 0

  constructor(gapMsMin: number) {
    this.#gapMsMin = gapMsMin
  }

  get hasSucceeded(): boolean {
    return this.successes > 0
  }

  /** The errors since the last success. */
  get errors(): readonly string[] {
    return [...this.#errors]
  }

  /** Earlier waits do not count, because they include connecting and the creation of the topic. */
  startMeasuring(nowMs: number): void {
    this.#isMeasuring = true
    if (this.#waitingSinceMs !== undefined) this.#waitingSinceMs = nowMs
  }

  isInGap(nowMs: number): boolean {
    return nowMs - (this.#waitingSinceMs ?? nowMs) >= this.#gapMsMin
  }

  /** The client waits for a success from now on, unless it is already waiting. */
  expect(nowMs: number): void {
    this.#waitingSinceMs ??= nowMs
  }

  noteError(error: string): void {
    if (this.#errors.size < ERRORS_MAX) this.#errors.add(error)
  }

  /** Ends the wait. `waitsForMore` starts the next one. */
  succeed(nowMs: number, waitsForMore: boolean): void {
    this.successes++
    this.#endWait(nowMs, false)
    // This runs for every record, and `clear` allocates.
    if (this.#errors.size > 0) this.#errors.clear()
    if (waitsForMore) this.expect(nowMs)
  }

  /** Ends the measurement. */
  finish(nowMs: number): AvailabilityResult {
    this.#endWait(nowMs, true)
    this.#isMeasuring = false
    return {
      gapCount: this.#gapCount,
      unavailableMs: this.#unavailableMs,
      longestWaitMs: this.#longestWaitMs,
      gaps: this.#gaps,
    }
  }

  #endWait(nowMs: number, isOpen: boolean): void {
    const fromMs = this.#waitingSinceMs
    this.#waitingSinceMs = undefined
    if (fromMs === undefined || !this.#isMeasuring) return
    const durationMs = nowMs - fromMs
    this.#longestWaitMs = Math.max(this.#longestWaitMs, durationMs)
    if (durationMs < this.#gapMsMin) return
    this.#gapCount++
    this.#unavailableMs += durationMs
    this.#gaps.push({ fromMs, durationMs, isOpen, errors: this.errors })
    if (this.#gaps.length <= GAPS_MAX) return
    const durationsMs = this.#gaps.map((gap) => gap.durationMs)
    this.#gaps.splice(durationsMs.indexOf(Math.min(...durationsMs)), 1)
  }
}
