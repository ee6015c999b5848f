/**
 * Collects submissions from files and folders. An unreadable file is reported with the reason, and the others are still
 * graded.
 */

import { type Dirent, readdirSync, type Stats, statSync } from 'node:fs'
import { join } from 'node:path'
import { attemptLinesIn } from '../../lab/grading/hand-in-text.ts'
import { addressOfText } from '../../lab/sharing/address.ts'
import { seedOf } from '../../lab/sharing/student.ts'
import { messageOf, systemCodeOf, wrongUsage } from '../command-error.ts'
import { readTextFile } from '../text-file.ts'

/** All attempts of one student. */
export interface Submission {
  /** The name in the first attempt. Empty if the student entered none. */
  readonly student: string
  readonly files: readonly string[]
  readonly lines: readonly string[]
}

export interface Submissions {
  /** Sorted by student name. */
  readonly submissions: readonly Submission[]
  /** One message, with the path, for each file or line that was not graded. */
  readonly problems: readonly string[]
}

const ADVICE = 'give files that students have handed in, or folders of them'
const BYTES_MAX = 1_000_000
/** Far more than there are tasks. The limit bounds the work, because each line needs a simulation run. */
const LINES_MAX = 2000
const FILES_MAX = 5000

/** @throws {CommandError} if a path does not exist. */
export function submissionsIn(paths: readonly string[]): Submissions {
  const files = new Set<string>()
  for (const path of paths) {
    for (const file of filesAt(path)) {
      // Stop at once, because a wrong folder may hold millions of files.
      if (files.add(file).size > FILES_MAX)
        throw wrongUsage(`at most ${FILES_MAX} files are graded at a time; ${ADVICE}`)
    }
  }
  const problems: string[] = []
  const students = new Map<number, { student: string; files: Set<string>; lines: Set<string> }>()
  for (const path of files) {
    const read = linesOf(path)
    if ('problem' in read) {
      problems.push(read.problem)
      continue
    }
    for (const line of read.lines) {
      const student = addressOfText(line)?.student
      if (student === undefined) {
        problems.push(`${path}: this version of samsa has no such lesson: ${line}`)
        continue
      }
      const key = seedOf(student)
      const known = students.get(key) ?? { student, files: new Set(), lines: new Set() }
      students.set(key, known)
      known.files.add(path)
      known.lines.add(line)
    }
  }
  const submissions = [...students.values()].map(({ student, files: from, lines }) => {
    return { student, files: [...from], lines: [...lines] }
  })
  return { submissions: submissions.sort((a, b) => a.student.localeCompare(b.student)), problems }
}

/** The file itself, or all files below a folder except hidden ones and macOS metadata. */
function* filesAt(path: string): Generator<string> {
  if (!statsOf(path).isDirectory()) {
    yield path
    return
  }
  const entries = entriesOf(path).filter(({ name }) => !/^(\.|__MACOSX$)/.test(name))
  for (const entry of entries.sort((a, b) => a.name.localeCompare(b.name))) {
    if (entry.isDirectory() || entry.isFile()) yield* filesAt(join(path, entry.name))
  }
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch (error) {
    throw wrongUsage(`cannot read ${folder}: ${messageOf(error)}; ${ADVICE}`)
  }
}

function statsOf(path: string): Stats {
  try {
    return statSync(path)
  } catch (error) {
    const isMissing = systemCodeOf(error) === 'ENOENT'
    throw wrongUsage(`cannot read ${path}: ${isMissing ? 'there is no such file' : messageOf(error)}; ${ADVICE}`)
  }
}

function linesOf(path: string): { readonly lines: readonly string[] } | { readonly problem: string } {
  const { size } = statsOf(path)
  if (size > BYTES_MAX) {
    return { problem: `${path}: it has ${size} bytes, but a submission has at most ${BYTES_MAX}` }
  }
  try {
    // Attempt lines are ASCII, so Latin-1 reads them correctly from any other single-byte encoding.
    const lines = attemptLinesIn(readTextFile(path, ADVICE, { otherwise: 'latin1' }))
    if (lines.length === 0) {
      return { problem: `${path}: there is no attempt in it; ask for the text file that "Hand in" on the page saves` }
    }
    if (lines.length > LINES_MAX) {
      return { problem: `${path}: it has ${lines.length} attempts, but at most ${LINES_MAX} are graded; split it` }
    }
    return { lines }
  } catch (error) {
    return { problem: messageOf(error) }
  }
}
