import { expect, test } from 'vitest'
import type { BatchingResult, ClusterBenchmark } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { usualSettings } from '../../../../src/bench/cluster/settings.ts'
import { summaryOf } from '../../../../src/bench/figures/statistics.ts'
import { adviceSentence, recommendations } from '../../../../src/bench/report/advice.ts'
import { benchFindings } from '../../../../src/bench/report/findings.ts'
import { baseShape, benchmarkOf, openLoopOf, throughputOf } from '../../../support/bench-results.ts'

const SMALL = 1_024
const LARGE = 131_072

function waited(batchBytes: number, lingerMs: number, highMs: number, isFull = true): BatchingResult {
  const p99 = { name: 'p99', us: highMs * 500, lowUs: 0, highUs: highMs * 1_000 } as const
  return {
    ...openLoopOf(5_000, true, [p99]),
    shape: { ...baseShape, batchBytes },
    lingerMs,
    recordsPerBatch: batchBytes >> 10,
    isFull,
  }
}

const cost = (codec: 'lz4' | 'gzip', seconds: number) => ({
  shape: { ...baseShape, codec, batchBytes: LARGE },
  compressCpuSecondsPerGigabyte: summaryOf([seconds]),
  decompressCpuSecondsPerGigabyte: summaryOf([1]),
})

const report = (networkMegabits: number, parts: Partial<ClusterBenchmark> = {}) =>
  benchmarkOf({
    settings: { ...usualSettings, networkMegabits },
    throughput: [
      throughputOf('samsa', [60], { batchBytes: SMALL }),
      throughputOf('samsa', [1_000], { batchBytes: LARGE }),
      throughputOf('samsa', [700], { batchBytes: LARGE, codec: 'lz4' }, { compressionRatio: 2 }),
      throughputOf('samsa', [400], { batchBytes: LARGE, codec: 'gzip' }, { compressionRatio: 4 }),
    ],
    codecs: [cost('lz4', 3), cost('gzip', 25)],
    batching: [waited(SMALL, 0, 1.5), waited(LARGE, 5, 6, false), waited(LARGE, 50, 30), waited(LARGE, 250, 30)],
    ...parts,
  })

test('the headline ends in advice for each budget, by the upper end of the latency’s interval', () => {
  expect(benchFindings(report(1_000))[0]).toMatch(
    /\. On a 1 Gbit\/s network, use batches of 1 KiB with no compression for a latency budget of 2 ms, and 128 KiB with lz4 for 50 ms or more\.$/,
  )
  expect(recommendations(report(1_000)).at(-1)).toMatchObject({
    latency: { lingerMs: 26 },
    capacity: 250,
    limit: 'network',
  })
})

test.for([
  [100, 'gzip'],
  [10_000, 'none'],
] as const)('on a network of %i Mbit/s the best codec is %s', ([megabits, codec]) => {
  expect(recommendations(report(megabits)).at(-1)!.result.shape.codec).toBe(codec)
})

test('a codec’s time for one batch counts against the budget', () => {
  const advised = recommendations(report(100, { batching: [waited(LARGE, 50, 48)] }))
  expect(advised.map(({ budgetMs, result }) => `${budgetMs} ${result.shape.codec}`)).toEqual(['50 lz4', '100 gzip'])
})

test('without latencies the advice names no budget, and with one point there is none', () => {
  expect(adviceSentence(report(1_000, { batching: [] }))).toBe(
    'On a 1 Gbit/s network, batches of 128 KiB with lz4 carry the most.',
  )
  expect(adviceSentence(benchmarkOf())).toBeUndefined()
})
