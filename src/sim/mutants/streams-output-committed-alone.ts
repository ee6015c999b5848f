/** An exactly-once processor commits its output and its checkpoint in two transactions. */

import type { Mutant } from './mutant.ts'

export const outputCommittedAlone: Mutant = {
  name: 'streams-output-committed-alone',
  story:
    'An exactly-once processor commits its output, and crashes or is fenced before it commits the checkpoint. The next owner processes the same input, so the output is committed twice.',
  source: 'KIP-129',
  fault: 'a crash or a rebalance right after a commit',
  topology: { controllers: 1, brokers: 1, services: ['processors'] },
  invariants: ['output commits with its checkpoint', 'output is committed exactly once'],
  replace: () => ({ streams: { commitsAtomically: false } }),
}
