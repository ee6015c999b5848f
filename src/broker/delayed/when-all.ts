/** Waits for several operations that report their end through a callback. */

import { assert } from '../../world/assert.ts'

/** Starts an operation for each item, and calls `done` when all have finished. Without items it calls `done` at once. */
export function whenAll<T>(
  items: readonly T[],
  start: (item: T, finished: () => void) => void,
  done: () => void,
): void {
  let pending = items.length + 1
  const finished = (): void => {
    assert(pending > 0, 'each operation finishes once')
    if (--pending === 0) done()
  }
  for (const item of items) start(item, finished)
  finished()
}

/** As `whenAll`, for operations that have a result. `done` receives the results in the order of the items. */
export function collectAll<T, R>(
  items: readonly T[],
  start: (item: T, finished: (result: R) => void) => void,
  done: (results: readonly R[]) => void,
): void {
  const results = new Array<R>(items.length)
  const startAt = (index: number, finished: () => void): void =>
    start(items[index]!, (result) => {
      results[index] = result
      finished()
    })
  whenAll([...items.keys()], startAt, () => done(results))
}
