/**
 * The samples that are kept in version control: their pages, and the picture and the figures in the README, follow from their JSON.
 * After a change, `npx vitest run test/unit/bench/report/sample-report.test.ts -u` writes them again.
 */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import type { ClusterBenchmark } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { benchPage } from '../../../../src/bench/report/bench-page.ts'
import { benchVerdict, mainFinding } from '../../../../src/bench/report/findings.ts'
import { benchPicture } from '../../../../src/bench/report/picture.ts'
import { sustainedPage } from '../../../../src/bench/report/sustained/page.ts'
import { loadValueCharts } from '../../../../src/render/value-chart.ts'

const root = new URL('../../../../', import.meta.url)
const resultOf = (name: string) =>
  JSON.parse(readFileSync(new URL(`reports/samples/${name}/result.json`, root), 'utf8'))
const sample: ClusterBenchmark = resultOf('benchmark')

test('the page of the sample benchmark matches its figures', async () => {
  const page = benchPage(sample, await loadValueCharts())
  await expect(page).toMatchFileSnapshot(fileURLToPath(new URL('reports/samples/benchmark/index.html', root)))
})

test('the stored headline of the sample benchmark matches its figures', () => {
  expect(resultOf('benchmark').verdict).toEqual(benchVerdict(sample))
})

test('performance.md quotes the ratios of the sample benchmark', () => {
  const lines = readFileSync(new URL('docs/measuring/performance.md', root), 'utf8').split('\n')
  const ratiosIn = (text: string) => text.match(/\d\.\d\d/g)!.slice(0, 6)
  expect(ratiosIn(lines.find((line) => line.startsWith('| writing'))!)).toEqual(ratiosIn(mainFinding(sample)))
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
  const ratios = mainFinding(sample).match(/[\d.]+(?= times as fast)/g)!
  expect([text.match(figure)?.length, ratios.length]).toEqual([2, 2])
  await expect(text.replace(figure, () => ratios.shift()!)).toMatchFileSnapshot(path)
})

test('the page of the sample run matches its figures', async () => {
  const page = sustainedPage(resultOf('sustained'), await loadValueCharts())
  await expect(page).toMatchFileSnapshot(fileURLToPath(new URL('reports/samples/sustained/index.html', root)))
})
