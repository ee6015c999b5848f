/** The scenes and script lines in the documents work as they are written there. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { lessonsAndFreePlay } from '../../../src/lab/lessons/table.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import { usagesIn } from '../../../src/lab/script/act-words.ts'
import { addressOfText } from '../../../src/lab/sharing/address.ts'
import { type Challenge, solvedAtUs } from '../../../src/lab/tasks/task.ts'
import { everyNth } from '../../support/amount.ts'
import { sceneOf, scripted } from '../../support/lab/attempts.ts'

const read = (name: string): string => readFileSync(new URL(`../../../docs/teaching/${name}`, import.meta.url), 'utf8')

const scenesIn = (name: string): readonly string[] => read(name).match(/#lesson=[^`]+/g)!

test.for(everyNth(6, scenesIn('teaching.md')))('%s opens before its answer, and reaches it', async (text) => {
  const { lesson, task, done, atMs, ignored } = addressOfText(text)!
  expect(ignored).toBe(0)
  const run = await recordScene(sceneOf(lesson.id), done, nodeHost())
  expect(solvedAtUs(lesson.tasks.find(({ id }) => id === task) as Challenge, run, done)).toBeGreaterThan(atMs! * 1000)
})

test('the Korean run sheet has the same scenes', () => {
  expect(scenesIn('teaching.ko.md')).toEqual(scenesIn('teaching.md'))
})

test('the manual lists the lessons in their order', () => {
  const listed = read('lab.md').match(/(?<=^\| [\d ]+\| `)[^`]+/gm)
  expect(listed).toEqual(lessonsAndFreePlay.map(({ id }) => id))
})

test('the examples of acts that only some lessons have are valid there', () => {
  const rows = [...read('../reference/lab.md').matchAll(/^\| `([a-z-]+)` +\| `(\d[^`]+)/gm)]
  const kinds = rows.map(([, lesson, line]) => scripted(sceneOf(lesson!), line!).acts[0]!.kind)
  expect(kinds).toEqual(['start', 'move', 'delete', 'do'])
})

test('the manual has a valid example of every kind of act', () => {
  const scene = sceneOf('free-play')
  const { acts } = scripted(
    scene,
    read('../reference/lab.md')
      .match(/(?<=^\| `)\d[^`]+/gm)!
      .join('; '),
  )
  expect(new Set(acts.map(({ kind }) => kind))).toEqual(new Set(usagesIn(scene).map((usage) => usage.split(' ')[0])))
})
