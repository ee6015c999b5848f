/**
 * `samsa grade`: replays the attempts that students submitted, and reports which tasks each has solved and why the
 * others failed.
 */

import { writeFileSync } from 'node:fs'
import type { Language } from '../../lab/bilingual.ts'
import type { Lesson } from '../../lab/lessons/lesson.ts'
import { lessons } from '../../lab/lessons/table.ts'
import { printable } from '../../reporters/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { checkWritable } from '../option-values.ts'
import { csvOf, gradescopeOf } from './grade-files.ts'
import { type Graded, printGrades } from './grade-report.ts'
import { gradeAll } from './graders.ts'
import { submissionsIn } from './submitted-files.ts'

export interface GradeOptions {
  /** The path of the CSV file to write. */
  readonly csv?: string
  /** The path of Gradescope's `results.json` for one submission. */
  readonly gradescope?: string
  /** The ids of the lessons to grade. Default: all. */
  readonly lessons?: readonly string[]
  readonly lang: Language
}

export async function grade(paths: readonly string[], options: GradeOptions): Promise<ExitCode> {
  const { csv, gradescope, lang } = options
  const counted = countedLessons(options.lessons)
  for (const file of [csv, gradescope]) if (file !== undefined) checkWritable(file)
  const { submissions, problems } = submissionsIn(paths)
  const grades = await gradeAll(submissions.map(({ lines }) => ({ lines, lessons: counted.map(({ id }) => id) })))
  const graded: readonly Graded[] = submissions.map((submission, index) => ({ ...submission, grades: grades[index]! }))
  printGrades(graded, lang)
  for (const problem of problems) process.stderr.write(`${printable(problem)}\n`)
  if (csv !== undefined) writeFileSync(csv, csvOf(graded, counted))
  if (gradescope !== undefined) {
    writeFileSync(gradescope, gradescopeOf({ graded, problems, counted, language: lang }))
  }
  const isMixed = gradescope !== undefined && graded.length > 1
  if (isMixed) process.stderr.write('--gradescope takes one submission, but these files are from several students\n')
  return problems.length > 0 || isMixed ? ExitCode.failed : ExitCode.ok
}

function countedLessons(asked: readonly string[] | undefined): readonly Lesson[] {
  const ids = lessons.map(({ id }) => id)
  const unknown = asked?.find((id) => !ids.includes(id))
  if (unknown !== undefined)
    throw wrongUsage(`there is no lesson ${unknown}; --lessons takes a list of ${ids.join(', ')}`)
  return lessons.filter(({ id }) => asked?.includes(id) ?? true)
}
