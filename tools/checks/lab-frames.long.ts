/**
 * Measures the script time of each frame while the lab plays.
 *
 * Every lesson plays in headless Chromium at 1280 × 720. A frame's time is that of all its animation callbacks, which
 * includes the layouts that they force. Fails if a lesson's median is above 16 ms. Takes about a minute.
 */

import { Page, whyNoChromium } from '../../test/support/lab/chromium.ts'
import { count, print, program, skip } from '../runner/program.ts'
import { chosenLessons, lessonsOption } from './lab-options.ts'

const LIMIT_MS = 16

const options = program('lab-frames', 'Measures the script time of each frame while the lab plays.')
  .option('--frames <count>', 'frames per lesson', count, 120)
  .addOption(lessonsOption)
  .parse()
  .opts<{ frames: number; lessons?: string[] }>()
const chosen = chosenLessons(options.lessons)

/** Adds up the callbacks of each frame, which all receive the same time. */
const installTimer = `{
  const request = requestAnimationFrame
  window.frameTimes = new Map()
  window.requestAnimationFrame = (callback) => request((nowMs) => {
    const startMs = performance.now()
    callback(nowMs)
    frameTimes.set(nowMs, (frameTimes.get(nowMs) ?? 0) + performance.now() - startMs)
  })
}`
const isPlaying = `document.querySelector('#play').textContent !== 'Play'`

if (whyNoChromium !== undefined) skip(whyNoChromium)
const page = await Page.open(new URL('../../dist/lab/lab.html', import.meta.url).href, { width: 1280, height: 720 })
try {
  if (await page.read(`document.documentElement.lang !== 'en'`)) await page.press('l')
  await page.read(installTimer)
  for (const { id, title, guide } of chosen) {
    await page.read(`location.hash = 'lesson=${id}'`)
    await page.until(`document.querySelector('#title').textContent === ${JSON.stringify(title.en)}`)
    await page.until(`/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)`)
    await page.until(`!document.querySelector('#prediction:not([hidden]) :disabled')`)
    await page.click(guide === undefined ? '#play' : '#send')
    await page.until(isPlaying)
    await page.read('frameTimes.clear()')
    await page.until(`frameTimes.size >= ${options.frames} || !(${isPlaying})`)
    const times = (await page.read<number[]>('[...frameTimes.values()]')).sort((one, other) => one - other)
    const [medianMs, highMs] = [0.5, 0.95].map((share) => times[Math.floor(share * times.length)] ?? Number.NaN)
    const isSlow = !(medianMs! <= LIMIT_MS)
    print(
      `${id.padEnd(16)}median ${medianMs!.toFixed(1)} ms, p95 ${highMs!.toFixed(1)} ms, ${times.length} frames${isSlow ? `, more than ${LIMIT_MS}` : ''}`,
    )
    if (isSlow) process.exitCode = 1
  }
  for (const error of page.errors) print(error)
  if (page.errors.length > 0) process.exitCode = 1
} finally {
  await page.close()
}
