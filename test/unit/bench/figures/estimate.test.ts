import { expect, test } from 'vitest'
import { estimateOf, marginOf, meansOfRounds } from '../../../../src/bench/figures/estimate.ts'
import { Histogram } from '../../../../src/bench/figures/histogram.ts'
import { latencyFiguresOf } from '../../../../src/bench/figures/latency-figures.ts'

test('uncorrelated runs get Student’s interval of their logarithms, with the allowance for stopping', () => {
  // The standard deviation is 0.1155, and the quantile for three degrees of freedom is 3.182.
  const { median, low, high } = estimateOf([0.1, -0.1, 0.1, -0.1].map(Math.exp))
  expect([median, Math.log(low), Math.log(high)]).toEqual(
    [1, -1.2 * 0.1837, 1.2 * 0.1837].map((each) => expect.closeTo(each, 4)),
  )
})

test('the same runs get a wider interval if they drift', () => {
  const drifting = marginOf(estimateOf([90, 94, 98, 102, 106, 110]))
  expect(drifting).toBeGreaterThan(2 * marginOf(estimateOf([90, 106, 98, 110, 94, 102])))
})

test('one stall in eight rounds does not decide the estimate', () => {
  const estimate = estimateOf([100, 102, 98, 10, 101, 99, 103, 100])
  expect(estimate.median).toBeCloseTo(100, 0)
  expect(marginOf(estimate)).toBeLessThan(0.05)
})

test('a run of zero gives no interval', () => {
  expect(estimateOf([0, 10, 20])).toEqual({ median: 10, low: 0, high: 20, confidence: 0 })
})

test('the mean of all points uses the further rounds of a point, without giving that point more weight', () => {
  expect(
    meansOfRounds([
      [1, 1],
      [2, 9, 8, 9],
    ]),
  ).toEqual([expect.closeTo(2), expect.closeTo(3)])
})

test('a stall in one round widens the interval of the 99th percentile, but not that of the median', () => {
  const round = (stalled: number) => {
    const histogram = new Histogram()
    for (let sample = 0; sample < 1_000; sample++) histogram.record(sample < stalled ? 50_000 : 100 + (sample % 100))
    return histogram.data()
  }
  const { percentiles } = latencyFiguresOf([0, 30, 0, 0].map(round))
  expect(percentiles.find(({ name }) => name === 'p99')).toMatchObject({ us: 199, highUs: 50_000 })
  expect(percentiles.find(({ name }) => name === 'p50')!.highUs).toBeLessThan(160)
})

test('a percentile that one stalled round decides has an interval down to that of the other rounds', () => {
  const round = (stepUs: number) => {
    const histogram = new Histogram()
    for (let sample = 1; sample <= 1_000; sample++) histogram.record(sample * stepUs)
    return histogram.data()
  }
  const p99 = (...steps: number[]) => latencyFiguresOf(steps.map(round)).percentiles.find(({ name }) => name === 'p99')!
  expect(p99(10, 10, 900, 10).us).toBeGreaterThan(800_000)
  expect(p99(10, 10, 900, 10).lowUs).toBeLessThanOrEqual(10_000)
  expect(p99(900, 900, 900, 900).lowUs).toBeGreaterThan(800_000)
})
