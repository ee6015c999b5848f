/** A controller takes its settings for the voters, although its directory has belonged to a dynamic quorum. */

import type { Mutant } from './mutant.ts'

export const lostVoterFoundsQuorum: Mutant = {
  name: 'kip-853-lost-voter-founds-quorum',
  story:
    'A controller whose bootstrap servers list only itself loses its metadata log. It takes itself for the only voter, and leads a second quorum with the same cluster id.',
  source: 'KIP-853',
  fault: 'a voter that lists only itself loses its metadata log',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 nodes follow the voters in their logs', 'S6 votes follow the rules', 'S1 committed by a majority'],
  replace: () => ({ quorum: { remembersDynamicQuorum: false } }),
}
