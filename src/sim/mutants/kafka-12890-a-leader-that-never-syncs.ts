/** A member that never sends SyncGroup is not removed. */

import type { Mutant } from './mutant.ts'

export const aLeaderThatNeverSyncs: Mutant = {
  name: 'kafka-12890-a-leader-that-never-syncs',
  story:
    'The group leader receives its JoinGroup response and never sends SyncGroup. The other members get no partitions for as long as its session lasts.',
  source: 'KAFKA-12890',
  fault: 'the group leader crashes or pauses between two requests',
  topology: { controllers: 1, brokers: 1, workloads: ['order-processing'] },
  invariants: ['L6 groups get stable'],
  replace: () => ({ groups: { removesWhoNeverSyncs: false } }),
}
