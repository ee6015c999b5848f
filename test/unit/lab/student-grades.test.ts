/** The grader runs every attempt again, and believes nothing that a text says of itself. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { gradeStudent } from '../../../src/lab/grading/student-grades.ts'
import { lessonNamed } from '../../../src/lab/lessons/table.ts'
import { questionRuns } from '../../../src/lab/running/question-runs.ts'
import { seedOf } from '../../../src/lab/sharing/student.ts'
import type { Prediction } from '../../../src/lab/tasks/task.ts'

const host = nodeHost()
const grades = (lesson: string, ...lines: string[]) =>
  gradeStudent(
    lines.map((line) => `lesson=${lesson}&${line}`),
    [lessonNamed(lesson)!],
    host,
  )

const never = 'student=Ada&task=never&with=commit-first'
const gone = 'student=Ada&task=never&kill=billing@9100'
const idle = `${never}&kill=billing@100-200`
const solution = `${never}&kill=billing@9100-10000&kill=billing@13100-14000&kill=billing@17400-18000`

test('an answer is correct only for the student from whose seed it comes', async () => {
  const lesson = lessonNamed('offsets')!
  const scene = lesson.sceneOf(seedOf('Ada'))
  const { answer } = await (lesson.tasks[0] as Prediction).ask(questionRuns(scene, host))
  const handed = (student: string) => grades('offsets', `student=${student}&task=goes-on&answer=${answer}`)
  expect((await handed('Ada'))[0]).toMatchObject({ isSolved: true, line: expect.stringContaining('student=Ada') })
  expect((await handed('Bob'))[0]).toMatchObject({ isSolved: false, line: expect.stringContaining('student=Bob') })
})

test('one attempt that solves a task is enough; otherwise the last attempt is explained', async () => {
  const [, , missed] = await grades('offsets', gone, idle)
  expect(missed).toMatchObject({ lesson: 'offsets', task: 'never', isSolved: false, line: `lesson=offsets&${idle}` })
  expect(missed!.says.en).toMatch(/was idle/)
  const [, , solved] = await grades('offsets', idle, solution, gone)
  expect(solved).toMatchObject({ isSolved: true, line: `lesson=offsets&${solution}` })
})

test('a wrong hash does not change the grade, but a failed attempt gets a hint about another version', async () => {
  const run = `&run=${'0'.repeat(16)}`
  const [, , missed] = await grades('offsets', `${idle}${run}`)
  expect(missed).toMatchObject({ isSolved: false, says: { ko: expect.stringContaining('다른 버전') } })
  expect(missed!.says.en).toMatch(/was idle.* another version of samsa/)
  const [, , solved] = await grades('offsets', `${solution}${run}`)
  expect(solved!.isSolved).toBe(true)
})

test('a task that was not attempted has no points, and says so', async () => {
  expect(await grades('offsets', 'student=Ada&task=goes-on', 'student=Ada&task=twice')).toMatchObject([
    { task: 'goes-on', isSolved: false, says: { en: 'No number was given.' } },
    { task: 'twice', isSolved: false, says: { en: expect.stringMatching(/not done anything/) } },
    { task: 'never', isSolved: false, says: { en: 'Not tried.' }, line: undefined },
    { task: 'automatic', isSolved: false, says: { en: 'Not tried.' }, line: undefined },
  ])
})
