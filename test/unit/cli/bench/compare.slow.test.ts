import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import type { ClusterBenchmark } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { Histogram } from '../../../../src/bench/figures/histogram.ts'
import { latencyFiguresOf } from '../../../../src/bench/figures/latency-figures.ts'
import { damageText } from '../../../../src/bench/verdict/damage.ts'
import { compare } from '../../../../src/cli/bench/compare.ts'
import { storedSweep, trialOf } from '../../../support/bench-results.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-'))
afterAll(() => rmSync(folder, { recursive: true }))

const read = (report: string): ClusterBenchmark => JSON.parse(readFileSync(`${report}/result.json`, 'utf8'))
const stored = storedSweep()
const { producer } = trialOf(5, 'none', [1], 1)
const sample: ClusterBenchmark = {
  ...stored,
  settings: { ...stored.settings, keys: 0 },
  batching: stored.batching.map((row) => ({ ...row, producer })),
}
const released = read('test/released/benchmark')
const LISTS = ['throughput', 'tail', 'latency', 'batching', 'codecs', 'replication', 'transactions'] as const

function compared(after: object, before: object = sample, options = {}) {
  const paths = [join(folder, 'before.json'), join(folder, 'after.json')] as const
  writeFileSync(paths[0], JSON.stringify(before))
  writeFileSync(paths[1], JSON.stringify(after))
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  try {
    return { code: compare(...paths, { threshold: 10, ...options }), text: write.mock.calls.join() }
  } finally {
    write.mockRestore()
  }
}

function times(value: unknown, factor: number): unknown {
  return JSON.parse(JSON.stringify(value), (_, each) => (typeof each === 'number' ? each * factor : each))
}

/** A copy of a result in which one field of the first row of a list has changed. */
function changed(list: (typeof LISTS)[number], field: string, change: (value: unknown) => unknown, result = sample) {
  const [row, ...rest] = result[list]
  return { ...result, [list]: [{ ...row, [field]: change(Reflect.get(row!, field)) }, ...rest] }
}

test.for([
  ['throughput', 'produceRecords', 0],
  ['throughput', 'consumeCpuSecondsPerGigabyte', 10],
  ['throughput', 'residentBytes', 2],
  ['replication', 'produceRecords', 0.1],
  ['transactions', 'transactions', 0.1],
  ['latency', 'publish', 100],
  ['latency', 'answeredPerSecond', 0.5],
  ['batching', 'endToEnd', 100],
  ['codecs', 'compressCpuSecondsPerGigabyte', 100],
  ['codecs', 'decompressCpuSecondsPerGigabyte', 1_000],
] as const)('at one point of %s, %s times %f is a regression', ([list, field, factor]) => {
  expect(compared(changed(list, field, (value) => times(value, factor)))).toEqual({
    code: 10,
    text: expect.stringContaining('REGRESSION'),
  })
})

test('a verdict that the speed of the machine can explain is inconclusive', () => {
  const result = (codecCost: number, writeRate: number) => ({
    ...sample,
    codecs: sample.codecs.map((row) => ({
      ...row,
      compressCpuSecondsPerGigabyte: times(row.compressCpuSecondsPerGigabyte, codecCost),
      decompressCpuSecondsPerGigabyte: times(row.decompressCpuSecondsPerGigabyte, codecCost),
    })),
    throughput: sample.throughput.map((row) => ({ ...row, produceRecords: times(row.produceRecords, writeRate) })),
  })
  const judged = (codecCost: number, writeRate: number) =>
    compared(result(codecCost, writeRate), sample, { threshold: 30 })
  expect([judged(1, 1).code, judged(1, 0.5).code, judged(2, 0.1).code]).toEqual([0, 10, 10])
  expect(judged(2, 0.5)).toEqual({ code: 11, text: expect.stringContaining('the codecs took 100 % more CPU time') })
  expect([judged(1, 0.9).code, judged(0.7, 0.9).code]).toEqual([0, 11])
  expect(compared({ ...sample, codecs: [] }, { ...sample, codecs: [] }).text).toContain('cannot be noticed')
  expect(judged(0.5, 1)).toEqual({ code: 11, text: expect.stringContaining('the codecs took 50 % less CPU time') })
})

