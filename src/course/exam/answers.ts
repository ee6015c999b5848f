/**
 * The table of what students have answered: the empty one, and a filled one as people type it or a scanner writes it.
 * It has a column for each question, or one string for all multiple-choice questions. What could mean two things is refused.
 */

import { inBoth, type Language } from '../../lab/bilingual.ts'
import { InvalidPaths } from '../../lab/node/grade/problems.ts'
import { LETTERS } from '../../lab/quiz/kind.ts'
import { csvText } from '../../render/csv.ts'
import { ABSENT, isSummary, numberIn, titleKeyOf } from '../gradebook/points.ts'
import { type Enrolled, namesStudents, studentRows } from '../gradebook/student-columns.ts'
import type { TableContent } from '../gradebook/table-content.ts'
import { tableIn } from '../gradebook/table-file.ts'
import type { Exam } from './exam.ts'
import type { Keys } from './keys.ts'
import { pointsOf } from './open-questions.ts'

/** What one student has handed in. */
export interface Answers {
  readonly student: Enrolled
  /** The file and the row. */
  readonly place: string
  /** From 1. */
  readonly paper: number
  /** Whether the lecturer has confirmed the row, with a `!` after the paper's number. */
  readonly isConfirmed: boolean
  /** For each multiple-choice question: a letter, `BLANK` or `SEVERAL`. */
  readonly marks: readonly string[]
  /** For each open question. Undefined if it has not been marked yet. */
  readonly open: readonly (number | undefined)[]
}

export const BLANK = '-'
export const SEVERAL = '*'

const PAPER = /^((paper|version|form)(number|no)?|(시험지|문제지)(번호|유형)?|유형)$/
const STRING = /^(answers?|responses?|답|답안|응답|객관식답안)$/
const QUESTION = /^(?:q|question|answer|문|문항|문제)?(\d+)(?:번|번문항)?$/

/** A row for each paper. */
export function emptyAnswersCsv({ kinds, open, papers }: Exam, language: Language): string {
  const header = [
    ...inBoth('paper,number,name', '시험지,학번,이름')[language].split(','),
    ...kinds.map((_, index) => String(index + 1)),
    ...open.map((each, index) => `${kinds.length + index + 1} (0-${pointsOf(each)})`),
  ]
  return csvText([header, ...papers.map(({ number }) => header.map((_, index) => (index === 0 ? String(number) : '')))])
}

/** Leaves out the rows without any answer. `problems` has a line for each row that is unclear. @throws {InvalidPaths} */
export function answersIn(path: string, content: TableContent, keys: Keys): { rows: Answers[]; problems: string[] } {
  const count = keys.papers[0]!.length
  const isPaper = (heading: string) => PAPER.test(titleKeyOf(heading))
  const isString = (heading: string) => STRING.test(titleKeyOf(heading))
  const questionOf = (heading: string) => Number(QUESTION.exec(titleKeyOf(heading.replace(/[.,]00?$/, '')))?.[1])
  const isHeader = (cells: readonly string[]) =>
    namesStudents(cells) && cells.some((cell) => isString(cell) || questionOf(cell) === 1)
  const table = tableIn(path, content, isHeader)
  const refusal = (problem: string) => new InvalidPaths(`${path} ${problem}; ${layoutOf(keys)}`)
  if (table === undefined) throw refusal('has no header with the students and their answers')
  const { header } = table
  if (table.isCutOff) throw new InvalidPaths(`${path} ends within its last row; complete that row, or end its line`)
  const columnOf = (what: string, fits: (heading: string) => boolean, isNeeded: boolean): number => {
    const found = header.filter(fits).length
    if (found > 1 || (found === 0 && isNeeded)) throw refusal(`has ${found} columns for ${what}`)
    return header.findIndex(fits)
  }
  const total = count + keys.open.length
  const stray = header.find((heading) => questionOf(heading) < 1 || questionOf(heading) > total)
  if (stray !== undefined) throw refusal(`has the column "${stray}", but the exam has ${total} questions`)
  const paper = columnOf("the paper's number", isPaper, keys.papers.length > 1)
  const string = columnOf('all answers', isString, false)
  const questions = Array.from({ length: total }, (_, index) =>
    columnOf(`question ${index + 1}`, (heading) => questionOf(heading) === index + 1, string < 0 && index < count),
  )
  const problems: string[] = []
  const rows = studentRows(path, table).flatMap(({ number, cells, student }) => {
    const cell = (column: number) => (cells[column] ?? '').normalize('NFKC').toUpperCase()
    const typed = { paper: paper < 0 ? '1' : cell(paper), string: cell(string), questions: questions.map(cell) }
    // A row with a paper is a student's, also if the name is Max.
    if (isSummary(student) && !/\d/.test(cell(paper))) return []
    if ([typed.string, ...typed.questions].every((text) => ABSENT.test(text))) return []
    const place = `${path}, row ${number}`
    const read = answersOf(typed, keys)
    const isNamed = [student.name, student.number, student.login, student.email].some(Boolean)
    if (typeof read !== 'string' && isNamed) return { student, place, ...read }
    problems.push(`${place} ${isNamed ? read : 'has answers, but no student; add the number or the name'}`)
    return []
  })
  const marks = rows.flatMap((row) => row.marks)
  if (marks.length >= 20 && marks.includes('A') && marks.every((mark) => mark === 'A' || mark === BLANK))
    problems.push(`${path} has only 1 or A, which looks like points; give the choices that the students have made`)
  return { rows, problems }
}

