/** A node counts as a voter whatever its directory is. */

import type { Mutant } from './mutant.ts'

export const voterKnownById: Mutant = {
  name: 'kip-853-voter-known-by-id',
  story:
    'A controller of a dynamic quorum returns with an empty disk, and takes requests to its former directory for its own. It votes for candidates that lack what it had acknowledged.',
  source: 'KIP-853',
  fault: 'a voter returns with an empty disk during an election',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 nodes follow the voters in their logs', 'S6 votes follow the rules', 'S1 committed by a majority'],
  replace: () => ({ quorum: { isSameDirectory: () => true } }),
}
