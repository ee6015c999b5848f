import { expect, test } from 'vitest'
import { compareResults } from '../../../../src/bench/compare/compare-results.ts'
import type { Figure, Measure } from '../../../../src/bench/compare/figure.ts'

function series(measure: Measure, batchBytes: number, runs: readonly number[], factor = 1): Figure {
  const point = {
    shape: { codec: 'none', recordBytes: 100, batchBytes },
    acks: 'all',
    partitions: 1,
    producers: 1,
  } as const
  return { measure, point, runs: runs.map((run) => run * factor), isExpected: false }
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
    .measures[0]!
  expect(figures.map((figure) => figure.change)).toEqual([change])
})

test.for([
  ['produce', -1],
  ['produce CPU', 1],
] as const)('the visible loss of %s is the least that is a regression', ([measure, sign]) => {
  const noisy = [80, 90, 100, 110, 125]
  const withLoss = (loss: number) =>
    compareResults([series(measure, 0, noisy)], [series(measure, 0, noisy, 1 + sign * loss)], 10).measures[0]!
      .figures[0]!
  const visible = withLoss(0).visibleLoss!
  expect([withLoss(visible - 0.001).change, withLoss(visible + 0.001).change]).toEqual(['undecided', 'regression'])
})

test('a noisy measure needs a larger distance between its runs', () => {
  const changeOf = (measure: Measure) =>
    compareResults([series(measure, 0, steady)], [series(measure, 0, steady, 1.13)], 10).measures[0]!.figures[0]!.change
  expect([changeOf('produce CPU'), changeOf('codec CPU')]).toEqual(['regression', 'undecided'])
})

test('the mean of all points shows a slowdown that the noise of each point hides', () => {
  const noisy = [80, 90, 100, 110, 125]
  const result = (factor: number) =>
    noisy.map((_, at) => series('produce', at, [...noisy.slice(at), ...noisy.slice(0, at)], factor))
  const [overall, ...points] = compareResults(result(1), result(0.8), 10).measures[0]!.figures
  expect(overall).toMatchObject({ point: undefined, change: 'regression', ratio: { median: expect.closeTo(0.8) } })
  expect(points.map(({ change }) => change)).toEqual(noisy.map(() => 'undecided'))
})

test('points with failed runs stay out of the mean, and points of one result are listed', () => {
  const common = [series('produce', 1, steady), series('produce', 2, steady)]
  const lost = series('produce', 4, steady)
  const added = series('tail read', 4, steady)
  const before = [...common, series('produce', 3, steady), lost]
  const { measures, unmatched } = compareResults(before, [...common, series('produce', 3, [1, 1]), added], 10)
  expect(measures[0]!.figures.map(({ change }) => change)).toEqual([
    ...Array(3).fill('within threshold'),
    'too few runs',
  ])
  expect(unmatched).toEqual({ before: [lost], after: [added] })
})
