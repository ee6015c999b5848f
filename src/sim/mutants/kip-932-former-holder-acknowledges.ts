/** A leader checks that a record is locked, but not for whom. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const formerHolderAcknowledges: Mutant = {
  name: 'kip-932-former-holder-acknowledges',
  story:
    'A slow member acknowledges a record that has gone to another member since. It ends a lock that is not its own.',
  source: 'KIP-932',
  fault: 'none: a member that outlasts its lock',
  topology: withQueues(1),
  invariants: ['S60 a record has one holder'],
  replace: () => ({ queues: { mayAcknowledge: () => true } }),
}
