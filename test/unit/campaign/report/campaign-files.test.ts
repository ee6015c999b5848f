import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { campaignFiles } from '../../../../src/campaign/report/campaign-files.ts'
import { Outputs } from '../../../../src/cli/outputs/outputs.ts'
import { withFailure } from '../../../../src/cli/plan-file.ts'
import { brokenReport, chaosReport, shrunkFailure } from '../../../support/sim/made-up-report.ts'

let folder: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-report-'))
})

afterEach(() => {
  rmSync(folder, { recursive: true })
})

async function writeReport(folder: string, reports: Parameters<typeof campaignFiles>[0]) {
  const places = new Outputs().writeReport(folder, await campaignFiles(reports))
  return { page: places['index.html']!, failure: places['failure.html'] }
}

const read = (name: string): unknown => JSON.parse(readFileSync(join(folder, name), 'utf8'))

test('a report has a page, its numbers, and the plan that violates an invariant', async () => {
  const { page } = await writeReport(folder, [{ title: 'Broken', report: brokenReport() }])
  expect(readFileSync(page, 'utf8')).toContain('<title>samsa: Broken</title>')
  expect(read('result.json')).toMatchObject({ seeds: 20 })
  expect(read('plan.json')).toEqual(JSON.parse(JSON.stringify(shrunkFailure().plan)))
})

test('a report includes a page that runs the plan, and links to it before any folded section', async ({ skip }) => {
  skip(!existsSync('dist/lab/lab.html'), 'the lab is not built: npm run build')
  const { page, failure } = await writeReport(folder, [{ title: 'Broken', report: brokenReport() }])
  expect(failure).toBe(join(folder, 'failure.html'))
  expect(readFileSync(page, 'utf8').split('<details')[0]).toContain('<a href="failure.html">')
  const [, json] = /<script type="application\/json" id="plan">(.*?)<\/script>/.exec(readFileSync(failure!, 'utf8'))!
  expect(JSON.parse(json!)).toEqual(JSON.parse(JSON.stringify(shrunkFailure().plan)))
})

test('the plan of an earlier report in the same folder is removed', async () => {
  const found = shrunkFailure()
  const shrunk = { ...found, plan: withFailure(found.plan, found) }
  await writeReport(folder, [{ title: 'Broken', report: { ...brokenReport(), shrunk } }])
  await writeReport(folder, [{ title: 'Fine', report: chaosReport() }])
  for (const name of ['plan.json', 'failure.html']) expect(existsSync(join(folder, name)), name).toBe(false)
})
