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
