/** Promises in a simulation: marks the current event, so that the loop drains its microtasks. */

import type { Promises } from '../../world/promises.ts'
import type { EventLoop } from '../loop/event-loop.ts'
import type { Incarnation } from './incarnation.ts'

/** The `Promises` of one process. */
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
