/** The deadline of a whole command. Each wait has its own timeout, which is cut to the time that remains. */

export class Deadline {
  readonly #endMs: number

  constructor(totalMs: number) {
    this.#endMs = performance.now() + totalMs
  }

  /** The smaller of `milliseconds` and the remaining time, but at least 1. */
  upTo(milliseconds: number): number {
    return Math.max(1, Math.min(milliseconds, this.#endMs - performance.now()))
  }
}

/** Resolves with the promise's value, or with `late` after the timeout. A later result is ignored. */
export function within<T, L>(milliseconds: number, promise: Promise<T>, late: L): Promise<T | L> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(late), milliseconds)
    promise.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}
