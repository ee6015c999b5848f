/** The lab in one Chromium for all tests of a file. They are skipped without Chromium, and fail on any console error. */

import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'

const labUrl = new URL('../../dist/lab/lab.html', import.meta.url).href
export const projector = { width: 1280, height: 720 }
/** As high as its page, which scrolls on a real one. */
export const phone = { width: 390, height: 2400 }

export function labInTests(onOpened: (page: Page) => void) {
  let page: Page
  beforeAll(async () => {
    if (whyNoChromium !== undefined) return
    page = await Page.open(labUrl, projector)
    // The tests of the name form open their own page.
    await page.reloadAfter(`localStorage.setItem('samsa lab student', ' ')`)
    onOpened(page)
  })
  beforeEach(({ skip }) => skip(whyNoChromium !== undefined, whyNoChromium))
  afterEach(() => expect(page?.errors.splice(0) ?? []).toEqual([]))
  afterAll(() => page?.close())

  const textOf = async (selector: string): Promise<string> =>
    (await page.read<string>(`document.querySelector('${selector}').textContent`)).replaceAll('\u00a0', ' ')

  /** Resolves with the hash of the run, once the run and the question are there and the layout is final. */
  const untilRun = async (): Promise<string> => {
    await page.until(
      `/[0-9a-f]{16}/.test(document.querySelector('#run').textContent) && !document.querySelector('#prediction:not([hidden]) :disabled')`,
    )
    return /[0-9a-f]{16}/.exec(await textOf('#run'))![0]
  }

  /** Drops a scene on the page. */
  const open = async (scene: string): Promise<string> => {
    await page.read(
      `void (window.dropped = new Promise((resolve) => addEventListener('drop', () => resolve(), { once: true })))`,
    )
    await page.drop({ text: scene })
    await page.read('window.dropped')
    return untilRun()
  }

  /** Opens a detail under the picture, unless it is open. */
  const show = async (detail: string): Promise<void> => {
    await page.read(`document.querySelector('#show-${detail}[aria-pressed=false]')?.click()`)
    // The picture follows its new size in the next frame.
    await page.read('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))')
  }

  return { textOf, untilRun, open, show }
}
