/** Grades the attempts that students have saved in the lab. */

import { inBoth, type Language } from '../../lab/bilingual.ts'
import type { Lesson } from '../../lab/lessons/lesson.ts'
import type { GradeReport } from '../../lab/node/grade/grade-report.ts'
import { gradeAll } from '../../lab/node/grade/graders.ts'
import { lessonReport } from '../../lab/node/grade/lesson-report.ts'
import { submissionsIn } from '../../lab/node/grade/submissions.ts'
import { submittedFiles } from '../../lab/node/grade/submitted-files.ts'
import { withProgress } from '../search/with-progress.ts'

/** @throws {InvalidPaths} */
export async function gradeAttempts(
  paths: readonly string[],
  counted: readonly Lesson[],
  language: Language,
): Promise<GradeReport> {
  const { submissions, ungraded } = await submissionsIn(submittedFiles(paths, language))
  const tasks = submissions.map(({ lines }) => ({ lines, lessons: counted.map(({ id }) => id) }))
  const total = tasks.length
  const text = (done: number) => inBoth(`${done} of ${total} students`, `학생 ${total}명 중 ${done}명`)[language]
  const grades = await withProgress({ total, text, isQuiet: true }, (onDone) => gradeAll(tasks, onDone))
  const graded = submissions.map((submission, index) => ({ ...submission, grades: grades[index]! }))
  return lessonReport(graded, ungraded, counted, language)
}
