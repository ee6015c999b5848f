/**
 * A gradebook as text, and as the CSV that a platform imports.
 *
 * Canvas needs its own first columns, and takes every further one for an assignment, so its file has no notes. Moodle lets the lecturer
 * map the columns, gives a new item 100 points, and reads `-` as no grade. Sources: Canvas's `GradebookImporter`, and Moodle's
 * `gradeimport_csv_load_data`.
 */

import { inBoth, type Language } from '../../lab/bilingual.ts'
import { columnsText } from '../../render/columns.ts'
import { csvText, textCell } from '../../render/csv.ts'
import { printable } from '../../render/printable.ts'
import type { Entry, Gradebook } from './gradebook.ts'
import { labelOf } from './matching.ts'
import type { Platform } from './roster.ts'

const words = {
  total: inBoth('total', '합계'),
  student: inBoth('student', '학생'),
  weight: inBoth('(weight)', '(비중)'),
  outOf: inBoth('(points for 100 %)', '(만점)'),
  legend: inBoth(
    'Grades are percentages. A - counts as 0 in the total.',
    '성적은 백분율입니다. -는 합계에 0점으로 반영됩니다.',
  ),
  missing: inBoth('Missing', '미제출'),
  ungraded: inBoth('Not graded', '채점하지 못함'),
  identical: inBoth('Identical work, with its points unchanged', '동일한 제출물(점수는 그대로 반영)'),
  doubts: inBoth('To check', '확인이 필요한 제출물'),
  unmatched: inBoth(
    'Not in the gradebook. To count one, put its path into the column "alias" of its student in the roster',
    '성적부에 반영하지 못한 제출물. 반영하려면 명단의 "alias" 열에 해당 학생의 제출물 경로를 적으세요',
  ),
}

const rounded = (percent: number): string => String(Math.round(percent * 100) / 100)

/** The platforms match on the ids as they are, so a leading zero gets no protection from spreadsheets. */
export function gradebookCsv({ parts, entries }: Gradebook, platform: Platform, language: Language): string {
  const columns = [...parts.map(({ name }) => name), 'total'].map((name) => `samsa ${name}`)
  const gradesOf = ({ percents, total }: Entry, none: string) =>
    [...percents, total].map((percent) => (percent === undefined ? none : rounded(percent)))
  if (platform === 'canvas') {
    return csvText([
      ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', ...columns],
      ['    Points Possible', '', '', '', '', ...columns.map(() => '100')],
      ...entries.map((entry) => {
        const { name, id, number, login, email, section } = entry.student
        return [...[name, id, number, login || email, section].map(textCell), ...gradesOf(entry, '')]
      }),
    ])
  }
  return csvText([
    ['Name', 'ID number', 'Username', 'Email address', ...columns, 'Note'],
    ...entries.map((entry) => {
      const { student, missing, ungraded, identical, doubts } = entry
      const { name, number, login, email } = student
      const notes = [
        ...missing.map((part) => `${words.missing[language]}: ${part}`),
        ...ungraded,
        ...identical,
        ...doubts.map((doubt) => doubt[language]),
      ]
      return [...[name, number, login, email].map(textCell), ...gradesOf(entry, '-'), textCell(notes.join(' | '))]
    }),
  ])
}

export function gradebookText({ parts, entries, unmatched }: Gradebook, language: Language): string {
  const table = columnsText(
    [words.total[language], ...parts.map(({ name }) => name), words.student[language]],
    [
      ['100', ...parts.map(({ share }) => rounded(100 * share)), words.weight[language]],
      ['', ...parts.map(({ items }) => items.reduce((sum, item) => sum + item.pointsMax, 0)), words.outOf[language]],
      ...entries.map(({ student, percents, total }) => [
        ...[total, ...percents].map((percent) => (percent === undefined ? '-' : rounded(percent))),
        labelOf(student),
      ]),
    ],
  )
  const section = (heading: keyof typeof words, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', `${words[heading][language]}:`, ...lines.map((line) => `  ${line}`)]
  const ofStudents = (linesOf: (entry: Entry) => readonly string[]) =>
    entries.flatMap((entry) => linesOf(entry).map((line) => `${labelOf(entry.student)}: ${line}`))
  const below = [
    words.legend[language],
    ...section(
      'missing',
      ofStudents(({ missing }) => (missing.length === 0 ? [] : [missing.join(', ')])),
    ),
    ...section(
      'ungraded',
      ofStudents(({ ungraded }) => ungraded),
    ),
    ...section(
      'identical',
      ofStudents(({ identical }) => identical),
    ),
    ...section(
      'doubts',
      ofStudents(({ doubts }) => doubts.map((doubt) => doubt[language])),
    ),
    ...section(
      'unmatched',
      unmatched.map(({ result: { files, name, number }, problem }) => {
        const who = `${number} ${name}`.trim()
        return `${files}${who && ` (${who})`}: ${problem[language]}`
      }),
    ),
  ]
  return `${table}\n${below.map(printable).join('\n')}\n`
}
