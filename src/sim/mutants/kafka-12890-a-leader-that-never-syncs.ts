/** M81: nobody is removed for not asking for its assignment. */

import type { Mutant } from './mutant.ts'

export const aLeaderThatNeverSyncs: Mutant = {
  name: 'kafka-12890-a-leader-that-never-syncs',
  story:
    'The member that is to share the partitions out is told so, and never answers. Nobody else has anything to read for as long as its session lasts.',
  source: 'KAFKA-12890',
  fault: 'a leader that falls, or is held up, between two requests',
  topology: { controllers: 1, brokers: 1, workloads: ['order-processing'] },
  invariants: ['L6 groups get stable'],
  replace: (rules) => ({ ...rules, groups: { ...rules.groups, removesWhoNeverSyncs: false } }),
}
