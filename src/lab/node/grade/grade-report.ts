/** Grades for the terminal: one line per student, then the reason and the attempt for each unsolved task. */

import { columnsText } from '../../../render/columns.ts'
import { printable } from '../../../render/printable.ts'
import type { Bilingual, Language } from '../../bilingual.ts'
import type { TaskGrade } from '../../grading/student-grades.ts'
import type { Lesson } from '../../lessons/lesson.ts'
import { lessonNamed, lessons } from '../../lessons/table.ts'
import { labelOf } from '../../sharing/student.ts'
import type { Submission, Ungraded } from './submissions.ts'

export interface Graded extends Submission {
  readonly grades: readonly TaskGrade[]
}

export interface Report {
  readonly graded: readonly Graded[]
  readonly ungraded: readonly Ungraded[]
  /** The lessons that are graded. */
  readonly counted: readonly Lesson[]
  readonly language: Language
}

/** With more lessons, their ids would make the table too wide, so it shows their numbers. */
const NAMED_COLUMNS_MAX = 6

const words = {
  student: { en: 'student', ko: '학생' },
  noName: { en: '(no name)', ko: '(이름 없음)' },
  notTried: { en: 'Not tried', ko: '시도하지 않음' },
  legend: {
    en: '✓ solved, ✗ not solved, - not tried, ? unreadable. To see an attempt, put its line after the # in the page address.',
    ko: '✓ 해결, ✗ 미해결, - 시도하지 않음, ? 읽을 수 없음. 풀이를 보려면 해당 줄을 페이지 주소의 # 뒤에 붙이세요.',
  },
} satisfies Readonly<Record<string, Bilingual>>

/** Names a task by its lesson and number, as the page does: `offsets 3`. */
export function taskLabel({ lesson, task }: TaskGrade): string {
  return `${lesson} ${1 + (lessonNamed(lesson)?.tasks.findIndex(({ id }) => id === task) ?? -1)}`
}

export function nameOf({ student }: Submission, language: Language): string {
  return labelOf(student) || words.noName[language]
}

/** The files of which nothing was graded. Each gets a row, so that no student is overlooked. */
export function unreadableIn({ graded, ungraded }: Report): readonly Ungraded[] {
  const read = new Set(graded.flatMap(({ files }) => files))
  return ungraded.filter(({ path }) => !read.has(path))
}

export function gradesText(report: Report): string {
  const { graded, counted, language } = report
  const heads = counted.map((lesson) =>
    counted.length > NAMED_COLUMNS_MAX ? String(lessons.indexOf(lesson) + 1) : lesson.id,
  )
  const rows = graded.map((each) => [
    `${each.grades.filter(({ isSolved }) => isSolved).length}/${each.grades.length}`,
    ...counted.map(({ id }) => each.grades.map((grade) => (grade.lesson === id ? markOf(grade) : '')).join('')),
    nameOf(each, language),
  ])
  const unreadable = unreadableIn(report).map(({ path }) => ['?', ...heads.map(() => ''), path])
  const table = columnsText(['✓', ...heads, words.student[language]], [...rows, ...unreadable])
  return `${table}\n${words.legend[language]}\n${graded.map((each) => reasonsText(each, language)).join('')}`
}

function markOf({ isSolved, line }: TaskGrade): string {
  if (isSolved) return '✓'
  return line === undefined ? '-' : '✗'
}

function reasonsText(graded: Graded, language: Language): string {
  const { grades } = graded
  const missed = grades.filter(({ isSolved, line }) => !isSolved && line !== undefined)
  const untried = grades.filter(({ line }) => line === undefined)
  if (missed.length + untried.length === 0) return ''
  const lines = [
    nameOf(graded, language),
    ...missed.flatMap((grade) => [`  ${taskLabel(grade)}: ${grade.says[language]}`, `    ${grade.line}`]),
    ...(untried.length === 0 ? [] : [`  ${words.notTried[language]}: ${untried.map(taskLabel).join(', ')}`]),
  ]
  return `\n${lines.map(printable).join('\n')}\n`
}
