/**
 * Takes screenshots of every lesson of the lab, and sequences of frames, for a person to look at.
 *
 * Each lesson is taken on a projector (1280 × 720) and on a phone (390 × 844), in both languages. `index.html` in the
 * folder shows them all. Fails if the page logs an error or is wider than the window. Takes a few minutes.
 */

import { mkdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Lesson } from '../../src/lab/lessons/lesson.ts'
import { Page, whyNoChromium } from '../../test/support/lab/chromium.ts'
import { count, print, program, skip } from '../runner/program.ts'
import { chosenLessons, lessonsOption } from './lab-options.ts'

const sizes = { projector: { width: 1280, height: 720 }, phone: { width: 390, height: 844 } }
/** The real time between two frames of a sequence. */
const FRAME_MS = 250

const options = program('lab-screenshots', 'Takes screenshots of the lab.')
  .option('--out <folder>', 'where the images go', join(tmpdir(), 'samsa-lab-screenshots'))
  .addOption(lessonsOption)
  .option('--frames <count>', 'the length of a sequence', count, 6)
  .option('--dark', 'use the dark theme')
  .parse()
  .opts<{ out: string; lessons?: string[]; frames: number; dark?: true }>()
const scheme = options.dark ? 'dark' : 'light'
const chosen = chosenLessons(options.lessons)
if (whyNoChromium !== undefined) skip(whyNoChromium)

const index: string[] = []
const page = await Page.open(new URL('../../dist/lab/lab.html', import.meta.url).href, sizes.projector)
const wait = (ms: number) => page.read(`new Promise((resolve) => setTimeout(resolve, ${ms}))`)
const untilRun = () => page.until(`/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)`)

async function save(name: string): Promise<void> {
  writeFileSync(join(options.out, `${name}.png`), await page.screenshot())
  index.push(`<a href="${name}.png"><img src="${name}.png" alt="${name}" title="${name}" height="360"></a>`)
  if (await page.read('document.documentElement.scrollWidth > innerWidth')) page.errors.push(`${name} is too wide`)
}

async function takeStills({ id, title }: Lesson): Promise<void> {
  await page.read(`location.hash = 'lesson=${id}'`)
  await page.until(`document.querySelector('#title').textContent === ${JSON.stringify(title.en)}`)
  await untilRun()
  for (const selector of ['#welcome:not([hidden])', '[name=practise]'])
    await page.read(`document.querySelector('${selector}')?.click()`)
  await untilRun()
  await page.until(`!document.querySelector('#prediction:not([hidden]) :disabled')`)
  for (const [device, size] of Object.entries(sizes)) {
    await page.look({ ...size, scheme })
    for (const language of ['en', 'ko']) {
      await save(`${id}-${device}-${language}`)
      await page.press('l')
    }
  }
  await page.look({ ...sizes.projector, scheme })
}

async function takeFrames(name: string): Promise<void> {
  for (let frame = 1; frame <= options.frames; frame++) {
    await wait(FRAME_MS)
    await save(`${name}-frame-${frame}`)
  }
}

/** A guided lesson has a sequence for each step. */
async function takeSequences({ id, guide }: Lesson): Promise<void> {
  if (guide === undefined) {
    await page.click('#play')
    return takeFrames(id)
  }
  for (const step of guide.steps.keys()) {
    if (step > 0) await page.click('#next-step')
    await page.click('#send')
    await untilRun()
    await takeFrames(`${id}-step-${step + 1}`)
    await page.until(`document.querySelector('#play').textContent === 'Play'`)
  }
}

try {
  mkdirSync(options.out, { recursive: true })
  if (await page.read(`document.documentElement.lang !== 'en'`)) await page.press('l')
  for (const lesson of chosen) {
    index.push(`<h2>${lesson.id}</h2>`)
    await takeStills(lesson)
    await takeSequences(lesson)
  }
  writeFileSync(join(options.out, 'index.html'), `<!doctype html><title>samsa lab</title>\n${index.join('\n')}\n`)
  print(resolve(options.out, 'index.html'))
  for (const error of page.errors) print(error)
  if (page.errors.length > 0) process.exitCode = 1
} finally {
  await page.close()
}
