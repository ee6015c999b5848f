/** A partition is assigned to its next owner before the previous one has revoked it. */

import type { Mutant } from './mutant.ts'

export const givenBeforeItIsGivenBack: Mutant = {
  name: 'kip-848-given-before-it-is-given-back',
  story:
    'A new member gets its partitions before their previous owner has revoked them. Both members process the same records.',
  source: 'KIP-848',
  fault: 'a member that joins',
  invariants: ['S16 one partition has one owner'],
  replace: () => ({ groups: { isFree: () => true } }),
}
