/** What a reader sees first: the chart, the ratio or the reason for none, and both kinds of rate. */

import { expect, test } from 'vitest'
import { costsOf } from '../../../../src/bench/advice/costs.ts'
import type { ClusterBenchmark, ThroughputResult } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { quickSettings, usualSettings } from '../../../../src/bench/cluster/settings.ts'
import { summaryOf } from '../../../../src/bench/figures/statistics.ts'
import { exampleValues } from '../../../../src/bench/load/batch-pool.ts'
import { benchLines } from '../../../../src/bench/report/bench-lines.ts'
import { benchPage } from '../../../../src/bench/report/bench-page.ts'
import { costSentences } from '../../../../src/bench/report/cost-tables.ts'
import { benchCsv } from '../../../../src/bench/report/csv.ts'
import { benchDetails, benchVerdict, headlineParts } from '../../../../src/bench/report/findings.ts'
import { legendOf } from '../../../../src/bench/report/questions/question.ts'
import { throughputQuestion } from '../../../../src/bench/report/questions/throughput.ts'
import { quotedSpan } from '../../../../src/bench/report/results.ts'
import { COMPRESSIONS } from '../../../../src/protocol/record-batch.ts'
import { benchmarkOf, openLoopOf, throughputOf, trialOf } from '../../../support/bench-results.ts'

const blank = () => '<svg></svg>'
const flat = (megabytes: number) => Array<number>(4).fill(megabytes)
const SHAPES = (['none', 'lz4'] as const).flatMap((codec) =>
  [16_384, 32_768].map((batchBytes) => ({ codec, batchBytes })),
)

/** samsa writes 150 MB/s at four points, beside another broker with these runs. */
function compared(runs = flat(100), isSteady = true, others: Partial<ThroughputResult> = {}): ClusterBenchmark {
  const warmUps = ['samsa', 'other'].map((target) => ({
    target,
    tookMs: 1,
    rates: [1],
    isSteady: isSteady || target === 'samsa',
  }))
  return benchmarkOf({
    targets: ['samsa', 'other'],
    throughput: SHAPES.flatMap((shape) => [
      throughputOf('samsa', flat(150), shape, others),
      throughputOf('other', runs, shape),
    ]),
    conditions: {
      warmUps,
      ranOutOfTime: false,
      otherCpuShare: 0,
      throttled: [],
      disturbedRuns: 0,
      keepsDeletedTopics: [],
      omissions: [],
    },
  })
}

test('each broker has a panel on one scale, with a line for each codec', () => {
  const { panels } = throughputQuestion(compared())!
  expect(panels.map(({ yLabel, series }) => [yLabel, ...series.map(({ name }) => name)])).toEqual([
    ['samsa', 'no compression', 'lz4'],
    ['other', 'no compression', 'lz4'],
  ])
  expect(panels.map(({ covers }) => Math.round(Math.max(...covers!)))).toEqual([150, 150])
})

test('no two codecs share a mark or dashes, so that a print in black and white tells them apart', () => {
  const throughput = COMPRESSIONS.map((codec) => throughputOf('samsa', flat(150), { codec }))
  const samples = legendOf(throughputQuestion(benchmarkOf({ throughput }))!).map(({ sample }) => sample)
  for (const look of [/dasharray="[^"]*"/, /M22 7[^"]*/])
    expect(new Set(samples.map((sample) => look.exec(sample)![0])).size).toBe(COMPRESSIONS.length)
})

test.for([
  [80, 'Reading with no compression is slower: 0.80 (0.80–0.80) times as fast.'],
  [120, 'Reading with no compression is faster: 1.20 (1.20–1.20) times as fast.'],
] as const)('the headline gives reading at %i against 100 MB/s as plainly as writing', ([own, sentence]) => {
  const throughput = compared().throughput.map((each) => ({
    ...each,
    consumeRecords: summaryOf(flat(each.target === 'samsa' ? own : 100)),
  }))
  expect(headlineParts({ ...compared(), throughput })[0]).toContain(sentence)
})