test('a codec that no longer compresses is a regression', () => {
  expect(
    compared({ ...sample, throughput: sample.throughput.map((row) => ({ ...row, compressionRatio: 1 })) }).code,
  ).toBe(10)
})

test('latencies without intervals fail only beyond the assumed noise', () => {
  const slower = (factor: number) =>
    compared(
      changed('latency', 'endToEnd', (value) => times(value, factor), released),
      released,
      { threshold: 30 },
    ).code
  expect([slower(1.5), slower(3)]).toEqual([0, 10])
})

test('a median latency that has doubled in every round is a regression, even if a stall widens its pooled interval', () => {
  const round = (us: number) => {
    const histogram = new Histogram()
    for (let sample = 0; sample < 20; sample++) histogram.record(sample === 0 ? 50_000 : us)
    return histogram.data()
  }
  const withMedians = (...us: number[]) => changed('latency', 'publish', () => latencyFiguresOf(us.map(round)))
  expect(compared(withMedians(200, 210, 220, 230), withMedians(100, 105, 110, 115)).text).toMatch(
    /ack p50 .*REGRESSION/,
  )
})

test('a broker that no longer keeps up fails', () => {
  expect(compared(changed('latency', 'keptUp', () => false))).toEqual({
    code: 10,
    text: expect.stringContaining('FELL BEHIND'),
  })
})

test.for(LISTS)('a point of %s that has vanished fails', (list) => {
  expect(compared({ ...sample, [list]: sample[list].slice(1) })).toEqual({
    code: 10,
    text: expect.stringContaining('MISSING'),
  })
})

test('the figures of codecs are missing if the time ended before them', () => {
  const conditions = { ...sample.conditions, ranOutOfTime: true }
  expect(compared({ ...sample, codecs: [], conditions }).text).toContain('MISSING')
})

test('a benchmark without any figure fails', () => {
  expect(compared({ ...sample, ...Object.fromEntries(LISTS.map((list) => [list, []])) }).code).toBe(10)
})

test('a measure that was not run is not reported as missing, but can be required', () => {
  const settings = { ...sample.settings, loadPercents: [], lingerMs: [], transactionRecords: [], replication: false }
  const fewer = { ...sample, settings, latency: [], batching: [], transactions: [], replication: [] }
  expect(compared(fewer)).toEqual({ code: 0, text: expect.stringMatching(/Not compared: .*transactions/) })
  expect(compared(fewer, sample, { require: ['transactions'] }).code).toBe(11)
  expect(compared(released).text + compared(sample, released).text).not.toContain('MISSING')
})

test('a run that fails only the second time fails the comparison, unless it is that of another broker', () => {
  const failing = (target: string, partitions = 1) => ({
    ...sample,
    failures: [`${target}, 1 KiB, partitions: ${partitions}: records are lost`],
  })
  expect(compared(failing('samsa'), failing('samsa', 2))).toEqual({
    code: 10,
    text: expect.stringContaining('records are lost'),
  })
  expect(compared(failing('samsa'), failing('samsa')).code).toBe(0)
  expect(compared(failing(sample.targets[1]!)).code).toBe(0)
})

test('a figure with too few runs makes the comparison inconclusive', () => {
  expect(compared(changed('tail', 'records', () => ({ runs: [1] }))).code).toBe(11)
})

test('a loss that the noise hides is named, with the loss that would have shown, and fails if the measure is required', () => {
  const noisy = (factor: number) => changed('tail', 'records', () => times({ runs: [80, 90, 100, 120] }, factor))
  const { code, text } = compared(noisy(0.85), noisy(1))
  expect(text).toMatch(/tail read +1 +0 +1 +40 % less.*Suspected: tail read is typically 15 % worse/s)
  const required = (threshold: number) => compared(noisy(0.85), noisy(1), { require: ['tail read'], threshold }).code
  expect([code, required(10), required(50)]).toEqual([0, 11, 0])
})

