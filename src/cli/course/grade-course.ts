/** `samsa grade` for course folders and projects: runs every stage of every submission, and reports the points. */

import { gradeProjects } from '../../course/broker/project/grade-projects.ts'
import { PROJECT_NAME } from '../../course/broker/project/project-file.ts'
import { GRADING_SEEDS } from '../../course/engine/assignment.ts'
import { courseReport, gradeOf } from '../../course/grade/course-report.ts'
import { gradeAll } from '../../course/grade/grades.ts'
import { submissionsIn } from '../../course/grade/submissions.ts'
import { inBoth } from '../../lab/bilingual.ts'
import { type GradeReport, scoreOf } from '../../lab/node/grade/grade-report.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import type { GradeOptions } from '../lab/grade-options.ts'
import { StopRequests } from '../process/stop-requests.ts'
import { assignmentSandbox, projectIsolation } from './isolation.ts'
import { selected } from './selection.ts'

const note = (line: string) => process.stderr.write(`${printable(line)}\n`)

/** @throws {InvalidPaths} */
export async function gradeCourse(paths: readonly string[], options: GradeOptions): Promise<GradeReport> {
  const { gradescope, assignments, lang: language, seeds = GRADING_SEEDS } = options
  const wanted = selected(assignments)
  const { submissions, ungraded } = await submissionsIn(paths, language, gradescope !== undefined)
  const counted = wanted.filter(
    (each) => assignments !== undefined || submissions.some(({ works }) => works.get(each)!.isHandedIn),
  )
  const { length } = submissions
  let done = 0
  const sandbox = assignmentSandbox(paths, options, note)
  note(inBoth(`Running the code of ${length} submission(s).`, `제출물 ${length}개의 코드를 실행합니다.`)[language])
  const grading = { counted, seeds, language, sandbox }
  const graded = await gradeAll(submissions, grading, (each) =>
    note(`[${++done}/${length}] ${each.path}: ${scoreOf(each.grades.map(gradeOf))}`),
  )
  return courseReport(graded, ungraded, grading)
}

/** @throws {InvalidPaths} */
export function gradeBrokers(paths: readonly string[], options: GradeOptions): Promise<GradeReport> {
  const { gradescope, assignments = [], seeds, lang: language } = options
  if (seeds !== undefined || assignments.some((name) => name !== PROJECT_NAME))
    throw wrongUsage(
      `the project ${PROJECT_NAME} is graded alone, and always with the same seed; grade the other assignments with a second command`,
    )
  const isolation = projectIsolation(paths, options, note)
  // An exit kills the brokers and deletes the copies.
  void new StopRequests({}).asked.then(() => process.exit(ExitCode.interrupted))
  return gradeProjects({ paths, language, isOneStudent: gradescope !== undefined }, isolation, note)
}
