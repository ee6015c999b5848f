/**
 * The samples that are kept in version control: their pages, the picture, and the figures in the README and in
 * performance.md follow from their JSON.
 * After a change, `npx vitest run test/unit/bench/report/sample-report.test.ts -u` writes them again.
 */

import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import type { ClusterBenchmark } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { benchPage } from '../../../../src/bench/report/bench-page.ts'
import { isFair } from '../../../../src/bench/report/fairness.ts'
import { benchVerdict, mainFindings } from '../../../../src/bench/report/findings.ts'
import { benchPicture } from '../../../../src/bench/report/picture.ts'
import { stallOf } from '../../../../src/bench/report/questions/latency.ts'
import { byBatching, overallRatio } from '../../../../src/bench/report/ratios.ts'
import { percentileOf } from '../../../../src/bench/report/results.ts'
import { sustainedPage } from '../../../../src/bench/report/sustained/page.ts'
import { ratioText, rough, withInterval } from '../../../../src/bench/report/units.ts'
import { loadValueCharts } from '../../../../src/render/value-chart.ts'

const root = new URL('../../../../', import.meta.url)
const resultOf = (name: string) =>
  JSON.parse(readFileSync(new URL(`reports/samples/${name}/result.json`, root), 'utf8'))
const sample: ClusterBenchmark = resultOf('benchmark')

const comparisons = globSync('benchmark*', { cwd: new URL('reports/samples', root) }).sort()

test.for(comparisons)('the page and the stored headline of the sample %s match its figures', async (name) => {
  const page = benchPage(resultOf(name), await loadValueCharts())
  await expect(page).toMatchFileSnapshot(fileURLToPath(new URL(`reports/samples/${name}/index.html`, root)))
  expect(resultOf(name).verdict).toEqual(benchVerdict(resultOf(name)))
})

function rowsOf(benchmark: ClusterBenchmark): readonly (readonly string[])[] {
  expect(isFair(benchmark), 'a sample has ratios').toBe(true)
  const { main, single } = byBatching(benchmark)
  const replicas = String(benchmark.settings.replicas)
  const row = (name: string, figure: 'produceRecords' | 'consumeRecords' | 'cpuSecondsPerGigabyte', codec?: string) => [
    ...[replicas, name],
    ...[main, single!].map((part) => withInterval(overallRatio(part, (each) => each[figure], codec)!, ratioText)),
  ]
  const latencies = (benchmark.fixedRate ?? []).map((result) => {
    const p99 = percentileOf(result.endToEnd, 'p99')!
    const figure = stallOf(result) ? `${rough(p99.median)} ms, from one stall` : `${withInterval(p99, rough)} ms`
    return [replicas, `p99 of ${result.target}`, result.keptUp ? figure : 'did not keep up', '']
  })
  return [
    row('writing', 'produceRecords'),
    row('reading, uncompressed', 'consumeRecords', 'none'),
    row('CPU time per GB written', 'cpuSecondsPerGigabyte'),
    ...latencies,
  ]
}

test('the table of performance.md has the figures of the samples', async () => {
  const path = fileURLToPath(new URL('docs/measuring/performance.md', root))
  const titles = ['replicas', 'in bursts', 'batches of 16 KiB to 1 MiB', 'one record per request']
  const rows = comparisons.map(resultOf).flatMap(rowsOf)
  const widths = titles.map((title, at) => Math.max(title.length, ...rows.map((row) => row[at]!.length)))
  const table = [titles, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, at) => cell.padEnd(widths[at]!)).join(' | ')} |\n`)
    .join('')
  await expect(readFileSync(path, 'utf8').replace(/(^\|.*\n)+/m, table)).toMatchFileSnapshot(path)
})

test('the picture of the sample benchmark matches its figures', async () => {
  const picture = benchPicture(sample, await loadValueCharts())
  await expect(picture).toMatchFileSnapshot(fileURLToPath(new URL('docs/images/benchmark.svg', root)))
})

test.for([
  ['README.md', /[\d.]+(?= times as fast)/g],
  ['README.ko.md', /\d\.\d+(?=배)/g],
] as const)('%s quotes both ratios of the sample benchmark', async ([name, figure]) => {
  const path = fileURLToPath(new URL(name, root))
  const text = readFileSync(path, 'utf8')
  const ratios = mainFindings(sample)[0]!.match(/(?<=writes )[\d.]+/g)!
  expect([text.match(figure)?.length, ratios.length]).toEqual([2, 2])
  await expect(text.replace(figure, () => ratios.shift()!)).toMatchFileSnapshot(path)
})

test('the page of the sample run matches its figures', async () => {
  const page = sustainedPage(resultOf('sustained'), await loadValueCharts())
  await expect(page).toMatchFileSnapshot(fileURLToPath(new URL('reports/samples/sustained/index.html', root)))
})
