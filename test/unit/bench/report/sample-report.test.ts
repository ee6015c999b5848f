/**
 * The benchmark that is kept in version control: its page, and the picture in the README, are what is drawn from its JSON today.
 * Where drawing has changed, `npx vitest run test/unit/bench/report/sample-report.test.ts -u` draws them again.
 */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import type { ClusterBenchmark } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { benchPage } from '../../../../src/bench/report/bench-page.ts'
import { benchPicture } from '../../../../src/bench/report/picture.ts'
import { loadValueCharts } from '../../../../src/render/value-chart.ts'

const root = new URL('../../../../', import.meta.url)
const sample = JSON.parse(
  readFileSync(new URL('reports/samples/benchmark/result.json', root), 'utf8'),
) as ClusterBenchmark

test('the page of the sample benchmark matches its figures', async () => {
  const page = benchPage(sample, await loadValueCharts())
  await expect(page).toMatchFileSnapshot(fileURLToPath(new URL('reports/samples/benchmark/index.html', root)))
})

test('the picture of the sample benchmark matches its figures', async () => {
  const picture = benchPicture(sample, await loadValueCharts())
  await expect(picture).toMatchFileSnapshot(fileURLToPath(new URL('docs/images/benchmark.svg', root)))
})
