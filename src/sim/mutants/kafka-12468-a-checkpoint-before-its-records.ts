/** A mirror translates offsets that it has not copied yet. */

import type { Mutant } from './mutant.ts'

export const aCheckpointBeforeItsRecords: Mutant = {
  name: 'kafka-12468-a-checkpoint-before-its-records',
  story:
    "A mirror translates a group's offset by extrapolating from the last record that it copied. If the group is ahead of the mirror, the checkpoint points beyond the end of the copy, and the group's lag is negative.",
  source: 'KAFKA-12468',
  fault: 'a group that reads while the mirror is behind',
  topology: { services: ['mirror'] },
  invariants: ['checkpoints follow their records', 'translated offsets skip nothing'],
  replace: () => ({ mirror: { translate: (run, upstream) => run.downstream + upstream - run.upstream } }),
}
