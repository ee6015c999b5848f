/** In each student's scene, doing nothing and the typical wrong answers score nothing, each with its reason. */

import { describe, expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { lessons } from '../../../src/lab/lessons/table.ts'
import { questionRuns } from '../../../src/lab/running/question-runs.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import { untouched } from '../../../src/lab/script/act.ts'
import { seedOf, studentNumberOf } from '../../../src/lab/sharing/student.ts'
import { judgeAnswer, judgeAttempt } from '../../../src/lab/tasks/task.ts'
import { amount } from '../../support/amount.ts'

const host = nodeHost()

const students = amount(['', ...Array.from({ length: 20 }, (_, index) => `student ${index}`)], ['student 0'])

describe.each(lessons)('$id', (lesson) => {
  test.for(students)('%j scores nothing for doing nothing, and has three wrong answers explained', async (student) => {
    const scene = lesson.sceneOf(seedOf(student))
    const run = await recordScene(scene, untouched, host)
    expect(run.problem).toBeUndefined()
    expect(lesson.tasks[0]!.kind).toBe('prediction')
    for (const task of lesson.tasks) {
      if (task.kind === 'challenge') {
        expect(judgeAttempt({ task, run, done: untouched }).says.en).toMatch(/not done anything/)
        expect(task.judge(run, untouched).isSolved).toBe(false)
        continue
      }
      const question = await task.ask(questionRuns(scene, host, run))
      expect(judgeAnswer(question, question.answer).isSolved).toBe(true)
      const wrong = new Set(question.mistakes.map(({ value }) => value).filter((value) => value !== question.answer))
      expect(wrong.size).toBeGreaterThanOrEqual(3)
      const unexplained = judgeAnswer(question, 123_456)
      expect(unexplained.isSolved).toBe(false)
      for (const value of wrong) {
        expect(judgeAnswer(question, value).isSolved).toBe(false)
        expect(judgeAnswer(question, value).says).not.toEqual(unexplained.says)
      }
    }
  })
})

test('each student has their own seed, however they write their name', () => {
  expect(seedOf('Ada')).toBe(seedOf(' ada '))
  expect(seedOf('민지')).toBe(seedOf('민지'.normalize('NFD')))
  expect(new Set(['', 'ada', 'kim', '민지'].map((name) => seedOf(name))).size).toBe(4)
})

test('with a student number, the seed does not depend on the name', () => {
  expect(seedOf('Kim', '20240001')).toBe(seedOf('김민지', studentNumberOf('２０２４-0001 ')))
  expect(seedOf('Kim', '20240001')).not.toBe(seedOf('Kim', '20240002'))
})
