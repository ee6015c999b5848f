import { releasedBy } from '../../../workloads/checker/releases.ts'
import { guarantee } from '../invariant.ts'

export const deletionsReachEveryReplica = guarantee('S19 deletions reach every replica', {
  statement:
    'A follower that has a record also receives the tombstone or marker that ends it, unless it was in sync when that was removed.',
  source: 'Kafka documentation, delete.retention.ms',
  on: {
    SegmentsCleaned: (_, { replica }) => (replica.log?.replicationFactor ?? 1) > 1 || undefined,
    DeletionMissed(_, { replica: { log, node, name }, what, offset, keptOffset }) {
      const cleanings = releasedBy(log?.releases ?? [], 'compaction')
      if (cleanings.some(({ missed }) => missed.some((one) => one.offset === offset))) return true
      const message = `${node.name} keeps offset ${keptOffset} of ${name} forever: the ${what} at ${offset} was removed before this replica fetched it`
      return { message, offset }
    },
  },
})
