/** A transaction stays ended after its marker is truncated. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const truncatedMarkerStillCounts: Mutant = {
  name: 'log-truncated-marker-still-counts',
  story:
    'A follower truncates a marker, but keeps the transaction closed. As the leader, it shows the records to read_committed consumers, whatever their outcome.',
  source: 'constructed',
  fault: 'a leader fails with a marker that is not replicated',
  topology: withLateRequests(3),
  invariants: ['S20 a damaged log is recovered', 'S14 open transactions follow the log'],
  replace: () => ({ log: { openAfterTruncation: (remaining, before) => (before < 0 ? before : remaining) } }),
}
