/** Markers are not fenced by the coordinator epoch. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const markerOfAReplacedCoordinator: Mutant = {
  name: 'kip-98-marker-of-a-replaced-coordinator',
  story:
    'A partition accepts a marker from a coordinator that has been replaced. The marker ends a later transaction of the same producer.',
  source: 'KIP-98',
  fault: 'none: a marker of an earlier coordinator arrives late',
  topology: withLateRequests(1),
  invariants: ['S15 fencing', 'S12 transactions are atomic'],
  replace: () => ({ log: { isCoordinatorFenced: () => false } }),
}
