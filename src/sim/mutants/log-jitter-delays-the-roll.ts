/** A segment's jitter is added to its age limit instead of subtracted. */

import type { Mutant } from './mutant.ts'

export const jitterDelaysTheRoll: Mutant = {
  name: 'log-jitter-delays-the-roll',
  story:
    'The jitter of a segment is added to segment.ms. The segment stays active for too long, so its records are deleted or compacted later than the topic promises.',
  source: 'constructed',
  fault: 'none: a topic with segment.jitter.ms',
  invariants: ['S20 segments roll when full'],
  replace: () => ({ log: { rollAgeMs: (ageMaxMs, jitterMs) => ageMaxMs + jitterMs } }),
}
