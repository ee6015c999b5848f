import { expect, test } from 'vitest'
import { compareResults, type Measure, type Series } from '../../../../src/bench/cluster/compare-results.ts'

function series(measure: Measure, batchBytes: number, runs: readonly number[], factor = 1): Series {
  const point = {
    shape: { codec: 'none', recordBytes: 100, batchBytes },
    acks: 'all',
    partitions: 1,
    producers: 1,
  } as const
  return { measure, point, runs: runs.map((run) => run * factor) }
}
const steady = [99, 100, 101, 100, 102]

test.for([
  ['produce', 0.8, 'regression'],
  ['produce', 0.9, 'undecided'],
  ['produce', 0.97, 'within threshold'],
  ['produce', 1.2, 'improvement'],
  ['produce CPU', 1.2, 'regression'],
  ['produce CPU', 1.1, 'undecided'],
  ['produce CPU', 0.8, 'improvement'],
] as const)('%s times %f is: %s', ([measure, factor, change]) => {
  const { figures } = compareResults([series(measure, 0, steady)], [series(measure, 0, steady, factor)], 10)
  expect(figures.map((figure) => figure.change)).toEqual([change])
})

test('the mean of all points shows a slowdown that the noise of each point hides', () => {
  const noisy = [80, 90, 100, 110, 125]
  const result = (factor: number) =>
    noisy.map((_, at) => series('produce', at, [...noisy.slice(at), ...noisy.slice(0, at)], factor))
  const [overall, ...points] = compareResults(result(1), result(0.8), 10).figures
  expect(overall).toMatchObject({ point: undefined, change: 'regression', ratio: { median: expect.closeTo(0.8) } })
  expect(points.map(({ change }) => change)).toEqual(noisy.map(() => 'undecided'))
})

test('points with failed runs stay out of the mean, and points of one result are listed', () => {
  const common = [series('produce', 1, steady), series('produce', 2, steady)]
  const [lost, added] = [series('produce', 4, steady), series('tail read', 4, steady)]
  const before = [...common, series('produce', 3, steady), lost]
  const { figures, unmatched } = compareResults(before, [...common, series('produce', 3, [1, 1]), added], 10)
  expect(figures.map(({ change }) => change)).toEqual([...Array(3).fill('within threshold'), 'too few runs'])
  expect(unmatched).toEqual({ before: [lost], after: [added] })
})
