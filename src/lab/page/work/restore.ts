/** Continues on this computer from a submission that the student saved on another. */

import type { Host } from '../../../sim/loop/host.ts'
import { gradeStudent } from '../../grading/student-grades.ts'
import { lessons } from '../../lessons/table.ts'
import { addressOfText, studentIn } from '../../sharing/address.ts'
import { identityOf, type Student } from '../../sharing/student.ts'
import type { StudentWork } from './student-work.ts'

/** The lines that are attempts of this student, at most one for each task. */
export function attemptsOf(student: Student, lines: readonly string[]): readonly string[] {
  const byTask = new Map<string, string>()
  for (const line of lines) {
    const address = addressOfText(line)
    if (address?.task === undefined || identityOf(studentIn(address)) !== identityOf(student)) continue
    byTask.set(`${address.lesson.id} ${address.task}`, line)
  }
  return [...byTask.values()]
}

/** A submission has no scores, so its attempts are graded again, lesson by lesson. It stops if the user changes. */
export async function restore(
  work: StudentWork,
  lines: readonly string[],
  host: Host,
  onProgress: () => void,
): Promise<void> {
  const identity = identityOf(work.user)
  for (const lesson of lessons) {
    const grades = await gradeStudent(lines, [lesson], host)
    if (identityOf(work.user) !== identity) return
    for (const { task, line, isSolved } of grades) if (line !== undefined) work.adopt(lesson, task, { isSolved, line })
    onProgress()
  }
}
