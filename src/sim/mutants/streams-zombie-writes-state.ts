/** A processor ignores other writers of its changelog. */

import type { Mutant } from './mutant.ts'

export const zombieWritesState: Mutant = {
  name: 'streams-zombie-writes-state',
  story:
    'A processor loses its partition and keeps writing to the changelog. Its stale rows and checkpoint replace those of the new owner.',
  source: 'a known hazard of stream processing without transactions',
  fault: 'a processor that is paused or cut off for longer than its session',
  topology: { controllers: 1, brokers: 1, services: ['processors'] },
  invariants: ['checkpoints follow their output', 'a table equals the fold of its log', 'services do not throw'],
  replace: () => ({ streams: { isUninterrupted: () => true } }),
}
