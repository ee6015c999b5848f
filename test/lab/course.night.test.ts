/** The page of a failed stage of the course, in a headless Chromium. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { Checker } from '../../src/course/checker/checker.ts'
import { answers } from '../support/course/table.ts'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'
import { newFolder } from '../support/processes/packed.ts'
import { read } from '../support/source-tree.ts'
import { badTexts } from './bad-texts.ts'
import { phone, projector } from './lab-page.ts'

const markup = 'export function decide() { throw "</script><b>bold</b>" }'

test.for([
  ['replication', 'watermark', 'en', read('course/replication.ts').text],
  ['election', 'inherited', 'ko', read('course/election.ts').text],
  ['idempotence', 'retry', 'en', markup],
] as const)(
  'a failure of %s in %s is shown as text (%s), and plays from its call',
  async ([assignment, stage, language, text], { skip }) => {
    skip(whyNoChromium !== undefined, whyNoChromium)
    const checker = new Checker(language)
    const verdict = await checker.run({
      assignment,
      stage,
      source: { file: `${assignment}.ts`, text },
      seeds: [],
      wantsPage: true,
    })
    await checker.close()
    const { folder, remove } = newFolder()
    onTestFinished(remove)
    writeFileSync(join(folder, 'failure.html'), verdict.page!)
    const page = await Page.open(pathToFileURL(join(folder, 'failure.html')).href, { width: 1280, height: 720 })
    onTestFinished(() => page.close())
    await page.until(`document.querySelectorAll('#picture text').length > 3`)
    expect(await page.read(`finding.textContent + '\\n' + details.textContent`)).toBe(verdict.problem)
    expect(await page.read(badTexts)).toEqual([])
    await page.click('#cause')
    expect(await page.read(`document.querySelector('#picture .machine') !== null`)).toBe(true)
    expect(await page.read(badTexts)).toEqual([])
    const causeUs = await page.read<number>('seek.valueAsNumber')
    expect(verdict.problem).toContain((causeUs / 1e6).toFixed(3))
    await page.click('#play')
    await page.until(`seek.valueAsNumber !== ${causeUs}`)
    await page.click('#show-figure')
    expect(await page.read(`document.querySelector('#picture .machine')`)).toBeNull()
  },
)

const checkers = { en: new Checker('en'), ko: new Checker('ko') }
const shown = newFolder()
let browser: Page | undefined
afterAll(async () => {
  await Promise.all([checkers.en.close(), checkers.ko.close(), browser?.close()])
  shown.remove()
})

/** Shows the page in the browser that the following tests share. */
async function show(html: string): Promise<Page> {
  const path = join(shown.folder, 'failure.html')
  writeFileSync(path, html)
  if (browser === undefined) browser = await Page.open(pathToFileURL(path).href, projector)
  else await browser.reloadAfter('0')
  return browser
}

/** The texts that are red, or in a tile with a red outline. */
const markedTexts = `[...document.querySelectorAll('#picture text')].flatMap((text) => {
  let tile = text
  while (tile.matches('text[class*="on-"]')) tile = tile.previousElementSibling
  return tile.matches('.bad, .damage') ? text.textContent : []
}).join(' ')`

test.for([
  ['log', 'takes the next entry', /^lookUp → 488 offset 13 byte 488 offset 7 is before the start of the scan$/],
  ['log', 'trusts the length', /^kept recover → 197 crc \d+ 2c Byte 103 is damaged/],
  ['log', 'drops the last batch', /^cut off recover → 0 This batch is whole/],
  ['producer', 'takes the absolute value', /^partitionOfKey → 2 "D" order$/],
  ['producer', 'forgets the round trip', /^sendAt → 150 ms .*budget ends: 150 ms$/],
  ['producer', 'takes turns by record', /^2 orders waits 120 ms/],
  ['idempotence', 'remembers one batch', /^decide → out-of-order$/],
  ['consumer', 'has no key', /^order-2, no key → charged AGAIN$/],
  ['consumer', 'commits first', /^commit 9: past order-11 order-11 never reaches the bank$/],
  ['assignor', 'hands over at once', /^gives up gets orders-6 has two owners/],
  ['replication', 'joins below the start of the epoch', /^mayJoin → true lacks lacks acknowledged, but lost$/],
  ['replication', 'truncates to the high watermark', /^e0 #2 truncateTo → 1 lacks acknowledged, but lost$/],
  ['election', 'votes twice', /votes for 2 WINS 2 of 3 votes votes for 0 and 2 WINS 2 of 3 votes$/],
  ['election', 'commits inherited records', /^e2 commitOffset → 16 e2 committed, but lost$/],
  ['compaction', 'drops keys of earlier rounds', /^removed keep → false No later record has the key of offset 0/],
  ['compaction', 'ignores transactions', /^removed cleanableEnd → 4$/],
  ['transactions', 'trusts every marker', /^begins lastStableOffset → 1$/],
  ['transactions', 'skips a producer for ever after its abort', /^skips/],
  // Only a sweep finds this one, so its page has no run.
  ['transactions', 'expects the transactions in order', /^begins lastStableOffset → 1$/],
] as const)(
  'the figure of %s marks an answer that %s, and can be read',
  async ([assignment, mistake, marks], { skip }) => {
    skip(whyNoChromium !== undefined, whyNoChromium)
    const { right, wrong } = answers[assignment]!
    const [stage, part, by] = wrong[mistake]!
    const source = { file: `${assignment}.ts`, text: right[0].replace(part, by) }
    for (const language of ['en', 'ko'] as const) {
      const verdict = await checkers[language].run({ assignment, stage, source, seeds: [], wantsPage: true })
      const page = await show(verdict.page!)
      for (const look of [phone, projector]) {
        await page.look(look)
        expect.soft(await page.read(badTexts), `${look.width}, ${language}`).toEqual([])
      }
      if (language === 'en') expect(await page.read(markedTexts)).toMatch(marks)
      else expect(await page.read('picture.textContent')).toMatch(/[가-힣]/)
      expect(page.errors).toEqual([])
    }
  },
)
