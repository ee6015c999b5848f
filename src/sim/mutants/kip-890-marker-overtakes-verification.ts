/** A verification stays valid after a marker. */

import type { Mutant } from './mutant.ts'
import { withLateRequests } from './topologies.ts'

export const markerOvertakesVerification: Mutant = {
  name: 'kip-890-marker-overtakes-verification',
  story:
    'A marker is appended between the verification of a batch and its append. The batch then opens a transaction that never ends.',
  source: 'KIP-890',
  fault: 'a transaction ends during a verification',
  topology: withLateRequests(3),
  invariants: ['S14 no orphaned transactions', 'assertions of the broker hold'],
  replace: () => ({ log: { guardSurvivesMarker: () => true } }),
}
