/** The share coordinator writes each change of a state as one record. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const shareStateInOneRecord: Mutant = {
  name: 'samsa-share-state-in-one-record',
  story:
    'An acknowledgement with many ranges does not fit in a batch. The leader loads the state again, and delivers the same records without end.',
  source: 'a bug that samsa had',
  fault: 'none: an acknowledgement that is large for the size limit of the state topic',
  topology: withQueues(1),
  invariants: ['S66 share states of any size are stored'],
  replace: () => ({ shareState: { batchesPerRecord: () => Infinity } }),
}
