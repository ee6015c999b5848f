/** A voter starts an election without a pre-vote. */

import type { Mutant } from './mutant.ts'

export const epochsWithoutEnd: Mutant = {
  name: 'kip-996-epochs-without-end',
  story:
    'A voter that receives no messages keeps starting elections with higher epochs. The other voters do receive its requests, so every leader is deposed.',
  source: 'KIP-996',
  fault: 'a voter that can send but not receive',
  topology: { controllers: 3 },
  invariants: ['S6 votes follow the rules', 'L3 the quorum has a leader and keeps it', 'L2 everything is answered'],
  replace: () => ({ quorum: { asksBeforeStanding: false } }),
}
