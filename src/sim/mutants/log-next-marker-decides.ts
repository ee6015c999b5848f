/** A load derives the outcomes of transactions from a log in which a marker cannot be read. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const nextMarkerDecides: Mutant = {
  name: 'log-next-marker-decides',
  story:
    "A marker is damaged, and the broker is killed. Recovery builds the transaction index again without that marker, so the producer's next marker decides both transactions. Consumers get aborted records, or skip committed ones.",
  source: 'KIP-98; durability contract',
  fault: 'several wrong bytes in a marker, and a crash',
  invariants: ['S13 no outcome is guessed', 'S13 read committed'],
  topology: withLateRequests(1),
  replace: () => ({ log: { guessesNoOutcome: false } }),
}
