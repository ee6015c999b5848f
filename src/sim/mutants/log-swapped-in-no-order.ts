/** The cleaner renames segment files without syncing the directory between the renames. */

import type { Mutant } from './mutant.ts'

export const swappedInNoOrder: Mutant = {
  name: 'log-swapped-in-no-order',
  story:
    'The cleaner swaps segments with renames and does not sync between them. If the file system reorders the renames, a crash leaves neither the old segments nor the new one.',
  source: 'constructed',
  fault: 'a power loss while segments are replaced',
  invariants: [
    'S20 a damaged log is recovered',
    'S20 files are durable when they count',
    'S19 compaction',
    'S20 checkpoints are true',
    'S20 storage refinement',
    'S1 acknowledged records survive',
  ],
  replace: () => ({
    log: {
      swapSteps: ['checkpoint', 'sync-cleaned', 'name-as-swap', 'set-old-aside', 'name-as-segment', 'sync-names'],
    },
  }),
}