test('the headline names the replicas, and compares the 99th percentiles at the fixed rate', () => {
  const at = (target: string, us: number, keptUp = true) => ({
    ...openLoopOf(50_000, keptUp, [{ name: 'p99', us, lowUs: us - 1_000, highUs: us + 1_000 }]),
    target,
    percent: 50,
  })
  const finding = (...fixedRate: ReturnType<typeof at>[]) =>
    headlineParts({ ...compared(), settings: { ...usualSettings, replicas: 3 }, fixedRate })[0].join(' ')
  expect(finding(at('samsa', 20_000), at('other', 12_000))).toMatch(
    /^With 3 replicas, samsa writes 1.50 times.* Latency is higher: at 50 000 records per second with batches of 16 KiB \(50 % of the rate of other\), .* is 20 \(19–21\) ms against 12 /,
  )
  expect(finding(at('samsa', 8_000), at('other', 12_000))).toContain('Latency is lower')
  const higher = [at('samsa', 8_000), at('other', 12_000)].map((each) => ({ ...each, offeredPerSecond: 80_000 }))
  expect(finding(...higher)).toContain('(80 % of the rate of other)')
  expect(finding(at('samsa', 11_000), at('other', 12_000))).toContain('is within the noise')
  expect(finding(at('samsa', 8_000), at('other', 12_000, false))).toMatch(
    /other did not keep up while consumers read.$/,
  )
})

test('one stalled repetition does not decide whose latency is lower', () => {
  const at = (target: string, us: number, roundsUs: number[]) => ({
    ...openLoopOf(50_000, true, [
      { name: 'p50', us: 2_000, roundsUs },
      { name: 'p99', us, lowUs: us - 1_000, highUs: us + 1_000 },
    ]),
    target,
    percent: 50,
  })
  const finding = (...roundsUs: number[]) => {
    const fixedRate = [at('samsa', 30_000, [2_000, 2_000, 2_000]), at('other', 800_000, roundsUs)]
    return headlineParts({ ...compared(), fixedRate })[0].at(-1)
  }
  expect(finding(3_000, 500_000, 2_000)).toMatch(
    /^Latency is undecided: .* 30 ms against 800 ms, but other stalled in one of 3 repetitions, .* 500 ms there and at most 3.0 ms/,
  )
  expect(finding(400_000, 500_000, 300_000)).toMatch(/^Latency is lower/)
})

test('a range says so if a figure that is too vague to quote surely lies outside it', () => {
  const around = (median: number, factor: number) => ({
    median,
    low: median / factor,
    high: median * factor,
    confidence: 0.95,
  })
  const span = (vague: number) => quotedSpan([around(100, 1.1), around(200, 1.1), around(vague, 2)], String, 'MB/s')
  expect([20, 90, 600].map(span)).toEqual(
    ['; another is below 40', '', '; another is above 300'].map(
      (more) => `100 to 200 MB/s (2 of 3 points are precise enough${more})`,
    ),
  )
})

test('the cheapest setting names its batch.size if it needs another', () => {
  const settings = { ...usualSettings, codecs: ['lz4' as const], recordBytes: [200], recordsPerSecond: 10_000 }
  const [, java, librdkafka] = costSentences(costsOf(settings))
  expect(java).toMatch(/linger.ms=100 with lz4 and batch.size=\d+ stores/)
  expect(librdkafka).toContain('linger.ms=100 with lz4 stores')
})

test('a codec’s savings are those of the batches that the traffic fills, not of the sweep’s full ones', () => {
  const settings = { ...quickSettings, recordBytes: [200], recordsPerSecond: 10 }
  const throughput = SHAPES.map((shape) =>
    throughputOf('samsa', flat(150), { ...shape, recordBytes: 200 }, { compressionRatio: 3 }),
  )
  const costs = costsOf(settings, exampleValues(200, 10_000))
  const sentences = benchDetails(benchmarkOf({ settings, throughput, costs })).join(' ')
  expect(sentences).toMatch(/that Java’s producer fills with this traffic in 5 ms, lz4 saves 10 % of the bytes/)
})

test('the chart and one recommended setting come before any table, and the terminal ends with the same', () => {
  const batching = [
    trialOf(5, 'none', [7, 7, 7], 1_000),
    trialOf(5, 'lz4', [7, 7, 7], 400),
    trialOf(25, 'lz4', [31, 32, 33], 390),
  ]
  const report = { ...compared(), batching }
  const page = benchPage(report, blank)
  expect(page.slice(0, page.indexOf('<table'))).toMatch(/<svg.*Recommended settings.*linger.ms=5\n.*type=lz4/s)
  expect(page.match(/<td>(recommended|if [^<]*)</g)).toEqual(['<td>recommended<', '<td>if 25 ms is acceptable<'])
  expect(benchLines(report).slice(-19).join('\n')).toMatch(
    /samsa +16 KiB +32 KiB\n +none +150 \(150–150\).*other +16 KiB.*linger.ms=5 .*\nsamsa writes 1.50 times/s,
  )
})

