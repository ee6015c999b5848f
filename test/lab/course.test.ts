/** The page of a failed stage of the course, in a headless Chromium at a projector's size. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { Checker } from '../../src/course/checker/checker.ts'
import { read } from '../architecture/source-tree.ts'
import { newFolder } from '../support/processes/packed.ts'
import { badTexts } from './bad-texts.ts'
import { Page, whyNoChromium } from './chromium.ts'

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
    const causeUs = await page.read<number>('seek.valueAsNumber')
    expect(verdict.problem).toContain((causeUs / 1e6).toFixed(3))
    await page.click('#play')
    await page.until(`seek.valueAsNumber !== ${causeUs}`)
  },
)
