import { expect, test } from 'vitest'
import { RatioIntervals } from '../../../../src/bench/figures/ratio-interval.ts'

const intervals = new RatioIntervals()
const counting = (length: number) => Array.from({ length }, (_, index) => index + 1)

test('three runs on each side give no interval, and four give the whole range', () => {
  expect(intervals.of([1, 2, 4], [1, 2, 4])).toBeUndefined()
  expect(intervals.of([], [1, 2, 4])).toBeUndefined()
  expect(intervals.of([1, 2, 4, 8], [2, 4, 8, 16])).toEqual({ median: 2, low: 0.25, high: 16, confidence: 1 - 2 / 70 })
})

// The critical values of the two-sided Mann-Whitney test at 5 %.
test.for([
  [3, 5, 0],
  [5, 5, 2],
  [6, 9, 10],
  [10, 10, 23],
  [20, 20, 127],
] as const)('samples of %i and %i drop %i ratios at each end', ([m, n, dropped]) => {
  // The ratios are distinct powers of two: 2^-(m*n - 1) to 2^0.
  const before = counting(m).map((index) => 2 ** (index - 1))
  const after = counting(n).map((index) => 2 ** (-m * (index - 1)))
  const { low, high } = intervals.of(before, after)!
  expect([Math.log2(low), Math.log2(1 / high)]).toEqual([dropped + 1 - m * n, dropped])
})

test('the confidence is the share of all orderings whose interval contains the true ratio', () => {
  const values = counting(11)
  const splits = counting(2 ** 11)
    .map((bits) => values.filter((_, index) => (bits >> index) & 1))
    .filter(({ length }) => length === 5)
    .map(
      (before) =>
        intervals.of(
          before,
          values.filter((value) => !before.includes(value)),
        )!,
    )
  const share = splits.filter(({ low, high }) => low <= 1 && high >= 1).length / splits.length
  expect(share).toBeGreaterThanOrEqual(0.95)
  expect(splits[0]!.confidence).toBeCloseTo(share, 12)
})
