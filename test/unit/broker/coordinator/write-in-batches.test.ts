import { expect, test } from 'vitest'
import type { ShardLog } from '../../../../src/broker/coordinator/shard.ts'
import { writeInBatches } from '../../../../src/broker/coordinator/write-in-batches.ts'

const tombstones = (count: number) => Array.from({ length: count }, () => ({ key: new Uint8Array(6), value: null }))

test.each([
  [5, 0, [4, 1]],
  [1, 3, [4]],
  [2, 3, [2, 3]],
  [0, 3, [3]],
])('%i records and %i atomic ones are written in batches of %j, if four fit in one', (count, atomic, expected) => {
  const sizes: number[] = []
  const log: ShardLog = {
    name: '__consumer_offsets-0',
    leaderEpoch: 0,
    batchBytesMax: 181,
    isCommitted: () => false,
    write: (records) => sizes.push([...records].length) > 0,
    writeMarker: () => undefined,
    whenCommitted: () => undefined,
  }
  writeInBatches(log, tombstones(count), () => undefined, tombstones(atomic))
  expect(sizes).toEqual(expected)
})
