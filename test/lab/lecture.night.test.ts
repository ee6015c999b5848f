/** The page as a lecturer uses it: the guided lesson, terms, details, the menu, and the layout on a phone. */

import { expect, onTestFinished, test } from 'vitest'
import { lessons } from '../../src/lab/lessons/table.ts'
import type { Page } from '../support/lab/chromium.ts'
import { labInTests, projector } from './lab-page.ts'

let page: Page
const { textOf, untilRun, open, show } = labInTests((opened) => {
  page = opened
})

const visible = (selector: string): Promise<string[]> =>
  page.read(
    `[...document.querySelectorAll('${selector}')].filter((each) => each.checkVisibility()).map(({ id }) => id)`,
  )

test('the page opens with one Send button, and a remote leads through four terms to the next lesson', async () => {
  const empty = await untilRun()
  expect(await page.read('document.body.innerText')).not.toMatch(/Settings|Script|seed|[0-9a-f]{16}/)
  expect(await visible('button.primary')).toEqual(['send'])
  await page.press('1')
  expect(await untilRun()).toBe(empty)
  for (const term of ['Producer', 'Topic', 'Partition', 'Consumer group']) {
    expect(await textOf('[aria-current=step] button')).toContain(term)
    await page.press('PageDown')
    await untilRun()
    expect(await textOf('#play')).toBe('Pause')
    await page.press('PageDown')
  }
  expect(await textOf('#title')).toBe(lessons[0]!.title.en)
  await page.click('#previous-lesson')
  expect(await textOf('[aria-current=step] button')).toContain('Producer')
})

test('at the end of its run, Send starts again with an empty topic', async () => {
  await open('lesson=start&send=shop:1:D@6000&at=29900')
  await page.click('#send')
  await untilRun()
  expect(await textOf('#script')).toMatch(/^3\.001 send shop 1 D×$/)
})

test('a term explains itself on a click and with the focus, in the language of the page', async () => {
  await open('lesson=keys')
  const term = await textOf('#concept .term')
  await page.click('#concept .term')
  expect(await visible('#definition')).toHaveLength(1)
  expect(term.toLowerCase()).toContain(await textOf('#definition b'))
  await page.press('Escape')
  expect(await visible('#definition')).toEqual([])
  await page.press('l')
  onTestFinished(() => page.press('l'))
  await page.read(`document.querySelector('#concept .term').focus()`)
  expect(await textOf('#definition')).toMatch(/^[가-힣 ]+ \([a-z ]+\).*니다\.$/)
})

test('the metadata log shows a failover only up to the cursor, and gives way to another detail', async () => {
  await open('lesson=quorum&kill=1@4000&at=9000')
  await show('metadata')
  expect(await textOf('#metadata')).toMatch(/PartitionChangeRecordorders-0: leader [23], ISR \[[23], [23]\]/)
  expect(await textOf('#metadata')).toContain('Broker 1 is fenced')
  await page.press('Home')
  expect(await textOf('#metadata')).not.toContain('is fenced')
  await page.click('#show-logs')
  expect(await visible('#rows, #diagram, #metadata')).toEqual(['rows'])
})

test('a lesson opens without bytes, events of its start and an empty script, and a button adds the last two', async () => {
  await open('lesson=record-batch')
  expect(await visible('#bytes, #story li, #acts, #run')).toEqual([])
  await page.click('#show-more')
  onTestFinished(() => page.click('#show-more'))
  expect(await visible('#acts, #run')).toEqual(['acts', 'run'])
  expect(await textOf('#story')).toContain('The partition is created')
})

test('F gives the picture the whole window', async () => {
  await open('lesson=high-watermark')
  await page.press('f')
  onTestFinished(() => page.press('f'))
  const size = await page.read<number[]>(
    `['offsetWidth', 'offsetHeight'].map((side) => document.querySelector('#picture')[side])`,
  )
  expect(size[0]).toBeGreaterThan(1200)
  expect(size[1]).toBeGreaterThan(550)
})

test('in presenter mode six metrics fit in one row', async () => {
  await open('lesson=in-sync')
  await page.press('p')
  onTestFinished(() => page.press('p'))
  const tops = await page.read<number[]>(`[...document.querySelectorAll('#metrics li')].map((each) => each.offsetTop)`)
  expect(tops).toEqual(Array(6).fill(tops[0]))
  expect(await page.read(`metrics.scrollWidth - metrics.clientWidth`)).toBe(0)
})

test('the menu lists the chapter before the advanced part', async () => {
  await page.click('#lessons')
  const parts = await page.read<string[][]>(
    `[...document.querySelectorAll('dialog section')].map((part) => [...part.querySelectorAll('button')].map(({ name }) => name))`,
  )
  await page.press('Escape')
  expect(parts.flat()).toEqual(['start', ...lessons.map(({ id }) => id), 'free-play'])
  expect(parts[1]).toContain('high-watermark')
})

test('on a phone the question is on the first screen, the slider is wide, and buttons fit a thumb', async () => {
  await page.look({ width: 390, height: 844 })
  onTestFinished(() => page.look(projector))
  await open('lesson=offsets&answer=1')
  const boxOf = (id: string) =>
    page.read<{ bottom: number; width: number }>(`document.querySelector('${id}').getBoundingClientRect().toJSON()`)
  expect((await boxOf('#goal')).bottom).toBeLessThanOrEqual(844)
  expect((await boxOf('#seek')).width).toBeGreaterThan(330)
  const heights = await page.read<number[]>(
    `[...document.querySelectorAll('button:not(.link), select')].filter((each) => each.checkVisibility()).map((each) => each.offsetHeight)`,
  )
  expect(Math.min(...heights)).toBeGreaterThanOrEqual(40)
  expect(await page.read('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390)
})

test('on a phone Compare appears in the row of Play', async () => {
  await page.look({ width: 390, height: 844 })
  onTestFinished(() => page.look(projector))
  await open('lesson=pub-sub&at=15000')
  await page.press('k')
  await untilRun()
  expect(await visible('#compare')).toEqual(['compare'])
  expect(await page.read('compare.offsetTop - play.offsetTop')).toBe(0)
})
