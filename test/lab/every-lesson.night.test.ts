/** Every lesson in the browser: the same run as in Node, quick to seek in, and readable. `test:long thorough` takes every scene and look. */

import { describe, expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { lessonsAndFreePlay } from '../../src/lab/lessons/table.ts'
import { recordScene } from '../../src/lab/running/scene-run.ts'
import { textOfAddress } from '../../src/lab/sharing/address.ts'
import { amount } from '../support/amount.ts'
import { sceneOf, scripted, solutions } from '../support/lab/attempts.ts'
import type { Look, Page } from '../support/lab/chromium.ts'
import { badTexts } from './bad-texts.ts'
import { labInTests, projector } from './lab-page.ts'

let page: Page
const { textOf, open, show } = labInTests((opened) => {
  page = opened
})

const looks: readonly Look[] = [projector, { width: 1920, height: 1080 }].flatMap((size) => [
  size,
  { ...size, scheme: 'dark' },
])

const moreScenes = [
  ['start', undefined, '6 send shop 1 D; 7 send shop 1 A; 8 send shop 1 F'],
  ['keys', 'which-partition', '8 partitions orders 5'],
  ['free-play', undefined, '4 power 1; 6 pause ann; 7 delay 2 3 100; 9 isolate 4; +ignore-epochs'],
] as const

const pictureScale = `(async () => {
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame)
  return document.querySelector('#picture svg').getScreenCTM().a
})()`

const places = [2, 8, 4, 9, 1, 6, 3, 7, 5]
const seekEverywhere = `for (const tenths of ${JSON.stringify(places)}) {
  const seek = document.querySelector('#seek')
  seek.value = (seek.max * tenths) / 10
  seek.dispatchEvent(new Event('input'))
  document.body.offsetHeight
}`

/** The mean CPU time of a jump to another time of the run, with layout. */
const seekMs = async () => (await page.cpuMsOf(seekEverywhere)) / places.length

describe.each(lessonsAndFreePlay)('$id', (lesson) => {
  // The guided lesson has no records without a script.
  const plain = lesson.guide === undefined ? [[lesson.id, undefined, ''] as const] : []
  const scenes = [...solutions, ...moreScenes, ...plain].filter(([id]) => id === lesson.id)

  test.for(scenes.slice(0, amount(scenes.length, 1)))(
    '%s, %s, "%s" runs as in Node and can be read',
    async ([id, task, script]) => {
      const done = scripted(sceneOf(id), script)
      const atMs = sceneOf(id).endMs * 0.8
      const hash = await open(
        textOfAddress({ lesson, student: '', task, answer: undefined, done, atMs, build: undefined, hash: undefined }),
      )
      expect(hash).toBe((await recordScene(sceneOf(id), done, nodeHost())).hash)
      expect(await textOf('#title')).toBe(lesson.title.en)
      if (lesson.guide !== undefined) await page.click('#guide-steps li:last-child button')
      expect(await page.read(`document.querySelectorAll('#picture :is(.dot, .tile, .stroke)').length`)).toBeGreaterThan(
        2,
      )
      if (lesson.details?.includes('logs')) {
        expect(await page.read(`document.querySelectorAll('#rows .batch').length`)).toBeGreaterThan(2)
      }
      for (const look of looks.slice(0, amount(looks.length, 1))) {
        await page.look(look)
        const usualScale = await page.read<number>(pictureScale)
        await page.press('p')
        expect.soft(await page.read(badTexts), 'presenting the picture alone').toEqual([])
        expect.soft(await page.read(pictureScale), 'presenter mode enlarges').toBeGreaterThan(usualScale)
        for (const detail of lesson.inspector ? ['bytes'] : (lesson.details ?? [])) await show(detail)
        for (const [key, mode] of [
          ['t', 'presenting'],
          ['l', 'presenting, Korean'],
          ['p', 'Korean'],
          ['l', 'English'],
        ] as const) {
          await page.press(key)
          expect.soft(await page.read(badTexts), `${JSON.stringify(look)}, ${mode}`).toEqual([])
        }
        await page.press('t')
      }
      expect(await seekMs()).toBeLessThanOrEqual(100)
    },
  )
})

test('Korean letters are letters', async () => {
  const differ = await page.read<boolean>(`(() => {
    const drawn = ['가', '힣'].map((letter) => {
      const canvas = document.createElement('canvas')
      const context = canvas.getContext('2d')
      context.font = '40px ' + getComputedStyle(document.documentElement).fontFamily
      context.fillText(letter, 20, 60)
      return canvas.toDataURL()
    })
    return drawn[0] !== drawn[1]
  })()`)
  expect(differ, 'no font here has Korean letters; Debian has them in fonts-nanum').toBe(true)
})

test('the check finds text that is planted small, clipped and overlapping', async () => {
  await page.press('p')
  await page.read(
    `document.querySelector('#title').style = 'font-size: 19px; flex: none; width: 9px; white-space: nowrap'`,
  )
  const kinds = (await page.read<string[]>(badTexts)).map((problem) => problem.split(':')[0])
  expect(new Set(kinds)).toEqual(new Set(['small', 'cut off', 'overlap']))
})

test('the measurement of a seek counts computing, but not waiting', async () => {
  const computing = 'for (let step = 0; step < 2e7; step++) window.planted = Math.sin(step)'
  expect(await page.cpuMsOf(computing)).toBeGreaterThan(20)
  expect(await page.cpuMsOf('new Promise((resolve) => setTimeout(resolve, 1000))')).toBeLessThan(500)
})
