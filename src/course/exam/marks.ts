/**
 * Marks the tables of answers in an exam's folder. A right choice gets one point, and a wrong one, none or several get nothing.
 * Nothing is marked while a row is unclear, or `doubts.ts` has a doubt.
 */

import { readdirSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { InvalidPaths } from '../../lab/node/grade/problems.ts'
import { printable } from '../../render/printable.ts'
import { numberKey } from '../gradebook/matching.ts'
import { keyOf } from '../gradebook/student-columns.ts'
import { readTable } from '../gradebook/table-content.ts'
import { type Answers, answersIn, layoutOf } from './answers.ts'
import { doubtAboutRow, doubtAboutTable } from './doubts.ts'
import { countRight, isExamFolder, type Keys, readKeys } from './keys.ts'

export interface ExamFiles {
  /** The folder's name, which is the exam's name in `--weights`. */
  readonly name: string
  readonly folder: string
  /** The tables of answers. */
  readonly tables: readonly string[]
}

export interface Marked extends Answers {
  readonly rightCount: number
  /** Undefined until all open questions have their points. */
  readonly points: number | undefined
}

export interface MarkedExam {
  readonly name: string
  readonly keys: Keys
  readonly pointsMax: number
  readonly rows: readonly Marked[]
}

const ANSWERS_NAME = /^(answers|답안).*\.(csv|tsv|txt|xlsx?|ods)$/i
const PROBLEMS_MAX = 20

/** Undefined unless the path is an exam's folder, or a table of answers in one. */
export function examAt(path: string): ExamFiles | undefined {
  const isAnswers = (name: string) => ANSWERS_NAME.test(name.normalize('NFC'))
  const folder = isAnswers(basename(path)) ? dirname(path) : path
  if (!isExamFolder(folder)) return undefined
  const names = folder === path ? readdirSync(folder).filter(isAnswers).sort() : [basename(path)]
  return { name: basename(resolve(folder)).normalize('NFC'), folder, tables: names.map((name) => join(folder, name)) }
}

/** @throws {FileError | InvalidPaths} with all rows that are unclear */
export async function markExam({ name, folder, tables }: ExamFiles): Promise<MarkedExam> {
  const keys = await readKeys(folder)
  const read = []
  for (const path of tables) read.push({ path, ...answersIn(path, await readTable(path), keys) })
  const all = read.flatMap(({ rows }) => rows)
  const unread = read.flatMap((each) => each.problems)
  // Whether papers were meant to be shared is known only when all rows can be read.
  const problems =
    unread.length > 0
      ? unread
      : [
          ...read.flatMap(({ path, rows }) => doubtAboutTable(path, rows, keys) ?? []),
          ...all.flatMap((row, index) => repetitionOf(row, all.slice(0, index)) ?? doubtAboutRow(row, all, keys) ?? []),
        ]
  if (problems.length > 0) {
    const lines = problems.slice(0, PROBLEMS_MAX).map((line) => `\n  ${printable(line)}`)
    throw new InvalidPaths(`the answers have ${problems.length} problem(s), so nothing was marked:${lines.join('')}`)
  }
  if (all.length === 0)
    throw new InvalidPaths(`${folder} has no answers; enter them in its answers.csv or answers.xlsx: ${layoutOf(keys)}`)
  const rows = all.map((row) => {
    const rightCount = countRight(row.marks, keys.papers[row.paper - 1]!)
    const points = row.open.includes(undefined) ? undefined : sumOf([rightCount, ...(row.open as number[])])
    return { ...row, rightCount, points }
  })
  return { name, keys, pointsMax: sumOf([keys.papers[0]!.length, ...keys.open]), rows }
}

const sumOf = (points: readonly number[]): number => Number(points.reduce((sum, each) => sum + each).toFixed(6))

function repetitionOf({ student, place }: Answers, earlier: readonly Answers[]): string | undefined {
  const idOf = ({ number, login, email }: Answers['student']) => numberKey(number) || login || email
  const same = earlier.find(({ student: other }) =>
    idOf(student) && idOf(other) ? idOf(student) === idOf(other) : keyOf(student.name) === keyOf(other.name),
  )
  return same && `${place} has the same student as ${same.place}; keep one, or give each their own number`
}
