/** A mirror resumes by counting the records in the target. */

import type { Mutant } from './mutant.ts'

export const resumedByCounting: Mutant = {
  name: 'kip-382-resumed-by-counting',
  story:
    'After a restart, a mirror assumes that every record after its last saved offset is one of its own copies. It skips one source record for each duplicate or foreign record there.',
  source: 'KIP-382',
  fault: 'a mirror that is killed, and a record in the copy that it does not expect',
  topology: { services: ['mirror'] },
  invariants: ['mirrored records keep their order', 'the mirror catches up'],
  replace: () => ({ mirror: { isCopy: () => true } }),
}
