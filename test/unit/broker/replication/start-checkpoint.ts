/** The checkpoint of start offsets for a partition without a log directory. It is always up to date. */

import type { PartitionSurroundings } from '../../../../src/broker/replication/partition-surroundings.ts'

export const directory: PartitionSurroundings['directory'] = {
  checkpointedStart: (log) => log.startOffset,
  checkpointStart: (_, done) => done(undefined),
  haltUnlessFull: () => undefined,
}
