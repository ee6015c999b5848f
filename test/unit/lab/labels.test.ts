/** The labels of a lecture's picture can be read, on a slide and on a phone. */

import { expect, test } from 'vitest'
import { cueOf } from '../../../src/course/lectures/cue.ts'
import { momentOf } from '../../../src/course/lectures/moment.ts'
import { filmOf } from '../../../src/lab/motion/film/film.ts'
import { subjectOfScene } from '../../../src/lab/motion/film/scene-subject.ts'
import { frameOf } from '../../../src/lab/motion/frame/frame.ts'
import type { Size } from '../../../src/lab/motion/frame/layout.ts'
import { type Shape, widthOf } from '../../../src/lab/motion/shape.ts'

const slide = { width: 1200, height: 350 }
const phone = { width: 360, height: 0 }

async function shapesOf(scene: string, size: Size): Promise<readonly Shape[]> {
  const cue = cueOf(scene, 1)
  const { run, atUs } = await momentOf(cue, cue.address.atMs, 1)
  const options = { ...size, language: 'en', isPresented: true, hasLargeLabels: true } as const
  return frameOf(filmOf(subjectOfScene(run)), atUs, options).shapes
}

function isUnder({ attributes: bubble }: Shape, { attributes: label, text = '' }: Shape): boolean {
  const width = widthOf(text)
  const look = String(label['class'])
  const left =
    Number(label['x']) - width * (/middle|letter/.test(look) ? 0.5 : /right/.test(look) ? 1 : 0) - Number(bubble['x'])
  const baseline = Number(label['y']) - Number(bubble['y'])
  return left + width > 0 && left < Number(bubble['width']) && baseline > 0 && baseline - 10 < Number(bubble['height'])
}

test.each([
  ['billing', '#lesson=schemas&do=shop:remove-price@5000&at=9500'],
  ['totals', '#lesson=uses&clock=shop:-10000@9000&at=12500'],
])('the speech bubble of %s covers only its own words', async (name, scene) => {
  for (const size of [slide, phone]) {
    const shapes = await shapesOf(scene, size)
    const bubble = shapes.find(({ key }) => key === `bubble ${name}`)!
    const covered = shapes.filter((shape) => shape.text && isUnder(bubble, shape))
    expect(covered.map(({ key }) => key)).toEqual([`bubble ${name} words`])
  }
})

test('on a phone, the legend names a high watermark that has scrolled out of view', async () => {
  const shapes = await shapesOf('#lesson=high-watermark&task=stall&kill=3@8000&at=10400', phone)
  expect(shapes.map(({ text }) => text)).toContain('high watermark 30 ←')
})
