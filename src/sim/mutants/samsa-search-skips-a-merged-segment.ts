/** A fetch keeps its place in the list of segments while the cleaner changes that list. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const searchSkipsAMergedSegment: Mutant = {
  name: 'samsa-search-skips-a-merged-segment',
  story:
    'A fetch collects aborted transactions segment by segment. While it waits for the disk, the cleaner merges those segments into one that starts earlier, which the fetch skips. A read_committed consumer receives aborted records.',
  source: 'a bug that samsa had; KIP-98',
  fault: 'a slow read while long transactions are compacted',
  topology: withLateRequests(1),
  invariants: ['S13 read committed'],
  replace: () => ({
    log: { isAhead: (segment, place) => segment.baseOffset >= place.baseOffset, rereadsAfterRewrite: false },
  }),
}
