/** A coordinator sets and deletes the offsets of a share group that has members. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const resetWithMembers: Mutant = {
  name: 'kip-932-reset-with-members',
  story:
    'The members hold records of the old state while it is replaced. Their work is done twice, or counts for nothing.',
  source: 'KIP-932',
  fault: 'none: a reset of a group that is in use',
  topology: withQueues(1),
  invariants: ['S65 a reset counts at once'],
  replace: () => ({ shareGroups: { mayReset: () => true } }),
}
