import { expect, test } from 'vitest'
import { partitionOfId } from '../../../src/broker/coordinator/partition-of-id.ts'
import { probeIds } from '../../../src/verify/probe-ids.ts'

test('every partition of an internal topic gets an id, whatever their number', () => {
  for (const count of [...Array(130).keys(), 961, 1024]) {
    const ids = probeIds(count)
    expect(ids.size).toBe(count)
    expect([...ids].filter(([partition, id]) => partitionOfId(id, count) !== partition)).toEqual([])
  }
})
