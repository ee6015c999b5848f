/**
 * The portable codecs in steps. If a plan makes slices short, they also take a random time now and then, so that other events
 * fall into the middle of the work on a batch.
 */

import { compressPortably, decompressInSteps } from '../../compression/portable-codecs.ts'
import type { Clock } from '../../world/clock.ts'
import type { Workspace } from '../../world/codecs.ts'
import { drawBelow, type Random } from '../../world/random.ts'
import type { Sizes } from '../../world/sizes.ts'
import type { Steps } from '../../world/steps.ts'

/** A call takes at most 2 to the power of a number below this, in microseconds: about 8 ms. */
const DURATION_BITS = 14

export function simWorkspace(clock: Pick<Clock, 'setTimer'>, random: Random, sizes: Sizes | undefined): Workspace {
  function* takeTime(): Steps<void> {
    if (sizes?.stepsPerSlice === undefined) return
    yield (resume) => void clock.setTimer(drawBelow(random, 1 << drawBelow(random, DURATION_BITS)), resume)
  }
  return {
    *decompress(codec, bytes, outputLimit) {
      yield* takeTime()
      return yield* decompressInSteps(codec, bytes, outputLimit)
    },
    *compress(codec, bytes, { outputLimit }) {
      yield* takeTime()
      const compressed = compressPortably(codec, bytes)
      return compressed.length > outputLimit ? undefined : compressed
    },
  }
}
