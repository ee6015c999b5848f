/** A student solves a task, predicts a number, and hands in: the file is saved, whatever the browser keeps. */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { lessonNamed } from '../../src/lab/lessons/table.ts'
import { questionRuns } from '../../src/lab/running/question-runs.ts'
import { addressOfText } from '../../src/lab/sharing/address.ts'
import { seedOf } from '../../src/lab/sharing/student.ts'
import type { Prediction } from '../../src/lab/tasks/task.ts'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'

const url = new URL('../../dist/lab/lab.html', import.meta.url)
const folder = mkdtempSync(join(tmpdir(), 'samsa-hand-in-'))
let page: Page

beforeAll(async () => {
  if (whyNoChromium !== undefined) return
  page = await Page.open(`${url.href}#lesson=offsets`, { width: 1280, height: 720 })
  await page.saveTo(folder)
})
afterAll(async () => {
  await page?.close()
  rmSync(folder, { recursive: true, force: true })
})

const says = (text: string): Promise<void> =>
  page.until(`document.querySelector('#handed-in')?.textContent.startsWith(${JSON.stringify(text)})`)

const textOf = (selector: string): Promise<string> => page.read(`document.querySelector('${selector}').textContent`)

async function fill(selector: string, text: string): Promise<void> {
  await page.click(selector)
  await page.edit('selectAll')
  await page.type(text)
}

async function answer(value: number): Promise<void> {
  await page.until(`!document.querySelector('#answer').disabled`)
  await page.read(`document.querySelector('#answer').value = ''`)
  await page.click('#answer')
  await page.type(String(value))
  await page.press('Enter')
}

/** The lines of the file that is saved by a click on the button. */
async function handedIn(file: string): Promise<string[]> {
  rmSync(join(folder, file), { force: true })
  await page.click('#hand-in')
  await says(`Saved as ${file}`)
  while (!existsSync(join(folder, file))) await page.read('new Promise((resolve) => setTimeout(resolve, 20))')
  return readFileSync(join(folder, file), 'utf8').split('\n')
}

test('the best attempt at each task is handed in, even after the page was closed', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.until(`document.querySelector('#welcome')?.textContent`)
  expect(await page.read(`document.querySelector('#goal').checkVisibility()`)).toBe(false)
  await page.click('#welcome')
  await fill('[name=name]', '민지 Kin')
  await page.press('Enter')
  expect(await textOf('dialog [role=alert]')).toContain('student number')
  await page.type('2024-0001')
  await page.press('Enter')
  await says('0 of ')
  const lesson = lessonNamed('offsets')!
  const scene = lesson.sceneOf(seedOf('', '20240001'))
  const question = await (lesson.tasks[0] as Prediction).ask(questionRuns(scene, nodeHost()))
  await answer(question.answer)
  await says('1 of ')
  await answer(question.mistakes[0]!.value)
  await page.until(`document.querySelector('#task').className !== 'solved'`)
  await page.click('#tasks [name=twice]')
  await page.press('k')
  await page.until(`document.querySelector('#script code') !== null`)
  await page.until(`/run [0-9a-f]{16}/.test(document.querySelector('#run').textContent)`)
  // A corrected name costs no points.
  await page.click('#student')
  await fill('dialog [name=name]', '민지 Kim')
  await page.press('Enter')
  await says('1 of ')
  const [name, ...lines] = await handedIn('samsa-lab-20240001-민지-Kim.txt')
  expect(name).toBe('samsa lab: 20240001 민지 Kim')
  expect(lines.pop()).toBe('')
  expect(lines.map(addressOfText)).toMatchObject([
    {
      student: '민지 Kim',
      number: '20240001',
      lesson,
      task: 'goes-on',
      answer: question.answer,
      hash: expect.any(String),
    },
    { student: '민지 Kim', lesson, task: 'twice', answer: undefined, done: { acts: [{ kind: 'kill' }] } },
  ])
  // The address has no name, and the page is kept from writing it again.
  await page.reloadAfter(`history.replaceState(null, '', '#lesson=offsets'), history.replaceState = () => {}`)
  await says('1 of ')
  expect(await textOf('#student')).toBe('20240001 민지 Kim')
  expect(await handedIn('samsa-lab-20240001-민지-Kim.txt')).toEqual([name, ...lines, ''])
  await page.click('#tasks [name=twice]')
  expect(await textOf('#script code')).toMatch(/kill billing/)
  expect(page.errors).toEqual([])
})

test("the lecturer's scene says that it does not count, and leads back to the student's own", async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.read(`location.hash = 'lesson=high-watermark&task=stall&kill=3@8000&at=14000'`)
  await page.until(`document.querySelector('#task').className === 'solved'`)
  expect(await textOf('#account')).toContain('does not count for you')
  await page.click('#mine')
  expect([await textOf('#student'), await textOf('#tasks [name=stall]')]).toEqual(['20240001 민지 Kim', '2'])
  expect(await page.read(`document.querySelector('#script code')`)).toBe(null)
})

test('a submission that is dropped on the page on another computer restores its attempts', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  const file = 'samsa-lab-20240001-민지-Kim.txt'
  const lines = readFileSync(join(folder, file), 'utf8').split('\n')
  await page.reloadAfter(`localStorage.clear(), localStorage.setItem('samsa lab student', '20240001 민지 Kim')`)
  await page.read(`location.hash = 'lesson=offsets'`)
  await says('0 of ')
  await page.drop({ file: join(folder, file) })
  await says('1 of ')
  await page.until(`document.querySelector('#task').className === 'solved'`)
  expect(await handedIn(file)).toEqual(lines)
})

test('work can be handed in from a browser that has no storage for local files', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.reloadAfter('localStorage.clear()')
  await page.read(`void Object.defineProperty(window, 'localStorage', { get: () => { throw new Error('denied') } })`)
  await page.read(`location.hash = 'lesson=high-watermark&student=Ada&task=stall&kill=3@8000&at=14000'`)
  await page.until(`document.querySelector('#claim')`)
  await page.click('#claim')
  await says('1 of ')
  expect(await textOf('#handed-in')).toContain('hand in before you close the page')
  const [name, line, ...rest] = await handedIn('samsa-lab-Ada.txt')
  expect([name, rest]).toEqual(['samsa lab: Ada', ['']])
  expect(addressOfText(line!)).toMatchObject({ task: 'stall', done: { acts: [{ kind: 'kill', who: '3' }] } })
})

test('an answer in an address is judged for whoever opens it', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await page.read(`location.hash = 'lesson=in-sync&student=Ada&task=left-in-sync&answer=3'`)
  await page.until(`document.querySelector('#verdict').textContent.startsWith('✗ There are three replicas')`)
  expect(await page.read(`document.querySelector('#answer').value`)).toBe('3')
})
