/** A failure of the simulation, opened from a file in a headless Chromium. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { failurePage } from '../../src/campaign/report/campaign-files.ts'
import { verdictOf } from '../../src/sim/report/category-words.ts'
import { simulate } from '../../src/sim/run/simulate.ts'
import { generatePlan } from '../../src/sim/swarm/single-broker-plan.ts'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'
import { twoRecordsAtOneOffset } from '../support/lab/plans.ts'
import { badTexts } from './bad-texts.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-failure-'))
let page: Page

beforeAll(async () => {
  if (whyNoChromium !== undefined) return
  const path = join(folder, 'failure.html')
  writeFileSync(path, failurePage(twoRecordsAtOneOffset))
  page = await Page.open(pathToFileURL(path).href, { width: 1280, height: 720 })
})
afterAll(async () => {
  await page?.close()
  rmSync(folder, { recursive: true })
})

const textOf = (selector: string): Promise<string> => page.read(`document.querySelector('${selector}').textContent`)

test('a failure runs in the browser as in Node, and is explained', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  const { hash, violations } = await simulate(twoRecordsAtOneOffset, nodeHost())
  await page.until(`/run [0-9a-f]{16}/.test(document.querySelector('#run').textContent)`)
  expect(await textOf('#run')).toBe(`seed 1, run ${hash}`)
  expect(await textOf('#title')).toBe(`${verdictOf(violations[0]!)}: ${violations[0]!.message}`)
  expect(await textOf('#expected')).toContain(
    'Expected: Below its high watermark, every replica has exactly the committed records',
  )
  expect(await textOf('#picture')).toMatch(/Broker \d.*leader/)
  expect(await textOf('#logs .marked-name')).toBe('offset 7')
  expect(await page.read(badTexts)).toEqual([])
  expect(page.errors).toEqual([])
})

test('the story leads to each moment of it', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.click('#story .fault button')
  expect(await textOf('#story .current')).toContain('the power of node-3 fails')
  expect(await textOf('#logs')).toContain('down')
  expect(await page.read(`document.querySelector('#picture .machine.down').dataset.machine`)).toBe('3')
  await page.click('#story .violation button')
  expect(await textOf('#time')).toBe('11.249 s')
  expect(await page.read(badTexts)).toEqual([])
})

test('on a phone, the logs run from left to right, and the mark covers no words', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.look({ width: 390, height: 844 })
  await page.until(`document.querySelectorAll('#logs .marked').length > 1`)
  type Box = Record<'left' | 'right' | 'top' | 'bottom', number>
  const boxesOf = (selector: string) =>
    page.read<Box[]>(
      `[...document.querySelectorAll('${selector}')].map((each) => each.getBoundingClientRect().toJSON())`,
    )
  const batches = await boxesOf('#logs .batch')
  const lefts = batches.filter(({ top }) => top === batches[0]!.top).map(({ left }) => left)
  expect(lefts.at(-1)! - lefts[0]!).toBeGreaterThan(100)
  const words = await boxesOf('#logs text:not(.count, .middle)')
  const overlap = (a: Box, b: Box) =>
    a.left < b.right && b.left < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom
  expect((await boxesOf('#logs .marked')).filter((mark) => words.some((box) => overlap(mark, box)))).toEqual([])
  await page.look({ width: 1280, height: 720 })
})

test('the correct broker violates no invariant with the same plan', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.click('#correct')
  await page.until(`document.querySelector('#title').className === 'fine'`)
  expect(await textOf('#title')).toMatch(/^Without the bug/)
  expect(await textOf('#time')).toBe('11.249 s')
  expect(await page.read(badTexts)).toEqual([])
  await page.click('#correct')
  await page.until(`document.querySelector('#title').className === 'broken'`)
  expect(page.errors).toEqual([])
})

test('a page about lost records opens with the loss and its cause', async ({ skip, onTestFinished }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  const path = join(folder, 'loss.html')
  writeFileSync(path, failurePage(JSON.parse(readFileSync(new URL('lost-log.json', import.meta.url), 'utf8'))))
  const loss = await Page.open(pathToFileURL(path).href, { width: 1280, height: 720 })
  onTestFinished(() => loss.close())
  await loss.until(`document.querySelector('#story .violation') !== null`)
  const text = await loss.read<string>(
    `['#picture', '#logs', '#story'].map((id) => document.querySelector(id).textContent).join()`,
  )
  expect(text).toMatch(/\d acknowledged, but lost.*offsets? 0.* gone.*directory entr(y was|ies were) not synced/s)
})

test('only a run with groups has a chart of who owned each partition', async ({ skip, onTestFinished }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  expect(await page.read(`document.querySelector('#show-owners').hidden`)).toBe(true)
  const path = join(folder, 'groups.html')
  const plans = Array.from({ length: 50 }, (_, seed) => generatePlan(seed))
  writeFileSync(path, failurePage({ ...plans.find(({ workload }) => workload === 'order-processing')!, faults: [] }))
  const groups = await Page.open(pathToFileURL(path).href, { width: 1280, height: 720 })
  onTestFinished(() => groups.close())
  await groups.until(`document.querySelector('#owners i') !== null`)
  const shown = await groups.read<string>(`document.querySelector('#partition').value`)
  expect(await groups.read(`document.querySelector('#owners i').title`)).toMatch(
    new RegExp(`^\\S+ owns ${shown} from [\\d.]+ s to [\\d.]+ s$`),
  )
  expect(groups.errors).toEqual([])
})
