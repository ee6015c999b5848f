/** M79: a partition is given to its next owner before the last one has given it back. */

import type { Mutant } from './mutant.ts'

export const givenBeforeItIsGivenBack: Mutant = {
  name: 'kip-848-given-before-it-is-given-back',
  story:
    'A new member gets its partitions before their previous owner has revoked them. Both members process the same records.',
  source: 'KIP-848; KAFKA-14639',
  fault: 'a member that joins',
  invariants: ['S16 assigned partitions have one owner'],
  replace: (rules) => ({ ...rules, groups: { ...rules.groups, isFree: () => true } }),
}
