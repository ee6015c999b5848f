/** A former quorum leader appends a decision that it made in an earlier epoch. */

import type { Mutant } from './mutant.ts'

export const decidesAfterItWasDeposed: Mutant = {
  name: 'kafka-6082-decides-after-it-was-deposed',
  story:
    'A former controller appends decisions that it made while it was still the leader. Its log gets records that no leader wrote.',
  source: 'analogous to KAFKA-6082',
  fault: 'a leader is deposed while it decides',
  topology: { controllers: 3 },
  invariants: [
    'S2 only the leader appends',
    // If the real leader has also appended a record at that offset.
    'S2 followers copy their leader',
    'S2 log matching',
    'S6 election safety',
    'S1 committed by a majority',
    'S7 metadata matching',
    'assertions of the broker hold',
  ],
  replace: () => ({ quorum: { mayAppend: () => true } }),
}
