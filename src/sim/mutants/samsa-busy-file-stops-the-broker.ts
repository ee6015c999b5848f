/** A rename or a removal is tried only once. */

import type { Mutant } from './mutant.ts'

export const busyFileStopsTheBroker: Mutant = {
  name: 'samsa-busy-file-stops-the-broker',
  story:
    'A virus scanner holds a new file for a moment, so Windows refuses to rename it. The broker takes that for a failed disk and stops.',
  source: 'a bug that samsa had',
  fault: 'another program holds a file',
  invariants: ['S20 problems have a cause', 'the broker starts on what it left'],
  replace: () => ({ log: { busyWaitMs: 0 } }),
}
