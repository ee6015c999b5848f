/** A processor takes a new producer id for each restore. */

import type { Mutant } from './mutant.ts'

export const zombieWritesOutput: Mutant = {
  name: 'streams-zombie-writes-output',
  story:
    'The new owner of a partition writes with a new producer id, so the brokers still accept the output of the previous one. A late duplicate then follows a newer result, and the last record of its key is stale.',
  source: 'a known hazard of stream processing without transactions',
  fault: 'a processor that is killed, paused or cut off',
  topology: { controllers: 1, brokers: 1, services: ['processors'] },
  invariants: ['a processor fences its predecessors', 'the last output of a key is its newest'],
  replace: () => ({ streams: { keepsProducerId: false } }),
}
