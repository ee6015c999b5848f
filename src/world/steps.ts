/** Long work as a generator, which yields after each short step so that its caller can let other events run. */

import { assert } from './assert.ts'

/** Work that goes on elsewhere. It calls `resume` once, in a later event. */
export type Wait = (resume: () => void) => void

/** A step takes a few milliseconds at most, whatever the input. */
export type Steps<T> = Generator<Wait | undefined, T, undefined>

/** Runs all steps at once. They must not wait. */
export function finished<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
    assert(value === undefined, 'work that is done at once does not wait')
  }
}

export function* noSteps(): Steps<void> {
  // There is nothing to do.
}
