/** Waiting, for code that uses promises. */

import { promised } from './promises.ts'
import type { World } from './world.ts'

/** Resolves after so many whole milliseconds of the world's monotonic time; never, if the life ends first. */
export function sleep({ clock, promises }: Pick<World, 'clock' | 'promises'>, ms: number): Promise<void> {
  return promised(promises, (done) => {
    clock.setTimer(ms * 1000, () => done(undefined, undefined))
  })
}
