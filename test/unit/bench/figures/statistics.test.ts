import { expect, test } from 'vitest'
import { estimateOf } from '../../../../src/bench/figures/estimate.ts'
import { differenceOf, medianOf, summaryOf } from '../../../../src/bench/figures/statistics.ts'

test('the median is the middle value, or lies between the two middle values', () => {
  expect(medianOf([9, 1, 5])).toBe(5)
  expect(medianOf([9, 1, 5, 7])).toBe(6)
  expect(medianOf([3])).toBe(3)
})

test('a summary has the median and the spread, and keeps the runs in their order', () => {
  expect(summaryOf([20, 10, 90])).toEqual({ median: 20, low: 10, high: 90, runs: [20, 10, 90] })
})

test('an interval that spans 1 means no difference, and any other says which side is faster', () => {
  expect(differenceOf(estimateOf([0.8, 1.3, 0.9, 1.25, 1.1]))).toBe('no difference')
  expect(differenceOf(estimateOf([1.2, 1.3, 1.2, 1.25, 1.1]))).toBe('faster')
  expect(differenceOf(estimateOf([0.5, 0.7, 0.6, 0.8, 0.6]))).toBe('slower')
})

test('two runs are too few for a verdict', () => {
  expect(differenceOf(estimateOf([2, 2.1]))).toBe('too few runs')
})
