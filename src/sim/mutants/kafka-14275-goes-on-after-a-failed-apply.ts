/** A controller keeps running after it fails to apply a record. */

import type { Mutant } from './mutant.ts'

export const goesOnAfterAFailedApply: Mutant = {
  name: 'kafka-14275-goes-on-after-a-failed-apply',
  story:
    'A standby controller skips a record that it cannot apply. When it is elected, it makes decisions on a state that no other node has.',
  source: 'KAFKA-14275',
  fault: 'a record that cannot be applied at one node, which is elected later',
  topology: { controllers: 3 },
  invariants: [
    'S7 failed applies are fatal',
    'S7 metadata matching',
    'S21 ISRs and ELRs are well-formed',
    'L4 brokers are unfenced and metadata converges',
    'assertions of the broker hold',
    'L2 everything is answered',
    'S21 brokers are fenced and unfenced for a reason',
    'S21 leaders are elected by the rules',
    'S21 ISRs change for a reason',
    'S21 heartbeats get their due',
    'S32 topic changes',
  ],
  replace: () => ({ controller: { afterFailedApply: () => 'go-on' } }),
}
