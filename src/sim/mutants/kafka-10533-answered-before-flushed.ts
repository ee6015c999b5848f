/** With one voter: a metadata record counts as committed before it is flushed. */

import type { Mutant } from './mutant.ts'

export const answeredBeforeFlushed: Mutant = {
  name: 'kafka-10533-answered-before-flushed',
  story:
    'The metadata log treats records in the page cache as committed. A topic or producer id is confirmed to the client and then lost in a power failure.',
  source: 'KAFKA-10533',
  fault: 'a power loss right after a response',
  invariants: ['S3 leader completeness', 'S1 acknowledged records survive', 'S1 committed by a majority'],
  replace: () => ({ quorum: { heldEnd: (log) => log.endOffset } }),
}
