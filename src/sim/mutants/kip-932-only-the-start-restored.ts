/** A leader loads the start offset of a share partition without the states above it. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const onlyTheStartRestored: Mutant = {
  name: 'kip-932-only-the-start-restored',
  story:
    'Records are accepted while an earlier one is still locked. After the state is loaded again, they are delivered a second time.',
  source: 'KIP-932',
  fault: 'a restart, or the departure of all members',
  topology: withQueues(1),
  invariants: ['S67 leaders keep the stored share state'],
  replace: () => ({ queues: { restored: () => [] } }),
}
