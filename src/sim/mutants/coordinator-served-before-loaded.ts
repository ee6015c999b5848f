/** A coordinator serves groups before it has loaded them. */

import type { Mutant } from './mutant.ts'

export const servedBeforeLoaded: Mutant = {
  name: 'coordinator-served-before-loaded',
  story:
    'A new coordinator serves requests while it is still loading committed offsets. Consumers find no offset and restart from the beginning of their partitions.',
  source: 'constructed',
  fault: 'a coordinator restarts or fails over',
  topology: { controllers: 1, brokers: 3 },
  invariants: [
    'S16 groups are described as they are',
    'S16 errors have a cause',
    'S8 member epochs never fall',
    'S17 committed positions stay',
    'S17 dead generations commit nothing',
    'L6 groups get stable',
    'S67 share states are stored as requested',
  ],
  replace: () => ({ coordinator: { waitsForLoading: false } }),
}
