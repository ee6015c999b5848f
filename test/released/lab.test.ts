/** A submission of commit 265845d solved every task. Each of its lines is also a shared scene. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { attemptLinesIn } from '../../src/lab/grading/hand-in-text.ts'
import { gradeStudent } from '../../src/lab/grading/student-grades.ts'
import { addressOfText, textOfAddress } from '../../src/lab/sharing/address.ts'
import { amount } from '../support/amount.ts'

const lines = attemptLinesIn(readFileSync(new URL('265845d/submission.txt', import.meta.url), 'utf8'))

test('every scene opens with its task, switches and script', () => {
  expect(lines).toHaveLength(34)
  expect(lines.map((line) => textOfAddress(addressOfText(line)!))).toEqual(lines)
})

test.for(lines.filter((_, index) => index % amount(1, 7) === 0))('%s is still solved', async (line) => {
  const { lesson, task } = addressOfText(line)!
  const grade = (await gradeStudent([line], [lesson], nodeHost())).find((each) => each.task === task)
  expect(grade?.isSolved, grade?.says.en).toBe(true)
})
