/** A load takes a missing segment of a compacted log for a gap that the cleaner has left. */

import type { Mutant } from './mutant.ts'

export const lostSegmentLooksCompacted: Mutant = {
  name: 'log-lost-segment-looks-compacted',
  story:
    'A broker is killed, and a flushed segment of a compacted log is deleted. The broker starts without a warning, and its readers skip the records of that segment.',
  source: 'durability contract',
  fault: 'a deleted segment of a compacted log, after a crash',
  invariants: ['S20 a damaged log is recovered'],
  replace: () => ({ log: { noticesLostSegments: false } }),
}
