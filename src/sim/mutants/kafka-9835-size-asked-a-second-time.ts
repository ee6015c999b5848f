/** A fetch reads to the segment's end at completion time, ignoring the high watermark. */

import type { Mutant } from './mutant.ts'

export const sizeAskedASecondTime: Mutant = {
  name: 'kafka-9835-size-asked-a-second-time',
  story:
    'A fetch checks the high watermark when it starts, but reads up to the current end of the segment. Consumers get unflushed records although the topic has flush.messages=1.',
  source: 'KAFKA-9835',
  fault: 'none: traffic on a topic that flushes before it acknowledges',
  invariants: [
    'S9 watermarks',
    'S5 consistent read',
    'S1 acknowledged records survive',
    'S30 fetches',
    'S20 a damaged log is recovered',
  ],
  replace: () => ({ log: { shownEnd: (_upTo, segmentEnd) => segmentEnd } }),
}
