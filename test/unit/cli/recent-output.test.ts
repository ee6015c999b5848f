import { expect, test } from 'vitest'
import { RecentOutput } from '../../../src/cli/kafka/records/recent-output.ts'
import type { ConsumedRecord } from '../../../src/client/fetched-records.ts'

const record = (partition: number, offset: number) => ({ topic: 'orders', partition, offset }) as ConsumedRecord

test('the recent output covers the last MiB, and little more', () => {
  const recent = new RecentOutput()
  recent.add([record(1, 7)], 1024)
  for (let offset = 0; offset < 1000; offset++) recent.add([record(0, offset)], 1024)
  expect(recent.starts()).toEqual([record(1, 7), record(0, 0)])
  for (let offset = 1000; offset < 5000; offset++) recent.add([record(0, offset)], 1024)
  const [only, ...others] = recent.starts()
  expect(others).toEqual([])
  expect(5000 - only!.offset).toBeGreaterThanOrEqual(1024)
  expect(5000 - only!.offset).toBeLessThan(1024 + 16)
})
