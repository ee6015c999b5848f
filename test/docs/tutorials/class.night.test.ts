/** The first class in both languages: its commands in a terminal, and its clicks in Chromium. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { Page, whyNoChromium } from '../../support/lab/chromium.ts'
import { emptyFolder, folderWithPackage, follow, linkingPackages, tutorial } from './follow.ts'

const HAS_RUN = `/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)`
const IS_SOLVED = `document.querySelector('#task').className === 'solved'`

test.for([
  { name: 'class.md', isKorean: false },
  { name: 'class.ko.md', isKorean: true },
])('$name leads from an empty folder to a grade', async ({ name, isKorean }, { skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  const text = tutorial(name)
  const [preparation, grading] = text.split(/^## 5\./m) as [string, string]
  // Both pages install the package alike, so once is enough.
  const options = isKorean ? { folder: emptyFolder(), instead: linkingPackages } : { folder: await folderWithPackage() }
  await follow(preparation, options)

  const page = await Page.open(pathToFileURL(join(options.folder, 'lab.html')).href, { width: 1280, height: 720 })
  onTestFinished(() => page.close())
  await page.saveTo(join(options.folder, 'submissions'))
  // The tutorial has the buttons in bold, in the order of the clicks.
  const labels = [...text.matchAll(/\*\*(.+?)\*\*/g)].map(([, label]) => label!)
  const clickNext = () => clickButton(page, labels.shift()!)
  const [file, number, student] = /samsa-lab-(\d+)-(.+?)\.txt/.exec(text)!
  if (isKorean) await clickNext()
  await lecture(page, clickNext, /^#lesson=.*/m.exec(text)![0])
  await doHomework(page, clickNext, student!, number!)
  expect([labels, page.errors]).toEqual([[], []])
  await expect.poll(() => existsSync(join(options.folder, 'submissions', file)), { timeout: 120_000 }).toBe(true)

  await follow(grading, options)
})

async function lecture(page: Page, clickNext: () => Promise<void>, scene: string): Promise<void> {
  const shown = () => page.read<string>('document.body.innerText.replaceAll("\\u00a0", " ")')
  await page.until(HAS_RUN)
  // Presenter mode, and the four terms.
  for (let click = 0; click < 5; click++) await clickNext()
  await page.until(`document.querySelector('#picture').textContent.includes('bob')`)
  await page.drop({ text: scene })
  await page.until(`location.hash.includes('lesson=brokers') && ${HAS_RUN}`)
  expect(await shown()).toMatch(/orders-2; (leader: broker|리더: 브로커) 1/)
  await clickNext()
  await page.press('End')
  await clickNext()
  await page.until(IS_SOLVED)
  expect(await shown()).toMatch(/10\.5\d( s|초)\s\[orders-2\] (Broker|브로커) 2/)
}

async function doHomework(page: Page, clickNext: () => Promise<void>, student: string, number: string): Promise<void> {
  await clickNext()
  await page.type(student)
  await page.press('Tab')
  await page.type(number)
  await clickNext()
  await page.until(`location.hash.includes('number=${number}') && ${HAS_RUN} && ${IS_SOLVED}`)

  await clickNext()
  await page.until(`document.querySelector('#answer:enabled')?.checkVisibility()`)
  await page.click('#answer')
  await page.type('2')
  await clickNext()
  await page.until(`location.hash.includes('answer=2') && ${HAS_RUN} && ${IS_SOLVED}`)

  await clickNext()
  await page.until(`location.hash.includes('task=offline') && ${HAS_RUN}`)
  await page.click('[data-machine="1"]')
  await clickNext()
  await page.until(`location.hash.includes('kill=1') && ${HAS_RUN}`)
  await page.press('End')
  await page.until(`document.querySelector('#verdict').textContent.endsWith('?')`)
  await clickNext()
}

async function clickButton(page: Page, label: string): Promise<void> {
  const button = `[...document.querySelectorAll('button:enabled')].find((button) =>
    button.checkVisibility() && button.innerText.replace('→', '').trim() === ${JSON.stringify(label)})`
  await page.until(button)
  await page.read(`${button}.click()`)
}
