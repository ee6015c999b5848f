/** A coordinator accepts only the current epoch of a member of a share group. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const previousEpochFenced: Mutant = {
  name: 'kip-932-previous-epoch-fenced',
  story: 'The response with a new epoch is lost. The member is fenced, and must give up its partitions and join again.',
  source: 'KIP-932',
  fault: 'none: a heartbeat with the previous epoch',
  topology: withQueues(1),
  invariants: ['S16 errors have a cause'],
  replace: () => ({ shareGroups: { acceptsEpoch: (asked, { epoch }) => asked === epoch } }),
}
