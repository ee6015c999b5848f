/** The figures of lessons in the browser, on a projector and a phone, in both languages. `course.night.test.ts` has those of failures. */

import { expect, onTestFinished, test } from 'vitest'
import { lessonNamed } from '../../src/lab/lessons/table.ts'
import type { Page } from '../support/lab/chromium.ts'
import { badTexts } from './bad-texts.ts'
import { labInTests, phone, projector } from './lab-page.ts'

let page: Page
const { textOf, untilRun, open } = labInTests((opened) => {
  page = opened
})

const words = () =>
  page.read<string>(`[...document.querySelectorAll('#picture text')].map((each) => each.textContent).join(' ')`)

test.for([
  ['segments', 'at=13300', /…066\.index.*look up 76 = 66 \+ 10.*66 \+ 12.*76–78 byte 1154.*1154 bytes scanned/],
  [
    'record-batch',
    'at=8500',
    /header 61 B record 98 B.*batchLength 00 00 00 f4 244.*length c0 01 96.*as text C\s+\{"order":28/,
  ],
  [
    'wire-request',
    'at=8600',
    /ApiVersions v4.*Metadata v13.*Fetch from 35.*Produce · 3 records.*after 999 ms.*waiting \d+ of 2000/,
  ],
  [
    'leader-epochs',
    'isolate=2@8000&kill=2@9400&at=15000',
    /Broker 2: killed.*leader, epoch 1.*e1 #\d+.*the logs diverge/,
  ],
  [
    'leader-epochs',
    'isolate=2@8000-14000&kill=2@9400-14000&at=20000',
    /Truncated broker 2, at [\d.]+ s.* e0 .*epoch 1 starts/,
  ],
  ['quorum', 'kill=5@4000&at=12000', /reaches a majority: 2 of 3.*Controller 5 down.*broker 3 leads/],
  ['quorum', 'isolate=5@4000&at=6105', /has no leader yet.*reaches nobody.*6 → 4: vote refused/],
  ['share-groups', 'at=11300', /Acquired.* B ×1 dan 3\.7 s Acknowledged A ×1.*Archived X ×5.*start offset 10/],
] as const)('%s (%s) draws its subject, and can be read', async ([id, scene, expected]) => {
  onTestFinished(() => page.look(projector))
  await open(`lesson=${id}&${scene}`)
  expect(await words()).toMatch(expected)
  for (const look of [projector, phone]) {
    await page.look(look)
    for (const language of ['ko', 'en'] as const) {
      await page.press('l')
      expect(await textOf('#title')).toBe(lessonNamed(id)!.title[language])
      expect(/[가-힣]/.test(await words())).toBe(language === 'ko')
      expect.soft(await page.read(badTexts), `${look.width}, ${language}`).toEqual([])
    }
  }
})

test('a machine above a figure opens its menu, and Cluster brings back the usual picture in this lesson only', async () => {
  await open('lesson=share-groups&at=5000')
  await page.click('#picture [data-machine="dan"]')
  expect(await textOf('dialog')).toContain('dan')
  await page.press('Escape')
  await page.click('#show-cluster')
  expect(
    await page.read(`['.dot', '.tile'].map((name) => document.querySelector('#picture ' + name) !== null)`),
  ).toEqual([true, false])
  await page.click('#previous-lesson')
  await untilRun()
  expect(await words()).toContain('Broker 1 shop billing')
  await open('lesson=keys')
  expect(await page.read(`document.querySelector('#show-cluster').hidden`)).toBe(true)
})

test('the locks of a share partition end with its broker', async () => {
  await open('lesson=share-groups&kill=1@11200&at=11300')
  expect(await words()).toMatch(/Available B ×1 Acquired holder, lock left Acknowledged/)
})

test('on a phone a lock is on the first screen, and a screen reader gets its offset with it', async () => {
  await page.look({ width: 390, height: 664 })
  onTestFinished(() => page.look(projector))
  await open('lesson=share-groups&at=11300')
  const edgeOf = (selector: string, side: string) =>
    page.read<number>(`document.querySelector('${selector}').getBoundingClientRect().${side}`)
  expect(await edgeOf('.tile.accent', 'bottom')).toBeLessThan(await edgeOf('.controls', 'top'))
  const names = (await page.accessibleNodes()).map(({ name }) => name)
  expect(names).toContain('offset 10: B ×1, dan, 3.7 s')
  expect(names).not.toContain('3.7 s')
})