test.for([
  ['was not flat in the warm-up', compared(flat(100), false), 'The rate of other was not flat when the warm-up ended'],
  ['sped up during the repetitions', compared([60, 60, 100, 100]), 'samsa lost 40 % against other'],
] as const)('if a broker %s, the headline says so, and nothing gives a ratio', ([, report, reason]) => {
  expect(benchVerdict(report)).toEqual({ causes: ['unsteady'], headline: expect.stringContaining(reason) })
  const ratio = /times as|samsa \/ other|the ratio/
  expect(benchLines(report).join() + benchPage(report, blank)).not.toMatch(ratio)
  expect(benchLines(compared()).join()).toMatch(ratio)
})

test.for([
  ['At 4 of 4 points, the load generator was the limit', compared(flat(100), true, { generatorBusy: 0.95 })],
  [
    'filled the 2 cores that they share',
    compared(flat(100), true, { generatorBusy: 0.5, cpuSecondsPerGigabyte: summaryOf(flat(9)) }),
  ],
  ['The brokers were not warmed up', { ...compared(), settings: quickSettings }],
] as const)('beside the ratio it says "%s"', ([limit, report]) => {
  expect(benchVerdict(report).headline).toMatch(new RegExp(`1.50 times as fast.*${limit}`))
  expect(benchVerdict(compared()).headline).not.toContain(limit)
})

test('a point whose interval says nothing is marked, and no sentence quotes it', () => {
  const shape = { codec: 'gzip', batchBytes: 65_536 } as const
  const wild = [throughputOf('samsa', [1_100, 11_500, 9_600], shape), throughputOf('other', [90, 100, 110], shape)]
  const report = { ...compared(), throughput: [...compared().throughput, ...wild] }
  const sentences = benchDetails(report).join(' ')
  expect(sentences).not.toMatch(/gzip|64 KiB\b.?,|±\d{3}/)
  expect(sentences).toMatch(/too uncertain to judge at 1.*At 1 point it is over ±50 %/)
  expect(benchVerdict({ ...report, targets: ['samsa'] }).headline).toMatch(/^samsa writes at least 150 MB\/s/)
  expect(benchLines(report).join('\n')).toMatch(/gzip +– +– +\? 5 000 /)
  expect(throughputQuestion(report)!.panels[0]!.series.at(-1)!.points[0]!.isFaint).toBe(true)
})

test('the sustained rate stands beside the bursts, and claims the disk only if that was seen', () => {
  const { shape, acks, partitions, producers } = throughputOf('', [1])
  const run = {
    shape,
    acks,
    partitions,
    producers,
    meanRecordBytes: 1_000,
    recordsPerSecond: 60_000,
    bytes: 6e8,
    tookMs: 10_000,
  }
  const sustained = [
    { ...run, target: 'samsa', reachedDisk: true },
    { ...run, target: 'other', reachedDisk: false },
  ]
  const report = { ...compared(), sustained }
  expect(benchVerdict(report).headline).toMatch(
    /bursts of 150 ms. At its best point, samsa sustained 60 MB\/s to the disk, and other kept up 60 MB\/s for 10.0 s, perhaps only into memory.$/,
  )
  const compressed = [{ ...sustained[0]!, shape: { ...shape, codec: 'lz4' as const }, bytes: 2e8 }]
  expect(benchVerdict({ ...report, sustained: compressed }).headline).toMatch(
    /samsa sustained 60 MB\/s before compression \(20 MB\/s to the disk\).$/,
  )
  expect(benchDetails(report).join()).toContain('40 % of its 150 MB/s in bursts')
  expect(benchCsv(report).match(/sustained_re\w+,\d+/g)).toEqual([
    ...[
      'sustained_records_per_s,60000',
      'sustained_reached_disk,1',
      'sustained_records_per_s,60000',
      'sustained_reached_disk,0',
    ],
  ])
})
