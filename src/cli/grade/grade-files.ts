/** Grades as files: CSV for spreadsheets, and the results of a Gradescope autograder. */

import type { Language } from '../../lab/bilingual.ts'
import { gradesOfNobody, type TaskGrade } from '../../lab/grading/student-grades.ts'
import type { Lesson } from '../../lab/lessons/lesson.ts'
import { type Graded, nameOf, taskLabel } from './grade-report.ts'

/**
 * One row per student. A task is 1 if it is solved, 0 if it is not, and empty if it was not attempted. The text begins
 * with a byte-order mark, which Excel needs to recognise UTF-8.
 */
export function csvOf(graded: readonly Graded[], counted: readonly Lesson[]): string {
  const heads = gradesOfNobody(counted).map(taskLabel)
  const rows = graded.map(({ student, files, grades }) => [
    ...[student, files.join(' '), String(grades.filter(({ isSolved }) => isSolved).length)],
    ...grades.map(({ isSolved, line }) => (line === undefined ? '' : String(Number(isSolved)))),
  ])
  const lines = [['student', 'files', 'solved', ...heads], ...rows].map((cells) => cells.map(csvCell).join(','))
  return `\ufeff${lines.join('\r\n')}\r\n`
}

/** A leading apostrophe keeps spreadsheets from evaluating a name that looks like a formula. */
function csvCell(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}

export interface GradescopeOptions {
  readonly graded: readonly Graded[]
  readonly problems: readonly string[]
  /** The lessons that are graded. */
  readonly counted: readonly Lesson[]
  readonly language: Language
}

/**
 * The `results.json` of one submission, with one point per task. Gradescope always requires this file, so a submission
 * with no attempts, or with those of several students, gets zero points and the reason.
 */
export function gradescopeOf({ graded, problems, counted, language }: GradescopeOptions): string {
  const [first, ...others] = graded
  const isOne = first !== undefined && others.length === 0
  const output = [
    ...graded.map((each) => nameOf(each, language)),
    ...(others.length > 0 ? ['A submission must come from one student; hand in only your own attempts.'] : []),
    ...problems,
  ]
  const tests = (isOne ? first.grades : gradesOfNobody(counted)).map((grade) => ({
    name: taskLabel(grade),
    score: Number(grade.isSolved),
    max_score: 1,
    output: outputOf(grade, language),
    visibility: 'visible',
  }))
  return `${JSON.stringify({ output: output.join('\n'), tests }, null, 2)}\n`
}

/** The reason for the grade. An unsolved task also shows the attempt. */
function outputOf({ isSolved, says, line }: TaskGrade, language: Language): string {
  return isSolved || line === undefined ? says[language] : `${says[language]}\n${line}`
}
