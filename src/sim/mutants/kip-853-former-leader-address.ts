/** The address of the last known leader overrides the voter set, even after its epoch. */

import type { Mutant } from './mutant.ts'

export const formerLeaderAddress: Mutant = {
  name: 'kip-853-former-leader-address',
  story:
    'The leader moves to another address, and its successor goes on calling the old one. When the third voter fails, the two that are left elect nobody.',
  source: 'KIP-853',
  fault: 'the leader moves, and later another voter fails',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 voters are called at their addresses', 'L3 the quorum has a leader and keeps it'],
  replace: () => ({ quorum: { isLeaderAddressValid: () => true } }),
}
