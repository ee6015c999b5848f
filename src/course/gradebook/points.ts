/**
 * Points from any table with a row for each student, such as a platform's export. A weight names a column, or the file if that has
 * a column such as `points`. The table must state the maximum, because the best student's points do not tell it.
 */

import { parse } from 'node:path'
import { InvalidPaths } from '../../lab/node/grade/problems.ts'
import type { Results } from './results.ts'
import { type Enrolled, keyOf, namesStudents, studentRows } from './student-columns.ts'
import type { TableContent } from './table-content.ts'
import { tableIn } from './table-file.ts'

export interface Score {
  readonly student: Enrolled
  /** The file and the row. */
  readonly place: string
  /** Undefined for a student who has not taken part. */
  readonly points: number | undefined
}

const PLAIN_HEADING = /^(points|score|grade|total|점수|총점|성적|합계)$/
/** `Quiz/20`, `Quiz (out of 20)` or `퀴즈(20점 만점)`. In `Quiz (20)`, the number may be a weight, or Canvas's id. */
const MAXIMUM = /(?:\/|out of)\s*(\d+(?:[.,]\d+)?)\s*점?\)?$|\((\d+(?:[.,]\d+)?)\s*(?:points?|pts|점(?: ?만점)?)\)$/i
const MAXIMUM_ROW = /^(pointspossible|max|maximum|outof|만점|배점)$/
const SUMMARY_ROW = /^(total|sum|mean|average|overallaverage|합계|평균|전체평균)$/
export const ABSENT = /^(-?|absent|결시|결석|미제출)$/i

/** A heading without its maximum or remark, as `keyOf` returns it. */
export const titleKeyOf = (heading: string): string => keyOf(heading.replace(/\s*\([^()]*\)$/, '').replace(MAXIMUM, ''))

/** With and without its remark, and without the kind that Moodle adds in `Assignment: Essay (Real)`. */
function namesOf(heading: string): readonly string[] {
  return [keyOf(heading.replace(MAXIMUM, '')), titleKeyOf(heading), titleKeyOf(heading.replace(/^[^:]*:/, ''))]
}

/** Undefined unless the text is a number from 0 to `pointsMax`. It may have a decimal comma. */
export function numberIn(text: string, pointsMax = Number.MAX_SAFE_INTEGER): number | undefined {
  const [, digits] = /^(\d+(?:\.\d+|,\d{1,2})?)점?$/.exec(text.normalize('NFKC')) ?? []
  const value = Number(digits?.replace(',', '.'))
  return value <= pointsMax ? value : undefined
}

export function isSummary({ name, number, login, email }: Enrolled): boolean {
  return [SUMMARY_ROW, MAXIMUM_ROW].some((label) => label.test(keyOf(name + number + login + email)))
}

/** Undefined if the table has no column for the weight `name`. @throws {InvalidPaths} */
export function pointsIn(path: string, content: TableContent, name: string): Results | undefined {
  const columnsIn = (cells: readonly string[]) => {
    const where = (fits: (heading: string) => boolean) => [...cells.keys()].filter((index) => fits(cells[index]!))
    const named = where((heading) => namesOf(heading).includes(keyOf(name)))
    const isFileNamed = keyOf(parse(path).name) === keyOf(name)
    return named.length > 0 || !isFileNamed ? named : where((heading) => PLAIN_HEADING.test(titleKeyOf(heading)))
  }
  const table = tableIn(path, content, (cells) => namesStudents(cells) && columnsIn(cells).length > 0)
  if (table === undefined) return undefined
  const [column, other] = columnsIn(table.header) as [number, number?]
  const heading = table.header[column]!
  const refusal = (problem: string) => new InvalidPaths(`${path}: ${problem}`)
  if (other !== undefined) throw refusal(`"${heading}" and "${table.header[other]}" both fit ${name}; rename one`)
  if (table.isCutOff) throw refusal('it ends within its last row, so points may be missing; copy it again')
  const listed = studentRows(path, table)
  // Max is also a first name and a user name, so a row that has any other name or id is a student's.
  const isMaximum = (cell: string) => MAXIMUM_ROW.test(keyOf(cell))
  const named = listed.filter(({ student: { name, number, login, email } }) =>
    [name, number, login, email].some((text) => keyOf(text) !== '' && !isMaximum(text)),
  )
  const maximumRows = table.rows.filter(
    ({ number, cells }) => cells.some(isMaximum) && named.every((row) => row.number !== number),
  )
  const rows = listed.filter(
    ({ number, student }) => !isSummary(student) && maximumRows.every((row) => row.number !== number),
  )
  const filled = rows.map(({ cells }) => cells[column]!).filter((text) => !ABSENT.test(text))
  if (filled.length === 0) throw refusal(`nobody has points in "${heading}"; fill it in, or do not count it`)
  const stated = [...(MAXIMUM.exec(heading)?.slice(1) ?? []), ...maximumRows.map(({ cells }) => cells[column])]
  const maxima = new Set(stated.flatMap((text) => numberIn(text ?? '') || []))
  if (maxima.size === 0 && filled.every((text) => text.endsWith('%'))) maxima.add(100)
  const [pointsMax] = maxima
  if (pointsMax === undefined || maxima.size > 1)
    throw refusal(`"${heading}" needs one maximum; write it into the heading, as in "${name}/20"`)
  const scores = rows.map(({ number, cells, student }): Score => {
    const text = cells[column]!
    const percent = text.endsWith('%') ? numberIn(text.slice(0, -1).trim(), 100) : undefined
    const points = percent === undefined ? numberIn(text, pointsMax) : (percent * pointsMax) / 100
    if (points === undefined && !ABSENT.test(text))
      throw refusal(`row ${number} has "${text}" for "${heading}"; give 0 to ${pointsMax} points, or nothing`)
    return { student, place: `${path}, row ${number}`, points }
  })
  return resultsOfScores(name, pointsMax, scores)
}

export function resultsOfScores(name: string, pointsMax: number, scores: readonly Score[]): Results {
  const item = { name, part: name, pointsMax }
  const rows = scores.flatMap(({ student, place, points }) => {
    if (points === undefined) return []
    // Many universities use the student number as the user name.
    const number = student.number || (/^\d+$/.test(student.login) ? student.login : '')
    const sender = { name: number === '' ? student.login || student.email.split('@')[0]! : '', id: student.id }
    return {
      name: student.name,
      number,
      sender,
      files: place,
      points: new Map([[item, points]]),
      notes: [],
      doubts: [],
    }
  })
  return { items: [item], rows }
}
