/** A promise-based delay on the world's clock. */

import { promised } from './promises.ts'
import type { World } from './world.ts'

/** Resolves after `ms` milliseconds of monotonic time, or never if the node stops first. */
export function sleep({ clock, promises }: Pick<World, 'clock' | 'promises'>, ms: number): Promise<void> {
  return promised(promises, (done) => {
    clock.setTimer(Math.ceil(ms * 1000), () => done(undefined, undefined))
  })
}
