/** The share coordinator keeps the first stored state of a record. */

import type { Mutant } from './mutant.ts'
import { withQueues } from './topologies.ts'

export const firstWriteWins: Mutant = {
  name: 'kip-932-first-write-wins',
  story:
    'A record is released, and later accepted. The share coordinator keeps only the release, so the next leader delivers the record again.',
  source: 'KIP-932',
  fault: 'a restart, or the departure of all members',
  topology: withQueues(1),
  invariants: ['S67 share states are stored as requested'],
  replace: () => ({ shareState: { supersedes: () => false } }),
}
