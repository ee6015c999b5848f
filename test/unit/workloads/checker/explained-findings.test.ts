import { expect, test } from 'vitest'
import type { Finding } from '../../../../src/workloads/checker/anomalies.ts'
import { isExplainedBy } from '../../../../src/workloads/checker/explained-findings.ts'
import { deletion } from './scenario.ts'

const repeated = [
  { ...deletion('orders-0', 0, 20), storedAgain: [{ firstOffset: 10, secondOffset: 30, recordCount: 2 }] },
]

test.each([
  ['duplicate', 'orders-0', [11, 31], true],
  ['duplicate', 'orders-0', [10, 31], false],
  ['duplicate', 'orders-0', [12, 32], false],
  ['duplicate', 'orders-0', [11, 31, 40], false],
  ['duplicate', 'orders-1', [11, 31], false],
  ['int-nonmonotonic-send', 'orders-0', [31, 12], true],
  ['int-nonmonotonic-send', 'orders-0', [31, 9], false],
  ['int-nonmonotonic-send', 'orders-0', [32, 12], false],
  ['nonmonotonic-send', 'orders-0', [31, 12], false],
] as const)('a batch repeated after its deletion explains %s in %s at %j: %s', (anomaly, key, offsets, expected) => {
  const finding: Finding = { anomaly, key, offsets, message: '', operations: [], values: [] }
  expect(isExplainedBy(repeated, finding)).toBe(expected)
})

test('a missed tombstone explains the return of its own row only', () => {
  const range = { key: 'rows-0', fromOffset: 0, endOffset: 9, atTimeUs: 0 }
  const cleaning = {
    reason: 'compaction' as const,
    ...range,
    includesDeletions: true,
    mayRemove: () => true,
    missed: [{ offset: 4, keptValue: 'a' }],
  }
  const explains = (value: string) =>
    isExplainedBy([cleaning], { anomaly: 'row-went-back', key: 'rows-0', values: ['deletion', value], offsets: [4] })
  expect([explains('a'), explains('b')]).toEqual([true, false])
})

test('a third copy needs an explanation of its own', () => {
  const finding = { anomaly: 'duplicate', key: 'orders-0', values: [], offsets: [10, 30, 40] }
  const third = {
    ...deletion('orders-0', 20, 35),
    storedAgain: [{ firstOffset: 30, secondOffset: 40, recordCount: 2 }],
  }
  expect([isExplainedBy(repeated, finding), isExplainedBy([...repeated, third], finding)]).toEqual([false, true])
})
