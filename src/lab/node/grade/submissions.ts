/** Collects the attempts in submitted files by student: by student number, or else by name and by what the path says of the sender. */

import type { Bilingual } from '../../bilingual.ts'
import { attemptLinesIn } from '../../grading/hand-in-text.ts'
import { addressOfText, studentIn } from '../../sharing/address.ts'
import { identityOf, type Student, studentNumberOf } from '../../sharing/student.ts'
import { problems } from './problems.ts'
import { isReceipt, partsOf, senderOf, studentNumberIn } from './senders.ts'
import type { SubmittedFile } from './submitted-files.ts'

/** All attempts of one student. */
export interface Submission {
  /** As in the first attempt. */
  readonly student: Student
  readonly files: readonly string[]
  readonly lines: readonly string[]
  /** Why these files may be from more than one student. */
  readonly doubt: Bilingual | undefined
}

/** A file, or a line of it, that was not graded. */
export interface Ungraded {
  readonly path: string
  readonly problem: Bilingual
}

export interface Submissions {
  /** Sorted by student number, then by name. */
  readonly submissions: readonly Submission[]
  readonly ungraded: readonly Ungraded[]
}

/** Far more than there are tasks. The limit bounds the work, because each line needs a simulation run. */
const LINES_MAX = 2000
/** How much of a line is quoted in a problem. */
const QUOTED_LENGTH_MAX = 200

interface Collected {
  readonly student: Student
  /** Whether only the path tells who it is. */
  readonly isNameless: boolean
  readonly names: Map<string, string>
  readonly files: Set<string>
  readonly lines: Set<string>
}

export async function submissionsIn(files: AsyncIterable<SubmittedFile>): Promise<Submissions> {
  const ungraded: Ungraded[] = []
  const students = new Map<string, Collected>()
  for await (const file of files) {
    const { path } = file
    const read = 'text' in file ? linesIn(file.text) : file
    if ('problem' in read) {
      ungraded.push({ path, problem: read.problem })
      continue
    }
    const unknown = read.lines.filter((line) => !collect(students, path, line))
    if (unknown.length > 0) {
      ungraded.push({ path, problem: problems.unknownLesson(unknown[0]!.slice(0, QUOTED_LENGTH_MAX)) })
    }
  }
  const submissions = [...students.values()].map((each) => {
    return { student: each.student, files: [...each.files], lines: [...each.lines], doubt: doubtAbout(each) }
  })
  const senders = new Set(submissions.flatMap(({ files }) => files.map((path) => senderOf(path)?.key)))
  return {
    submissions: submissions.sort((a, b) => inClassOrder(a.student, b.student)),
    ungraded: ungraded.filter(({ path }) => !isReceipt(path) || !senders.has(senderOf(path)!.key)),
  }
}

function linesIn(text: string): { readonly lines: readonly string[] } | { readonly problem: Bilingual } {
  const lines = attemptLinesIn(text)
  if (lines.length === 0) return { problem: problems.noAttempt }
  return lines.length > LINES_MAX ? { problem: problems.tooManyAttempts(lines.length, LINES_MAX) } : { lines }
}

/** Returns false if the line names no lesson of this version. */
function collect(students: Map<string, Collected>, path: string, line: string): boolean {
  const address = addressOfText(line)
  if (address === undefined) return false
  const written = { ...studentIn(address), name: address.student.normalize('NFC') }
  const { key, student } = identify(written, path)
  const isNameless = identityOf(written) === ''
  const known = students.getOrInsertComputed(key, () => ({
    student,
    isNameless,
    names: new Map(),
    files: new Set(),
    lines: new Set(),
  }))
  known.names.set(identityOf({ name: student.name, number: '' }), student.name)
  known.files.add(path)
  known.lines.add(line)
  return true
}

/** A number in the attempt decides. Without one, equal names from different senders or numbered files are different students. */
function identify(written: Student, path: string): { readonly key: string; readonly student: Student } {
  if (written.number !== '') return { key: identityOf(written), student: written }
  const sender = senderOf(path)
  const parts = partsOf(path)
  const ownName = sender === undefined ? parts.at(-1)! : `${sender.student} ${sender.original}`
  const number = studentNumberOf(studentNumberIn(ownName))
  const name = written.name || sender?.student || parts.slice(-2).join('/')
  const place = sender?.key ?? (number || (written.name === '' ? path : ''))
  return { key: `${identityOf(written)}\0${place}`, student: { name, number } }
}

function doubtAbout({ student, isNameless, names, files }: Collected): Bilingual | undefined {
  if (isNameless) return problems.nameless
  if (names.size > 1) return problems.severalNames([...names.values()])
  return student.number === '' && files.size > 1 ? problems.sameName(files.size) : undefined
}

function inClassOrder(one: Student, other: Student): number {
  return one.number.localeCompare(other.number, 'en', { numeric: true }) || one.name.localeCompare(other.name)
}
