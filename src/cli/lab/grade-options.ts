/** The options of `samsa grade`. */

import type { Language } from '../../lab/bilingual.ts'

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
  readonly lang: Language
}
