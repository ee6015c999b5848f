/** A coordinator responds before its write is committed. */

import type { Mutant } from './mutant.ts'

export const aCommitOnOneReplica: Mutant = {
  name: 'coordinator-responds-before-commit',
  story:
    'An offset commit is acknowledged before it is replicated. If the coordinator then crashes, the group resumes from an older offset.',
  source: 'constructed',
  fault: 'none: a response on the wire shows it',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S16 errors have a cause',
    'S17 committed positions stay',
    'S16 one partition has one owner',
    'S16 members hear what is on record',
    // Transaction coordinators have the same rule.
    'S12 responses agree with the transaction state',
  ],
  replace: () => ({ coordinator: { isCommitted: () => true } }),
}
