/** The detail "Bytes" in the browser, with mouse and keyboard. */

import { expect, test } from 'vitest'
import type { Page } from '../support/lab/chromium.ts'
import { labInTests } from './lab-page.ts'

let page: Page
const { textOf, open, show } = labInTests((opened) => {
  page = opened
})

const selectedField = () => textOf('#byte-fields [aria-selected=true]')
const selectedBytes = () =>
  page.read<string>(`[...document.querySelectorAll('#byte-hex .selected')].map((each) => each.textContent).join(' ')`)

test('the keyboard follows a fetch from its offset to its batch', async () => {
  await open('lesson=segments&at=9300')
  await show('bytes')
  const [, offset] = /fetchOffset (\d+)/.exec(await selectedField())!
  await page.read(`document.querySelector('#byte-views button').focus()`)
  for (const key of ['Tab', 'Enter']) await page.press(key)
  const [, position] = /position (\d+)/.exec(await selectedField())!
  for (const key of ['Tab', 'Enter']) await page.press(key)
  expect(await textOf('#byte-hex i')).toBe(position)
  expect(Number.parseInt((await selectedBytes()).replaceAll(' ', ''), 16)).toBe(Number(offset))
  for (const key of ['Tab', 'Enter']) await page.press(key)
  expect(await selectedField()).toBe(`batch[0].baseOffset ${offset}`)
  const time = await textOf('#time')
  for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Home', 'ArrowDown']) await page.press(key)
  expect(await selectedField()).toMatch(/^header.correlationId/)
  expect(await textOf('#time')).toBe(time)
})

test('a click on a byte selects its field, which stays selected in the next batch', async () => {
  await open('lesson=record-batch&at=5500')
  await show('bytes')
  await page.click('#byte-hex li:nth-child(3) span')
  const caption = await textOf('#byte-caption')
  await page.click('#byte-next')
  expect(await textOf('#byte-caption')).not.toBe(caption)
  expect([await selectedField(), await selectedBytes()]).toEqual(['batch[0].magic 2', '02'])
  await page.click('#byte-previous')
  expect(await textOf('#byte-caption')).toBe(caption)
})

test('a student’s key is shown as text and as UTF-8', async () => {
  await open(`lesson=record-batch&send=shop:1:${encodeURIComponent('열쇠')}@5500&at=5800`)
  await show('bytes')
  await page.read(`document.querySelector('#byte-fields [title$=".key"]').click()`)
  expect([await selectedField(), await selectedBytes()]).toEqual(['record[0].key 열쇠', 'ec 97 b4 ec 87 a0'])
})

test('"Show me" selects the bytes of the answer, and the response is hidden until it arrives', async () => {
  await open('lesson=wire-request&task=first-byte&at=5000')
  expect(await page.read(`document.querySelector('#bytes').hidden`)).toBe(true)
  await page.click('#show')
  await page.until(`document.querySelector('#task').textContent.includes('The answer is')`)
  expect(await textOf('#task')).toContain(`The answer is ${Number.parseInt(await selectedBytes(), 16)}.`)
  await page.click('#byte-views button:last-child')
  expect(await textOf('#byte-caption')).toBe('No response has arrived.')
  await page.click('#byte-next')
  expect(await textOf('#byte-caption')).toMatch(/^Produce.*shop received/)
  await page.read(`document.querySelector('#byte-kind').focus()`)
  await page.press('ArrowDown')
  expect(await textOf('#byte-caption')).toMatch(/^SyncGroup.*billing received/)
})
