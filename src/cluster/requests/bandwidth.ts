/** One direction of a link with limited bandwidth. All connections that use it share it, in turns. */

import type { Pace } from '../../broker/handlers/interceptor.ts'

const TURNS_PER_SECOND = 50
/** Timers fire late. A turn that comes at most this long after the previous one follows it without a gap, in µs. */
const LATENESS_US_MAX = 10_000

export class Bandwidth implements Pace {
  readonly #bytesPerSecond: number
  readonly #nowUs: () => number
  readonly #isLifted: () => boolean
  /** When the last reserved byte will have passed. */
  #freeAtUs = -Infinity

  /** `nowUs` is monotonic time. Once `isLifted` returns true, everything passes at once. */
  constructor(bytesPerSecond: number, nowUs: () => number, isLifted: () => boolean) {
    this.#bytesPerSecond = bytesPerSecond
    this.#nowUs = nowUs
    this.#isLifted = isLifted
  }

  get turnBytes(): number {
    return this.#isLifted() ? Number.MAX_SAFE_INTEGER : Math.ceil(this.#bytesPerSecond / TURNS_PER_SECOND)
  }

  reserve(bytes: number): () => number {
    const nowUs = this.#nowUs()
    const startUs = nowUs - this.#freeAtUs <= LATENESS_US_MAX ? this.#freeAtUs : nowUs
    const endUs = startUs + (bytes * 1e6) / this.#bytesPerSecond
    this.#freeAtUs = endUs
    return () => (this.#isLifted() ? 0 : Math.max(0, Math.ceil(endUs - this.#nowUs())))
  }
}

/** The pace of bytes that must pass all of these links. Returns undefined if there is none. */
export function slowestOf(paces: readonly Pace[]): Pace | undefined {
  if (paces.length <= 1) return paces[0]
  return {
    get turnBytes() {
      return Math.min(...paces.map(({ turnBytes }) => turnBytes))
    },
    reserve: (bytes) => {
      const waits = paces.map((pace) => pace.reserve(bytes))
      return () => Math.max(...waits.map((remainingUs) => remainingUs()))
    },
  }
}
