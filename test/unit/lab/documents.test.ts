/** The scenes and script lines in the documents work as they are written there. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import { usagesIn } from '../../../src/lab/script/act-words.ts'
import { addressOfText } from '../../../src/lab/sharing/address.ts'
import { type Challenge, solvedAtUs } from '../../../src/lab/tasks/task.ts'
import { sceneOf, scripted } from '../../support/lab/attempts.ts'

const read = (name: string): string => readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8')

test.for([...read('teaching.md').match(/#lesson=[^`]+/g)!])(
  '%s opens before its answer, and reaches it',
  async (text) => {
    const { lesson, task, done, atMs, ignored } = addressOfText(text)!
    expect(ignored).toBe(0)
    const run = await recordScene(sceneOf(lesson.id), done, nodeHost())
    expect(solvedAtUs(lesson.tasks.find(({ id }) => id === task) as Challenge, run, done)).toBeGreaterThan(atMs! * 1000)
  },
)

test('the manual has a valid example of every kind of act', () => {
  const scene = sceneOf('free-play')
  const { acts } = scripted(
    scene,
    read('lab.md')
      .match(/(?<=^\| `)\d[^`]+/gm)!
      .join('; '),
  )
  expect(new Set(acts.map(({ kind }) => kind))).toEqual(new Set(usagesIn(scene).map((usage) => usage.split(' ')[0])))
})
