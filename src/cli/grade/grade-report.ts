/** Grades for the terminal: one line per student, then the reason and the attempt for each unsolved task. */

import type { Bilingual, Language } from '../../lab/bilingual.ts'
import type { TaskGrade } from '../../lab/grading/student-grades.ts'
import { lessonNamed } from '../../lab/lessons/table.ts'
import { printable } from '../../reporters/printable.ts'
import { printColumns } from '../kafka/columns.ts'
import type { Submission } from './submitted-files.ts'

export interface Graded extends Submission {
  readonly grades: readonly TaskGrade[]
}

const words = {
  student: { en: 'student', ko: '학생' },
  noName: { en: '(no name)', ko: '(이름 없음)' },
  notTried: { en: 'Not tried', ko: '시도하지 않음' },
  legend: {
    en: '✓ solved, ✗ not solved, - not tried. To see an attempt, put its line after the # in the page address.',
    ko: '✓ 해결, ✗ 미해결, - 시도하지 않음. 시도한 내용을 보려면 해당 줄을 페이지 주소의 # 뒤에 붙이세요.',
  },
} satisfies Readonly<Record<string, Bilingual>>

/** Names a task by its lesson and number, as the page does: `offsets 3`. */
export function taskLabel({ lesson, task }: TaskGrade): string {
  return `${lesson} ${1 + (lessonNamed(lesson)?.tasks.findIndex(({ id }) => id === task) ?? -1)}`
}

export function nameOf({ student }: Submission, language: Language): string {
  return student === '' ? words.noName[language] : student
}

export function printGrades(graded: readonly Graded[], language: Language): void {
  if (graded.length === 0) return
  const ids = [...new Set(graded[0]!.grades.map(({ lesson }) => lesson))]
  const rows = graded.map((each) => [
    `${each.grades.filter(({ isSolved }) => isSolved).length}/${each.grades.length}`,
    ...ids.map((id) => each.grades.map((grade) => (grade.lesson === id ? markOf(grade) : '')).join('')),
    nameOf(each, language),
  ])
  printColumns(['✓', ...ids, words.student[language]], rows)
  process.stdout.write(`\n${words.legend[language]}\n`)
  for (const each of graded) printReasons(each, language)
}

function markOf({ isSolved, line }: TaskGrade): string {
  if (isSolved) return '✓'
  return line === undefined ? '-' : '✗'
}

function printReasons(graded: Graded, language: Language): void {
  const { grades } = graded
  const missed = grades.filter(({ isSolved, line }) => !isSolved && line !== undefined)
  const untried = grades.filter(({ line }) => line === undefined)
  if (missed.length + untried.length === 0) return
  const lines = [
    nameOf(graded, language),
    ...missed.flatMap((grade) => [`  ${taskLabel(grade)}: ${grade.says[language]}`, `    ${grade.line}`]),
    ...(untried.length === 0 ? [] : [`  ${words.notTried[language]}: ${untried.map(taskLabel).join(', ')}`]),
  ]
  process.stdout.write(`\n${lines.map(printable).join('\n')}\n`)
}