test.for([
  ['produceRecords', 'produce'],
  ['consumeRecords', 'catch-up read'],
] as const)('a comparison that cannot decide the mean of %s is inconclusive', ([field, measure]) => {
  const throughput = sample.throughput.map((row) => ({ ...row, [field]: { runs: [80, 90, 100, 120] } }))
  const noisy = { ...sample, throughput }
  expect(compared(noisy, noisy)).toEqual({ code: 11, text: expect.stringContaining(`Inconclusive: ${measure} may be`) })
  expect(compared(noisy, noisy, { threshold: 50 }).code).toBe(0)

  const { code, text } = compared(
    changed('transactions', 'transactions', (value) => times(value, 0.1), noisy),
    noisy,
  )
  expect([code, text.match(`(\\w+): ${measure} may be`)?.[1]]).toEqual([10, 'Warning'])
})

test('the docs quote the smallest losses that the sample could have shown', async () => {
  const current = read('reports/samples/benchmark')
  const [, all, noisiest] = /produce[ \d]+ (\d+) % less +\d+ % less +(\d+) % less/.exec(
    compared(current, current).text,
  )!
  const path = resolve('docs/measuring/benchmarks.md')
  const text = readFileSync(path, 'utf8')
  const figures = /\d+ % of all write rates, or \d+ %/
  expect(text).toMatch(figures)
  await expect(text.replace(figures, `${all} % of all write rates, or ${noisiest} %`)).toMatchFileSnapshot(path)
})

test('a producer setting is compared only with the same client and traffic', () => {
  expect(compared({ ...sample, batching: [] }).text).toMatch(/as Java.*MISSING/)
  expect(compared({ ...sample, settings: { ...sample.settings, keys: 9 } }).code).toBe(0)
  expect([compared(sample, stored).code, compared(stored).code]).toEqual([0, 0])
  expect(() => compared(changed('batching', 'producer', () => undefined))).toThrow(/batching\[0\].*producer/)
})

test('a damaged latency is refused with its place', () => {
  expect(() => compared(changed('batching', 'publish', () => null))).toThrow(/batching\[0\]\.publish/)
})

const under = (conditions: object, result: object = sample) => ({
  ...result,
  conditions: { ...sample.conditions, ...conditions },
})

test.for([
  ['other work', { otherCpuShare: 0.6 }, /busy with other work \(60 %.*regression beyond/],
  ['a quota', { throttled: [{ target: 'samsa', runs: 3 }] }, /A quota throttled samsa.*regression beyond/],
] as const)('%s makes a comparison inconclusive if it may have decided it', ([, conditions, headline]) => {
  const slower = changed('throughput', 'produceRecords', (value) => times(value, 0))
  expect(compared(under(conditions, slower))).toEqual({ code: 11, text: expect.stringMatching(headline) })
  expect(compared(sample, under(conditions)).code).toBe(11)
  expect(compared(slower, under(conditions)).code).toBe(10)
  expect(compared(under(conditions)).code).toBe(0)
})

test('the headline of a comparison begins with the records that only the second benchmark lost', () => {
  const failures = ['samsa, 1 KiB: it timed out', `samsa, 1 MiB: ${damageText('lost', '9 of 10 were read')}`]
  expect(compared({ ...sample, failures }).text).toMatch(/^Records were lost in 1 run .* No proven regression/m)
})

test.for([
  { loadMs: 400, factor: 3, code: 0 },
  { loadMs: 400, factor: 8, code: 10 },
  { loadMs: 2000, factor: 3, code: 10 },
])('a noisy p99 that grows $factor times in runs of $loadMs ms gives $code', ({ loadMs, factor, code }) => {
  const withP99 = (us: number) => ({
    ...changed('latency', 'publish', (figures) => ({
      ...(figures as object),
      percentiles: [{ name: 'p99', us, lowUs: us / 1.5, highUs: us * 1.5 }],
    })),
    settings: { ...sample.settings, loadMs },
  })
  expect(compared(withP99(18_000 * factor), withP99(18_000)).code).toBe(code)
})
