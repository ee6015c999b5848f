/** A mirror resumes by counting the records in the target. */

import type { Mutant } from './mutant.ts'

export const resumedByCounting: Mutant = {
  name: 'kip-382-resumed-by-counting',
  story:
    'After a restart a mirror takes whatever lies behind its last saved offset for its own copies. For each record that somebody else wrote there, or that is there twice, it leaves one out.',
  source: 'KIP-382; constructed, not shipped',
  fault: 'a mirror that is killed, and a record in the copy that it does not expect',
  topology: { services: ['mirror'] },
  invariants: ['mirrored records keep their order', 'the mirror catches up'],
  replace: (rules) => ({ ...rules, mirror: { ...rules.mirror, isCopy: () => true } }),
}
