/** A new registry writer relies on the election alone. */

import type { Mutant } from './mutant.ts'

export const oldWriterNotFenced: Mutant = {
  name: 'registry-old-writer-not-fenced',
  story:
    'A writer is replaced while its write is on the way. Its successor assigns the same id or version, and both writes reach the topic.',
  source: 'KIP-98, zombie fencing',
  fault: 'two instances that both believe they are the writer',
  topology: { services: ['registry'] },
  invariants: [
    'replaced writers are fenced',
    'no id means two schemas',
    'versions are consecutive',
    'acknowledged registrations stay',
    'no incompatible schema is accepted',
  ],
  replace: () => ({ registry: { fencesEarlierWriters: false } }),
}
