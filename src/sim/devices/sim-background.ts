/**
 * Simulated background threads. A task takes a random time, so tasks overtake each other and other events. Some tasks
 * are declined, and some inputs are left to the caller.
 */

import { type Background, findingsOf } from '../../world/background.ts'
import type { Clock } from '../../world/clock.ts'
import type { Codecs } from '../../world/codecs.ts'
import { drawBelow, type Random } from '../../world/random.ts'

/** One in this many tasks is declined, and one in this many inputs is left out. */
const DECLINED_ONE_IN = 8
/** The longest time of a task is 2 to the power of a number below this, in microseconds: about 30 ms. */
const DURATION_BITS = 16
export const BACKGROUND_TASK_US_MAX = 1 << (DURATION_BITS - 1)

export function simBackground(clock: Clock, random: Random, codecs: Codecs): Background {
  return {
    decompress(inputs, done) {
      if (drawBelow(random, DECLINED_ONE_IN) === 0) return false
      clock.setTimer(drawBelow(random, 1 << drawBelow(random, DURATION_BITS)), () => {
        done(inputs.map((input) => (drawBelow(random, DECLINED_ONE_IN) === 0 ? undefined : findingsOf(codecs, input))))
      })
      return true
    },
  }
}
