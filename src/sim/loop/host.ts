/**
 * What a run needs from the JavaScript runtime: draining microtasks, and yielding to the real event loop.
 *
 * Both return control through a callback instead of a promise, because code after an `await` runs inside a microtask,
 * where a nested drain does nothing. `resume` must therefore be called exactly once, from a new task (`setImmediate`, a
 * message channel) and never from a microtask.
 */
export interface Host {
  /**
   * Runs all pending microtasks, including those that they enqueue. Returns true if it did so synchronously, in which
   * case `resume` is not called. Otherwise it calls `resume` when it has finished.
   */
  drain(resume: () => void): boolean
  /** Lets the real event loop run, then calls `resume`. */
  breathe(resume: () => void): void
  /** True if it is time to yield. Called every few dozen events, so it must be cheap. */
  shouldBreathe(): boolean
}