export function layoutOf({ papers, open }: Keys): string {
  const count = papers[0]!.length
  const further = open.map((_, index) => count + index + 1).join(', ')
  return `it needs the columns paper, number, name, and either 1 to ${count} or answers${further && `, and for the open questions' points ${further}`}`
}

interface Typed {
  readonly paper: string
  readonly string: string
  readonly questions: readonly string[]
}

/** Returns the problem as text if the row is unclear. */
function answersOf(typed: Typed, keys: Keys): Omit<Answers, 'student' | 'place'> | string {
  const count = keys.papers[0]!.length
  const [, digits, confirmation] = /^(?:PAPER|시험지|#)? ?(\d+)(?:[.,]00?|번)? ?(!)?$/.exec(typed.paper) ?? []
  const paper = Number(digits)
  if (keys.papers[paper - 1] === undefined)
    return `has "${typed.paper}" as its paper; give the number at the top of the paper, from 1 to ${keys.papers.length}`
  const closed = typed.questions.slice(0, count)
  if (typed.string !== '' && closed.some(Boolean)) return 'has answers both in one string and in columns; keep one'
  if (typed.string === '' && !closed.some(Boolean))
    return `has points for open questions, but no answers; enter them, or ${BLANK} if the student gave none`
  if (/\dE\+\d|^\d{15}0+$/.test(typed.string))
    return `has ${typed.string}, which a spreadsheet has rounded; format the column as text, and enter the answers again`
  const texts = typed.string === '' ? closed : partsOf(typed.string, count)
  if (texts.length !== count)
    return `has ${texts.length} answers for ${count} questions; write ${BLANK} for no answer, and ${SEVERAL} for several marks`
  const marks = texts.map(markOf)
  const odd = marks.indexOf(undefined)
  if (odd >= 0)
    return `has "${texts[odd]}" for question ${odd + 1}; give A to D or 1 to 4, ${BLANK} for no answer, or ${SEVERAL} for several marks`
  const points = typed.questions.slice(count)
  const open = points.map((text, index) => (text === BLANK ? 0 : numberIn(text, keys.open[index])))
  const wrong = open.findIndex((value, index) => value === undefined && points[index] !== '')
  if (wrong >= 0)
    return `has "${points[wrong]}" for the open question ${count + wrong + 1}; give 0 to ${keys.open[wrong]} points`
  return { paper, isConfirmed: confirmation !== undefined, marks: marks as string[], open }
}

/** A space never stands for a missing answer, because people also type it between groups of letters. */
function partsOf(string: string, count: number): readonly string[] {
  const listed = string.split(/[,;]/)
  if (listed.length === count) return listed
  // `AB` between commas is two marks, so its letters must not make up for a missing answer.
  const isList = [listed, string.split(/\s+/)].some(({ length }) => length > 1 && length > count / 2)
  if (isList) return listed.length > 1 ? listed : string.split(/\s+/)
  return string.match(/\([^)]*\)|\[[^\]]*\]|[^\s,;]/g) ?? []
}

function markOf(text: string): string | undefined {
  if (/^\s*[-_.]?\s*$/.test(text)) return BLANK
  if (text.trim() === SEVERAL) return SEVERAL
  const letters = text
    .replace(/^(\d)\.00?$/, '$1')
    .replace(/[\s()[\],./&+|번]/g, '')
    .replace(/[1-4]/g, (digit) => LETTERS[Number(digit) - 1]!)
  if (!/^[A-D]+$/.test(letters) || new Set(letters).size < letters.length) return undefined
  return letters.length === 1 ? letters : SEVERAL
}
