import { expect, test } from 'vitest'
import type { Finding } from '../../../../src/workloads/checker/anomalies.ts'
import { isExplainedBy } from '../../../../src/workloads/checker/repeated-batches.ts'

const repeated = [{ key: 'orders-0', firstOffset: 10, secondOffset: 30, recordCount: 2 }]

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
