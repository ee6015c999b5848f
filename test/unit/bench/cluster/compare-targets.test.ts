import { expect, test } from 'vitest'
import { compareTargets } from '../../../../src/bench/cluster/compare-targets.ts'
import { throughputOf } from '../../../support/bench-results.ts'

test('targets are compared round by round, so that a slow minute affects both', () => {
  const results = [throughputOf('one', [200, 20, 204, 196, 100]), throughputOf('other', [100, 10, 100, 100, 50])]
  const ratio = { median: expect.closeTo(2), low: expect.closeTo(2, 1), high: expect.closeTo(2, 1) }
  expect(compareTargets(results, 'one', 'other')).toMatchObject([{ what: 'produce', ratio, difference: 'faster' }])
})

test('runs whose rounds do not line up give no ratio', () => {
  expect(compareTargets([throughputOf('one', [1, 2, 3]), throughputOf('other', [1, 1])], 'one', 'other')).toEqual([])
})
