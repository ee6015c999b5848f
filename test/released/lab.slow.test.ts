/** A submission of commit 265845d solved every task. Each of its lines is also a shared scene. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { attemptLinesIn } from '../../src/lab/grading/hand-in-text.ts'
import { gradeStudent } from '../../src/lab/grading/student-grades.ts'
import { addressOfText, textOfAddress } from '../../src/lab/sharing/address.ts'
import { amount } from '../support/amount.ts'

const read = (name: string): string => readFileSync(new URL(`265845d/${name}`, import.meta.url), 'utf8')
const lines = attemptLinesIn(read('submission.txt'))

test('every scene opens with its task, switches and script', () => {
  expect(lines).toHaveLength(34)
  expect(lines.map((line) => textOfAddress(addressOfText(line)!))).toEqual(lines)
})

async function gradeOf(line: string) {
  const { lesson, task } = addressOfText(line)!
  return (await gradeStudent([line], [lesson], nodeHost())).find((each) => each.task === task)!
}

test.for(lines.filter((_, index) => index % amount(1, 7) === 0))('%s is still solved', async (line) => {
  const grade = await gradeOf(line)
  expect(grade.isSolved, grade.says.en).toBe(true)
})

const graded = read('grades.txt').trim().split('\n')

test.for(graded.filter((_, index) => index % amount(1, 19) === 0))('%s keeps its grade', async (row) => {
  const [points, line] = row.split(' ')
  const grade = await gradeOf(line!)
  expect(Number(grade.isSolved), grade.says.en).toBe(Number(points))
})
