/** Challenges are graded by what the brokers do. The typical wrong attempts score nothing, each with its reason. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { storyOf } from '../../../src/lab/explanations/story.ts'
import { lessonNamed, lessons } from '../../../src/lab/lessons/table.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import { untouched } from '../../../src/lab/script/act.ts'
import { type Challenge, judgeAttempt, solvedAtUs } from '../../../src/lab/tasks/task.ts'
import { everyNth } from '../../support/amount.ts'
import { misses, sceneOf, scripted, solutions } from '../../support/lab/attempts.ts'
import { expectDrawable } from '../../support/lab/frames.ts'

const host = nodeHost()

async function attemptAt(lesson: string, id: string, script: string) {
  const task = lessonNamed(lesson)!.tasks.find((each) => each.id === id) as Challenge
  const done = scripted(sceneOf(lesson), script)
  return { task, done, run: await recordScene(sceneOf(lesson), done, host) }
}

test.for(everyNth(4, solutions))(
  '%s: %s is solved by %s, and explained in both languages',
  async ([lesson, task, script]) => {
    const attempt = await attemptAt(lesson, task, script)
    const { isSolved, says } = judgeAttempt(attempt)
    expect(isSolved, says.en).toBe(true)
    expectDrawable(attempt.run)
    // The page judges runs that are cut off at the cursor.
    expect(solvedAtUs(attempt.task, attempt.run, attempt.done)).toBeGreaterThan(0)
    const texts = [says, ...storyOf(attempt.run).flatMap(({ what, why }) => [what, why ?? what])]
    expect(texts.filter(({ en, ko }) => /undefined|NaN/.test(en + ko) || !/[가-힣]/.test(ko))).toEqual([])
  },
)

test.for(everyNth(10, misses))('%s: %s is missed by %s, with the reason', async ([lesson, task, script, reason]) => {
  const { isSolved, says } = judgeAttempt(await attemptAt(lesson, task, script))
  expect(says.en).toMatch(reason)
  expect(says.ko).toMatch(/[가-힣]/)
  expect(isSolved).toBe(false)
})

test('every challenge has a solution and at least three wrong attempts here', () => {
  for (const { id: lesson, tasks } of lessons) {
    for (const { id } of tasks.filter(({ kind }) => kind === 'challenge')) {
      const isOfIt = (row: readonly unknown[]): boolean => row[0] === lesson && row[1] === id
      expect(solutions.some(isOfIt), id).toBe(true)
      expect(misses.filter(isOfIt).length, id).toBeGreaterThanOrEqual(3)
    }
  }
})

test('a challenge counts as solved only from the moment at which the run reaches its goal', async () => {
  const { task, run, done } = await attemptAt('high-watermark', 'stall', '8 kill 3')
  expect(solvedAtUs(task, run, done)).toBeGreaterThan(10_000_000)
  expect(solvedAtUs(task, run, done)).toBeLessThan(11_000_000)
  expect(solvedAtUs(task, run, untouched)).toBeUndefined()
})
