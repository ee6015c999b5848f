import { expect, test } from 'vitest'
import { Batch } from '../../../../../src/sim/facts/batch.ts'
import type { DiskView } from '../../../../../src/sim/facts/disk-view.ts'
import type { DiskSegment } from '../../../../../src/sim/facts/log-files.ts'
import { epochCheckpointProblem } from '../../../../../src/sim/invariants/disk/derived-files.ts'
import type { Replica } from '../../../../../src/sim/model/nodes/node.ts'
import { batch } from '../judge.ts'

/** A power loss has kept the epochs of a deletion below offset 3, but not its log start offset. */
function problemWith(firstStored: number) {
  const batches = [0, 1, 2, 3, 4].map((at) => new Batch(batch({ at, leaderEpoch: 0 })))
  const replica = {
    name: 'orders-0',
    batches,
    startOffset: 0,
    checkpointedStart: 0,
    endOffset: 5,
    flushedEnd: 5,
    cleanedEnd: 4,
    batchesBetween: (from: number) => batches.slice(from),
  }
  const disk = { decoded: () => [{ epoch: 0, startOffset: 3 }] }
  const segments = [{ baseOffset: 0, batches: batches.slice(firstStored) }]
  return epochCheckpointProblem(
    disk as unknown as DiskView,
    replica as unknown as Replica,
    segments as unknown as DiskSegment[],
  )
}

test('an epoch may begin after the log start only if compaction has left no record between the two', () => {
  expect(problemWith(3)).toBeUndefined()
  expect(problemWith(2)).toContain('epoch 0 starts at 3')
})
