/**
 * Simulated background threads. A task takes a random time, so tasks overtake each other and other events. Some tasks
 * are declined, and some inputs are left to the caller.
 */

import { crc32c } from '../../compression/crc32c.ts'
import { decompressInSteps } from '../../compression/portable-codecs.ts'
import { type Background, type Compressed, type Decoders, type Findings, findingsOf } from '../../world/background.ts'
import type { Clock } from '../../world/clock.ts'
import { CompressionError } from '../../world/codecs.ts'
import { drawBelow, type Random } from '../../world/random.ts'
import { finished } from '../../world/steps.ts'

/** One in this many tasks is declined, and one in this many inputs is left out. */
const DECLINED_ONE_IN = 8
/** The longest time of a task is 2 to the power of a number below this, in microseconds: about 30 ms. */
const DURATION_BITS = 16

export function simBackground(clock: Pick<Clock, 'setTimer'>, random: Random): Background {
  return {
    decompress(inputs, done) {
      if (drawBelow(random, DECLINED_ONE_IN) === 0) return false
      clock.setTimer(drawBelow(random, 1 << drawBelow(random, DURATION_BITS)), () => {
        done(inputs.map((input) => (drawBelow(random, DECLINED_ONE_IN) === 0 ? undefined : simFindings(input))))
      })
      return true
    },
  }
}

const decoders: Decoders = {
  crc32c,
  *decompress(codec, bytes, outputLimit) {
    const result = yield* decompressInSteps(codec, bytes, outputLimit)
    return result instanceof CompressionError || result.flaw !== undefined || result.isUnusual
      ? undefined
      : result.bytes
  },
}

/** What a simulated thread finds in an input. */
export function simFindings(input: Compressed): Findings | undefined {
  return finished(findingsOf(decoders, input))
}
