/** The page's verdict on a challenge never tells what happens after the cursor. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { lessonNamed } from '../../../src/lab/lessons/table.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import { ChallengeProgress } from '../../../src/lab/tasks/progress.ts'
import type { Challenge } from '../../../src/lab/tasks/task.ts'
import { sceneOf, scripted } from '../../support/lab/attempts.ts'

async function statesOf(lesson: string, id: string, script: string, seconds: readonly number[]) {
  const task = lessonNamed(lesson)!.tasks.find((each) => each.id === id) as Challenge
  const done = scripted(sceneOf(lesson), script)
  const progress = new ChallengeProgress(task, await recordScene(sceneOf(lesson), done, nodeHost()), done)
  return seconds.map((second) => progress.at(second * 1_000_000).state)
}

test('a new leader is not announced before the session of the old one has expired', async () => {
  const states = await statesOf('high-watermark', 'stall', '8 kill 2', [7, 8, 10.1, 13, 30])
  expect(states).toEqual(['open', 'open', 'open', 'hint', 'missed'])
})

test('a solution gets no hint on the way, and is solved from the moment that shows it', async () => {
  expect(await statesOf('log', 'lose', '14.5-16 power 1', [14, 15.9, 20, 30])).toEqual([
    'open',
    'open',
    'solved',
    'solved',
  ])
})

test('a truncation that spares the committed records is not reported as a log without divergence', async () => {
  const task = lessonNamed('leader-epochs')!.tasks.find(({ id }) => id === 'too-much') as Challenge
  const done = scripted(sceneOf('leader-epochs'), '8-15 isolate 2; 9.8-15 kill 2; +truncate-to-watermark')
  const { final } = new ChallengeProgress(task, await recordScene(sceneOf('leader-epochs'), done, nodeHost()), done)
  expect(final).toMatchObject({ isSolved: false, says: { en: expect.stringContaining('was up to date') } })
})

test('a setting that the task forbids is reported at once', async () => {
  expect(await statesOf('log', 'lose', '20 set shop linger.ms 7', [0])).toEqual(['missed'])
})
