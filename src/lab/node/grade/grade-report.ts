/** The grades of the lab or of the course: as text for the terminal, as CSV for spreadsheets, and for Gradescope. */

import { columnsText } from '../../../render/columns.ts'
import { csvText, identifierCell, textCell } from '../../../render/csv.ts'
import { printable } from '../../../render/printable.ts'
import type { Language } from '../../bilingual.ts'
import { senderOf } from './senders.ts'
import type { Ungraded } from './submissions.ts'

/** The grade of a task of the lab, or of a stage of the course. */
export interface Grade {
  /** The heading of its lesson or assignment in the text. */
  readonly part: string
  readonly name: string
  /** Undefined if it was not attempted. */
  readonly points: number | undefined
  readonly pointsMax: number
  /** What Gradescope shows the student. */
  readonly output: string
}

interface CsvRow {
  readonly student: { readonly name: string; readonly number: string; readonly id?: string }
  readonly files: string
  readonly grades?: readonly Grade[]
  readonly note: string
}

interface StudentRow extends CsvRow {
  /** The student's name in the text. */
  readonly label: string
  readonly grades: readonly Grade[]
  /** The lines about this student below the table. */
  readonly reasons: readonly string[]
}

export interface GradeReport {
  readonly rows: readonly StudentRow[]
  readonly ungraded: readonly Ungraded[]
  /** Those of `ungraded` that belong to no row. Each gets its own, so that no student is overlooked. */
  readonly unreadable: readonly Ungraded[]
  /** The grades of a student who has handed in nothing. */
  readonly emptyGrades: readonly Grade[]
  readonly warnings?: readonly string[]
  /** Whether the lecturer has to look, although every file was read. */
  readonly isInDoubt?: boolean
  readonly language: Language
  readonly text: { readonly scoreHeading: string; readonly labelHeading: string; readonly legend: string }
  /** Scripts rely on their order, and on names that are the same in every language. */
  readonly csvColumns: readonly (keyof ReturnType<typeof cellsOf>)[]
  /** The lines above the tests. */
  readonly gradescopeNotes: readonly string[]
}

const pointsOf = (grades: readonly Grade[]): number => grades.reduce((sum, { points = 0 }) => sum + points, 0)
const markOf = ({ points }: Grade): string => (points === undefined ? '-' : points > 0 ? '✓' : '✗')

/** `14/20`. */
export function scoreOf(grades: readonly Grade[]): string {
  return `${pointsOf(grades)}/${grades.reduce((sum, { pointsMax }) => sum + pointsMax, 0)}`
}

export function ungradedLines({ ungraded, language }: GradeReport): readonly string[] {
  return ungraded.map(({ path, problem }) => `${path}: ${problem[language]}`)
}

export function gradesText({ rows, unreadable, emptyGrades, text }: GradeReport): string {
  const parts = [...new Set(emptyGrades.map(({ part }) => part))]
  const marksOf = (grades: readonly Grade[]) =>
    parts.map((part) => grades.map((grade) => (grade.part === part ? markOf(grade) : '')).join(''))
  const table = columnsText(
    [text.scoreHeading, ...parts, text.labelHeading],
    [
      ...rows.map(({ grades, label }) => [scoreOf(grades), ...marksOf(grades), label]),
      ...unreadable.map(({ path }) => ['?', ...marksOf([]), path]),
    ],
  )
  const below = rows.flatMap(({ label, reasons }) =>
    reasons.length === 0 ? [] : ['', label, ...reasons.map((line) => `  ${line}`)],
  )
  return `${table}\n${[text.legend, ...below].map(printable).join('\n')}\n`
}

export function csvOf({ rows, unreadable, emptyGrades, csvColumns, language }: GradeReport): string {
  const names = emptyGrades.map(({ name }) => name)
  const further = unreadable.map(({ path, problem }): CsvRow => {
    const { student: name = '', id = '' } = senderOf(path) ?? {}
    return { student: { name, number: '', id }, files: path, note: problem[language] }
  })
  const cells = [...rows, ...further].map((row) => cellsOf(row, names.length))
  return csvText([
    csvColumns.flatMap((column) => (column === 'grades' ? names : column)),
    ...cells.map((row) => csvColumns.flatMap((column) => row[column])),
  ])
}

/** The lab and the course have different names for two of the columns. */
function cellsOf({ student, files, grades, note }: CsvRow, gradeCount: number) {
  const points = grades === undefined ? '' : String(pointsOf(grades))
  return {
    student: textCell(student.name),
    number: identifierCell(student.number),
    id: textCell(student.id ?? ''),
    files: textCell(files),
    submission: textCell(files),
    points,
    solved: points,
    grades: Array.from({ length: gradeCount }, (_, index) => String(grades?.[index]?.points ?? '')),
    note: textCell(note),
  }
}

/** Gradescope always requires its `results.json`, so a submission of no student or of several gets zero points. */
export function gradescopeOf(report: GradeReport): string {
  const { rows, emptyGrades, gradescopeNotes } = report
  const tests = (rows.length === 1 ? rows[0]!.grades : emptyGrades).map(({ name, points = 0, pointsMax, output }) => {
    return { name, score: points, max_score: pointsMax, output, visibility: 'visible' }
  })
  const output = [...gradescopeNotes, ...ungradedLines(report)].join('\n')
  // Names and file names come from students, and Gradescope's other formats interpret HTML.
  return `${JSON.stringify({ output, output_format: 'text', test_output_format: 'text', tests }, null, 2)}\n`
}
