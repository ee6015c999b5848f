/**
 * `samsa grade`: replays the attempts that students submitted, and reports which tasks each has solved and why the
 * others failed.
 */

import { writeFileSync } from 'node:fs'
import type { Language } from '../../lab/bilingual.ts'
import type { Lesson } from '../../lab/lessons/lesson.ts'
import { lessons } from '../../lab/lessons/table.ts'
import { csvOf, gradescopeOf } from '../../lab/node/grade/grade-files.ts'
import { gradePaths } from '../../lab/node/grade/grade-paths.ts'
import { gradesText, nameOf } from '../../lab/node/grade/grade-report.ts'
import { InvalidPaths, problems } from '../../lab/node/grade/problems.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { checkWritable } from '../option-values.ts'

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
  const counted = countedLessons(options.lessons, lang)
  for (const file of [csv, gradescope]) if (file !== undefined) checkWritable(file)
  const report = await gradePaths(paths, counted, lang).catch((error: unknown) => {
    throw error instanceof InvalidPaths ? wrongUsage(error.message) : error
  })
  const { graded, ungraded } = report
  const isMixed = gradescope !== undefined && graded.length > 1
  process.stdout.write(gradesText(report))
  const warnings = [
    ...ungraded.map(({ path, problem }) => `${path}: ${problem[lang]}`),
    ...graded.flatMap((each) => (each.doubt === undefined ? [] : `${nameOf(each, lang)}: ${each.doubt[lang]}`)),
    ...(graded.length + ungraded.length === 0 ? paths.map((path) => `${path}: ${problems.noFiles[lang]}`) : []),
    ...(isMixed ? [problems.severalStudents[lang]] : []),
  ]
  for (const warning of warnings) process.stderr.write(`${printable(warning)}\n`)
  if (csv !== undefined) writeFileSync(csv, csvOf(report))
  if (gradescope !== undefined) writeFileSync(gradescope, gradescopeOf(report))
  return ungraded.length > 0 || isMixed ? ExitCode.failed : ExitCode.ok
}

function countedLessons(asked: readonly string[] | undefined, language: Language): readonly Lesson[] {
  const ids = lessons.map(({ id }) => id)
  const unknown = asked?.find((id) => !ids.includes(id))
  if (unknown !== undefined) throw wrongUsage(problems.unknownLessonOption(unknown, ids.join(', '))[language])
  return lessons.filter(({ id }) => asked?.includes(id) ?? true)
}
