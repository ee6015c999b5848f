/** Collects the attempts in submitted files by student: by student number, or by name if there is none. */

import type { Bilingual } from '../../bilingual.ts'
import { attemptLinesIn } from '../../grading/hand-in-text.ts'
import { addressOfText, studentIn } from '../../sharing/address.ts'
import { identityOf, type Student } from '../../sharing/student.ts'
import { problems } from './problems.ts'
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
  return { submissions: submissions.sort((a, b) => inClassOrder(a.student, b.student)), ungraded }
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
  const student = { ...studentIn(address), name: address.student.normalize('NFC') }
  const known = students.get(identityOf(student)) ?? { student, names: new Map(), files: new Set(), lines: new Set() }
  students.set(identityOf(student), known)
  known.names.set(identityOf({ name: student.name, number: '' }), student.name)
  known.files.add(path)
  known.lines.add(line)
  return true
}

function doubtAbout({ student, names, files }: Collected): Bilingual | undefined {
  if (names.size > 1) return problems.severalNames([...names.values()])
  return student.number === '' && files.size > 1 ? problems.sameName(files.size) : undefined
}

function inClassOrder(one: Student, other: Student): number {
  return one.number.localeCompare(other.number, 'en', { numeric: true }) || one.name.localeCompare(other.name)
}
