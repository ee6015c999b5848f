/**
 * Measures the time from opening the lab to its first picture.
 *
 * The result for each lesson is the median of three new browsers. It is almost all CPU time, so compare it only on one quiet machine.
 * Takes about a minute.
 */

import { lessonsAndFreePlay } from '../../src/lab/lessons/table.ts'
import { Page, whyNoChromium } from '../../test/support/lab/chromium.ts'
import { median, skip } from '../runner/program.ts'

const url = new URL('../../dist/lab/lab.html', import.meta.url).href

/** Resolves in the first frame that shows a machine, with the time since the navigation began. */
const firstPictureMs = `new Promise((resolve) => {
  const look = () => (document.querySelector('#picture [data-machine]') ? resolve(performance.now()) : requestAnimationFrame(look))
  requestAnimationFrame(look)
})`

if (whyNoChromium !== undefined) skip(whyNoChromium)
for (const { id } of lessonsAndFreePlay) {
  const times: number[] = []
  while (times.length < 3) {
    const page = await Page.open(`${url}#lesson=${id}`, { width: 1280, height: 720 })
    times.push(await page.read<number>(firstPictureMs).finally(() => page.close()))
  }
  const medianMs = Math.round(median(times))
  process.stdout.write(`${id.padEnd(16)}${medianMs} ms\n`)
}
