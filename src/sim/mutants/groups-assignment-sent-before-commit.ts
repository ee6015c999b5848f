/** Members of a classic group receive an assignment before it is committed. */

import type { Mutant } from './mutant.ts'

export const assignmentSentBeforeItIsCommitted: Mutant = {
  name: 'groups-assignment-sent-before-commit',
  story:
    'Members receive their assignment before it is replicated. If the coordinator then crashes, its successor does not know the assignment and gives the partitions to other members in the same generation.',
  source: 'constructed',
  fault: 'none: a response on the wire shows it',
  topology: { controllers: 1, brokers: 3 },
  invariants: ['S16 one partition has one owner'],
  replace: () => ({ groups: { tellsCommittedOnly: false } }),
}
