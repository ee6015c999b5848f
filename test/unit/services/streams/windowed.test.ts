import { expect, test } from 'vitest'
import type { ConsumedRecord } from '../../../../src/client/fetched-records.ts'
import { type WindowOptions, windowed } from '../../../../src/services/streams/windowed.ts'

function run(options: Partial<WindowOptions<number[]>>, times: readonly number[]) {
  const results: string[] = []
  const rows = new Map<string, unknown>()
  const table = {
    get: rows.get.bind(rows),
    set: rows.set.bind(rows),
    delete: rows.delete.bind(rows),
    keys: () => [...rows.keys()].sort(),
  }
  const process = windowed<number[]>({
    sizeMs: 10,
    keyOf: () => 'a:b',
    aggregate: (seen, { timestampMs }) => [...(seen ?? []), timestampMs],
    onClose: ({ key, startMs, endMs, value }) => results.push(`${key} [${startMs}, ${endMs}) ${value}`),
    onLate: ({ timestampMs }) => results.push(`late ${timestampMs}`),
    ...options,
  })
  for (const timestampMs of times) process({ timestampMs } as ConsumedRecord, { table, emit: () => undefined })
  return { results, keys: table.keys() }
}

test('a window includes its start, excludes its end, and leaves the table when it closes', () => {
  expect(run({}, [0, 9, 10, 9])).toEqual({ results: ['a:b [0, 10) 0,9', 'late 9'], keys: ['10:a:b', 'stream-time'] })
})

test('a window accepts records until its grace period ends', () => {
  expect(run({ graceMs: 3 }, [12, 1, 13, 2]).results).toEqual(['a:b [0, 10) 1', 'late 2'])
})

test('a record counts in each hopping window that is open, and windows close in time order', () => {
  expect(run({ advanceMs: 5 }, [1, 11, 6, 99]).results).toEqual([
    'a:b [-5, 5) 1',
    'a:b [0, 10) 1',
    'a:b [5, 15) 11,6',
    'a:b [10, 20) 11',
  ])
})

test.for([
  { sizeMs: 0 },
  { advanceMs: 11 },
  { graceMs: -1 },
  { sizeMs: 1e9, advanceMs: 1 },
  { timeOf: () => Number.NaN },
])('%o is rejected', (options) => {
  expect(() => run(options, [1])).toThrow(TypeError)
})
