/** A mirror takes a new producer id at each start. */

import type { Mutant } from './mutant.ts'

export const mirrorFencesNobody: Mutant = {
  name: 'kip-382-mirror-fences-nobody',
  story:
    'A restarted mirror writes with a new producer id, so the target still accepts the late requests of the one before it. They repeat records after newer ones, and the older value wins in a compacted copy.',
  source: 'KIP-382',
  fault: 'a mirror that is killed, or whose write times out',
  topology: { services: ['mirror'] },
  invariants: ['a mirror fences its predecessors', 'the last copies are in order'],
  replace: () => ({ mirror: { keepsProducerId: false } }),
}
