/**
 * The bridge to promises in a simulation: marks the present event, so that the loop has its microtasks drained.
 */

import type { Promises } from '../../world/promises.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import type { Incarnation } from './incarnation.ts'

/** Marks events of one life. */
export function simPromises(loop: EventLoop, incarnation: Incarnation): Promises {
  const mark = (): void => {
    if (incarnation.alive) loop.mark()
  }
  return {
    mark,
    whenSettled(promise, then, failed) {
      promise.then(then, failed).catch((error: unknown) => loop.threw(incarnation, error))
      mark()
    },
  }
}
