/** The options of `samsa grade`. */

import type { Platform } from '../../course/gradebook/roster.ts'
import type { Language } from '../../lab/bilingual.ts'
import type { Lesson } from '../../lab/lessons/lesson.ts'
import { lessons } from '../../lab/lessons/table.ts'
import { problems } from '../../lab/node/grade/problems.ts'
import { wrongUsage } from '../command-error.ts'

export interface GradeOptions {
  /** The path of the CSV file to write. */
  readonly csv?: string
  /** The path of Gradescope's `results.json` for one submission. */
  readonly gradescope?: string
  /** The ids of the lessons to grade. Default: all. */
  readonly lessons?: readonly string[]
  /** The names of the course's assignments to grade. Default: those that anybody has handed in. */
  readonly assignments?: readonly string[]
  /** The seeds of the assignments' random stages. */
  readonly seeds?: readonly number[]
  /** False with `--no-isolation`. */
  readonly isolation?: boolean
  /** Further folders that projects may read. */
  readonly allowRead?: readonly string[]
  /** The path of the list of students. With it, `csv` is a gradebook. */
  readonly roster?: string
  /** Such as `lab=20`. */
  readonly weights?: readonly string[]
  /** The format of the gradebook. Default: that of the roster. */
  readonly platform?: Platform
  readonly lang: Language
}

/** @throws {CommandError} for an unknown id */
export function countedLessons(asked: readonly string[] | undefined, language: Language): readonly Lesson[] {
  const ids = lessons.map(({ id }) => id)
  const unknown = asked?.find((id) => !ids.includes(id))
  if (unknown !== undefined) throw wrongUsage(problems.unknownLessonOption(unknown, ids.join(', '))[language])
  return lessons.filter(({ id }) => asked?.includes(id) ?? true)
}
