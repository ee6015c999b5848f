/** `samsa grade` for course folders: runs every stage of every submission, and reports the points. */

import { GRADING_SEEDS } from '../../course/engine/assignment.ts'
import { courseReport, gradeOf } from '../../course/grade/course-report.ts'
import { gradeAll } from '../../course/grade/grades.ts'
import { submissionsIn } from '../../course/grade/submissions.ts'
import { inBoth } from '../../lab/bilingual.ts'
import { type GradeReport, scoreOf } from '../../lab/node/grade/grade-report.ts'
import { printable } from '../../render/printable.ts'
import type { GradeOptions } from '../lab/grade-options.ts'
import { selected } from './selection.ts'

/** @throws {InvalidPaths} */
export async function gradeCourse(paths: readonly string[], options: GradeOptions): Promise<GradeReport> {
  const { gradescope, assignments, lang: language, seeds = GRADING_SEEDS } = options
  const wanted = selected(assignments)
  const { submissions, ungraded } = await submissionsIn(paths, language, gradescope !== undefined)
  const counted = wanted.filter(
    (each) => assignments !== undefined || submissions.some(({ works }) => works.get(each)!.isHandedIn),
  )
  const note = (line: string) => process.stderr.write(`${printable(line)}\n`)
  const { length } = submissions
  let done = 0
  note(inBoth(`Running the code of ${length} submission(s).`, `제출물 ${length}개의 코드를 실행합니다.`)[language])
  const grading = { counted, seeds, language }
  const graded = await gradeAll(submissions, grading, (each) =>
    note(`[${++done}/${length}] ${each.path}: ${scoreOf(each.grades.map(gradeOf))}`),
  )
  return courseReport(graded, ungraded, grading)
}
