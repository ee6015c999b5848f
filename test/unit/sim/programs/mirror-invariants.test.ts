import { expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { encodeCheckpoint } from '../../../../src/services/mirror/records.ts'
import { checkpointsFollowRecords } from '../../../../src/sim/programs/mirror/checkpoints-follow-records.ts'
import {
  orderProblem,
  overtaken,
  repeated,
  skippedBackward,
  skippedForward,
  staleProblem,
} from '../../../../src/sim/programs/mirror/invariants.ts'
import { batch, logName, orders } from '../invariants/judge.ts'

const log = (values: string) => values.split(' ').map((value, offset) => ({ offset, value, rest: '' }))
const logs = (copy: string) => ({ original: log('a b c'), copy: log(copy) })

test('a copy may repeat records and hold foreign ones', () => {
  expect(orderProblem(logs('a b foreign a b c'))).toBeUndefined()
})

test.each(['a c b', 'a c', 'b c', 'a b c d'])('the copy "%s" of "a b c" is wrong', (copy) => {
  expect(orderProblem(logs(copy))).toMatch(/; expected /)
})

test('a copy with another key, time or header is wrong', () => {
  expect(orderProblem({ original: log('a'), copy: [{ offset: 0, value: 'a', rest: '7' }] })).toMatch(/in place of/)
})

test('a repeated record must be followed by all later ones', () => {
  expect(staleProblem(logs('a b c a b c'))).toBeUndefined()
  expect(staleProblem(logs('a b c a b'))).toBe('offset 4 repeats b after the last copy of c')
  expect(staleProblem(logs('a b a c'))).toBe('offset 2 repeats a after the last copy of b')
})

test('a translation must not skip a record that has no copy ahead of it', () => {
  expect(skippedForward(logs('a b a b c'), 1, 3)).toBeUndefined()
  expect(skippedForward(logs('a b a b c'), 1, 4)?.value).toBe('b')
  expect(skippedBackward(logs('a a b c'), 2, 1)).toBeUndefined()
  expect(skippedBackward(logs('a a b c'), 2, 2)?.value).toBe('b')
})

test('a translation skips a record at once if the copy has passed it, but not while it may be copied again', () => {
  expect(overtaken(logs('a b'), 1, 2)?.value).toBe('b')
  expect(overtaken(logs('a b foreign'), 1, 3)?.value).toBe('b')
  expect(overtaken(logs('a b'), 2, 2)).toBeUndefined()
  expect(overtaken(logs('a b c a b'), 2, 5)).toBeUndefined()
  expect(overtaken(logs('a b c a b'), 0, 3)).toBeUndefined()
})

test('a record that is copied back to the source is found', () => {
  expect(['a b', 'a b a', 'a foreign'].map((values) => repeated(log(values))?.offset)).toEqual([undefined, 2, 1])
})

test('a checkpoint may refer to a batch that a recovery found after a crash during its append', () => {
  const cluster = new ObservedCluster({ invariants: [checkpointsFollowRecords] })
  cluster.filesOf(1).set(logName(orders, 0), batch({ at: 0 }))
  const found = { startOffset: 0, endOffset: 1, recovered: true, truncatedBytes: 0 }
  cluster.trace(1, { type: 'LogLoaded', partition: orders, ...found })
  const commit = { group: 'billing', topic: 'orders', partition: 0, upstream: 1, metadata: '', targetId: ZERO_UUID }
  for (const [baseOffset, downstream] of [1, 2].entries()) {
    const records = [{ ...encodeCheckpoint({ ...commit, downstream }), timestamp: 0 }]
    cluster.appendBatch(1, 'source.checkpoints.internal-0', encodeBatch({ baseOffset, records }, crc32c))
  }
  expect(cluster.violations).toEqual([expect.stringContaining('at offset 2 of orders-0, which ends at 1')])
})
