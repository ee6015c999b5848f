/**
 * Splits long work into slices of one event each, so that other events can run between them.
 *
 * The work is a generator that yields after each short step. A slice is a number of steps, never a duration, so that a
 * simulated run is deterministic. Work that fits into one slice is done synchronously.
 */

import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'

export interface Slices {
  readonly clock: Pick<Clock, 'setTimer'>
  /** The number of steps in one event; at least 1. */
  readonly stepsMax: number
  /**
   * Checked before each slice except the first. If it returns false, the work is abandoned and `done` is never called.
   * Default: always true.
   */
  readonly goesOn?: () => boolean
}

/** Runs the work and passes its result to `done`, within this call if one slice is enough. */
export function inSlices<T>(slices: Slices, work: Generator<void, T>, done: (result: T) => void): void {
  const { clock, stepsMax, goesOn = () => true } = slices
  assert(stepsMax >= 1, 'a slice has a step')
  const slice = (): void => {
    for (let steps = 0; steps < stepsMax; steps++) {
      const { done: isDone, value } = work.next()
      if (isDone === true) return done(value)
    }
    clock.setTimer(0, () => {
      if (goesOn()) slice()
    })
  }
  slice()
}

/** Resolves in a later event, so that an async function can let other events run. */
export function nextEvent({ clock, promises }: Pick<World, 'clock' | 'promises'>): Promise<void> {
  return promised<void>(promises, (done) => void clock.setTimer(0, () => done(undefined, undefined)))
}
