/** Grades everything that students have handed in. */

import type { Language } from '../../bilingual.ts'
import type { Lesson } from '../../lessons/lesson.ts'
import type { GradeReport } from './grade-report.ts'
import { gradeAll } from './graders.ts'
import { lessonReport } from './lesson-report.ts'
import { submissionsIn } from './submissions.ts'
import { submittedFiles } from './submitted-files.ts'

/** @throws {InvalidPaths} */
export async function gradePaths(
  paths: readonly string[],
  counted: readonly Lesson[],
  language: Language,
): Promise<GradeReport> {
  const { submissions, ungraded } = await submissionsIn(submittedFiles(paths, language))
  const grades = await gradeAll(submissions.map(({ lines }) => ({ lines, lessons: counted.map(({ id }) => id) })))
  const graded = submissions.map((submission, index) => ({ ...submission, grades: grades[index]! }))
  return lessonReport(graded, ungraded, counted, language)
}
