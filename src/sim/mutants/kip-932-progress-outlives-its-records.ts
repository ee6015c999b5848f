/** A leader loads the progress in records that its log has lost. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const progressOutlivesItsRecords: Mutant = {
  name: 'kip-932-progress-outlives-its-records',
  story:
    'The only replica of a partition loses unflushed records that a share group has finished. New records get their offsets, and the group never receives them.',
  source: 'a bug that samsa had',
  fault: 'a power loss that takes records, but not the progress in them',
  topology: withQueues(1),
  invariants: ['S62 share progress covers no later records'],
  replace: () => ({ queues: { readsWithEpochs: false } }),
}
