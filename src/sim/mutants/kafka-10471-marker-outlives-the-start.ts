/** The clean-shutdown marker is removed after loading, and the removal is not synced. */

import type { Mutant } from './mutant.ts'

export const markerOutlivesTheStart: Mutant = {
  name: 'kafka-10471-marker-outlives-the-start',
  story:
    'The clean-shutdown marker is deleted only after the logs are loaded, and the deletion is not synced. After a crash, the next start sees the marker and trusts torn files.',
  source: 'analogous to KAFKA-10471',
  fault: 'a clean stop, then a power loss',
  invariants: [
    'S20 checkpoints are true',
    'S20 storage refinement',
    'S1 acknowledged records survive',
    'S5 consistent read',
  ],
  replace: () => ({ log: { startSteps: ['load-logs', 'remove-marker'] } }),
}
