import { expect, test } from 'vitest'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { ReadPartition } from '../../../../src/sim/model/clients/read-partition.ts'

test.each([
  { committedEpoch: undefined, leaderEpoch: 3, offsets: [] },
  { committedEpoch: 3, leaderEpoch: 3, offsets: [] },
  { committedEpoch: 3, leaderEpoch: -1, offsets: [] },
  { committedEpoch: 4, leaderEpoch: 3, offsets: [10] },
])('a position that is out of range is kept only if the leader is deposed: %j', (example) => {
  const read = new ReadPartition('orders', 0, 10, example.committedEpoch)
  read.applyFailure(errorCode.OFFSET_OUT_OF_RANGE, example.leaderEpoch, 0, { autoOffsetReset: 'earliest' } as never)
  expect(read.offsets).toEqual(example.offsets)
})

test('a fetch that waited for its connection does not cancel an offset reset that began meanwhile', () => {
  const read = new ReadPartition('orders', 0, 10, 4)
  const beforeReset = read.nextFetch
  read.applyFailure(errorCode.OFFSET_OUT_OF_RANGE, 3, 0, { autoOffsetReset: 'earliest' } as never)
  read.applyFetch(10, -1, beforeReset)
  expect(read.isSeeking).toBe(true)
  read.applyFetch(10, -1, read.nextFetch)
  expect(read.isSeeking).toBe(false)
})
