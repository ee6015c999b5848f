/** The leader stores a voter's new address without connecting to it. */

import type { Mutant } from './mutant.ts'

export const voterAddressNeverTried: Mutant = {
  name: 'kafka-20661-voter-address-never-tried',
  story:
    'Voters report addresses at which nobody can reach them, and the leader stores those. They keep fetching from it, so all seems well until it fails. Then no candidate can ask for votes.',
  source: 'KAFKA-20661',
  fault: 'a voter reports another address',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 voters change as requested'],
  replace: () => ({ controller: { probesMovedVoters: false } }),
}
