/**
 * Repeats a run during which other programs used much more CPU time than usual. The decision looks only at those programs,
 * never at the result of the run, so it does not favour fast runs or hide a broker's own stalls.
 */

import { medianOf } from '../figures/statistics.ts'

/** A run is disturbed if others used this much more of the machine than in the median of the recent runs. */
const EXCESS_SHARE_MAX = 0.12
const RECENT_RUNS = 60
const KNOWN_RUNS_MIN = 8
const ATTEMPTS_MAX = 3
/** On a machine that is disturbed more often than this, the noise is left to the intervals. */
const REPEATED_SHARE_MAX = 0.25

export class Disturbances {
  readonly #shares: number[] = []
  #runs = 0
  #repeated = 0

  /** The number of runs that were discarded. */
  get repeated(): number {
    return this.#repeated
  }

  /**
   * Returns the result of the first undisturbed attempt, or of the last. `otherShare` is the share of the machine that others
   * used meanwhile, or undefined if the attempt is to be kept without a check.
   */
  async avoid<T>(attempt: () => Promise<{ readonly result: T; readonly otherShare: number | undefined }>): Promise<T> {
    this.#runs++
    for (let attempts = 1; ; attempts++) {
      const { result, otherShare } = await attempt()
      if (otherShare === undefined) return result
      const isDisturbed =
        this.#shares.length >= KNOWN_RUNS_MIN && otherShare > medianOf(this.#shares) + EXCESS_SHARE_MAX
      if (this.#shares.push(otherShare) > RECENT_RUNS) this.#shares.shift()
      if (!isDisturbed || attempts === ATTEMPTS_MAX || this.#repeated >= REPEATED_SHARE_MAX * this.#runs) return result
      this.#repeated++
    }
  }
}
