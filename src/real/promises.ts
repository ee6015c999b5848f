/**
 * `Promises` for a real world. Node drains microtasks after every event, so `mark` has nothing to do. The promises
 * themselves are created in `src/world/promises.ts`.
 */

import type { Promises } from '../world/promises.ts'

/** Stateless and shared by all worlds. An exception from a callback is uncaught. */
export const realPromises: Promises = {
  mark: () => undefined,
  whenSettled: (promise, then, failed) => void promise.then(then, failed),
}
