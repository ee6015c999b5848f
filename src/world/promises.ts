/**
 * The only bridge between callbacks and promises. Code that runs per request or per batch uses callbacks. Loading and
 * public APIs may use promises that are created here, so that the simulator knows after which events to drain
 * microtasks.
 */
export interface Promises {
  /** Marks the current event as one that settles a promise. A no-op in a real world. */
  mark(): void
  /**
   * Calls `then` or `failed` when the promise settles. An exception from either is a process error, as in any other
   * event.
   */
  whenSettled<T>(promise: Promise<T>, then: (value: T) => void, failed: (error: unknown) => void): void
}

/** Returns a promise that the callback passed to `start` settles. It never settles if the node stops first. */
export function promised<T>(
  promises: Promises,
  start: (done: (error: Error | undefined, value: T) => void) => void,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    start((error, value) => {
      promises.mark()
      if (error === undefined) resolve(value)
      else reject(error)
    })
  })
}
