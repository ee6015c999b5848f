/** The entry point of a grading thread. The pool calls it by name. */

import { nodeHost } from '../../../campaign/node-host.ts'
import { gradeStudent, type TaskGrade } from '../../grading/student-grades.ts'
import { lessons } from '../../lessons/table.ts'

/** The attempts of one student, and the ids of the lessons to grade. */
export interface GradingTask {
  readonly lines: readonly string[]
  readonly lessons: readonly string[]
}

export function gradeOne({ lines, lessons: ids }: GradingTask): Promise<readonly TaskGrade[]> {
  return gradeStudent(
    lines,
    lessons.filter(({ id }) => ids.includes(id)),
    nodeHost(),
  )
}
