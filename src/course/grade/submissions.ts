/** Finds course folders among submitted files. A folder counts if it has the marker or the file of an assignment. */

import { statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { attemptLinesIn } from '../../lab/grading/hand-in-text.ts'
import type { Ungraded } from '../../lab/node/grade/submissions.ts'
import { submittedFiles } from '../../lab/node/grade/submitted-files.ts'
import { assignments } from '../assignments/table.ts'
import { fileNamesOf, MARKER } from '../folder/course-folder.ts'

export interface Submission {
  /** The folder's path, which may lead through archives. */
  readonly path: string
  /** The texts of its solutions and its marker, by file name. */
  readonly files: ReadonlyMap<string, string>
}

/** A folder has about 30 files. */
const FILES_MAX = 50_000

const stray = inBoth(
  'it is in no folder with an assignment, so it was not graded',
  '과제가 있는 폴더에 들어 있지 않아 채점하지 않았습니다',
)

/**
 * Whether the files are attempts of the lab, course folders, or both. Pipes are left out, because they can be read only once.
 * @throws {InvalidPaths}
 */
export async function kindOfWork(paths: readonly string[], language: Language): Promise<'lab' | 'course' | 'both'> {
  let [hasMarker, hasAttempt] = [false, false]
  for await (const file of submittedFiles(paths.filter(isOnDisk), language, FILES_MAX)) {
    hasMarker ||= basename(file.path) === MARKER
    // The handouts link to lessons, but name no task.
    hasAttempt ||= 'text' in file && attemptLinesIn(file.text).some((line) => line.includes('&task='))
  }
  if (!hasMarker) return 'lab'
  return hasAttempt ? 'both' : 'course'
}

/** @throws {InvalidPaths} */
export async function submissionsIn(
  paths: readonly string[],
  language: Language,
): Promise<{ readonly submissions: readonly Submission[]; readonly ungraded: readonly Ungraded[] }> {
  const wanted = new Set([MARKER, ...assignments.flatMap(fileNamesOf)])
  const folders = new Map<string, Map<string, string>>()
  const others: Ungraded[] = []
  for await (const file of submittedFiles(paths, language, FILES_MAX)) {
    const [folder, name] = [dirname(file.path), basename(file.path)]
    if ('text' in file && wanted.has(name)) folders.set(folder, (folders.get(folder) ?? new Map()).set(name, file.text))
    else others.push({ path: file.path, problem: 'problem' in file ? file.problem : stray })
  }
  const isMarked = (folder: string): boolean => folders.get(folder)?.has(MARKER) === true
  return {
    // An unmarked folder inside a marked one has a student's copies or build output.
    submissions: [...folders].flatMap(([path, files]) =>
      isMarked(path) || !parentsOf(path).some(isMarked) ? { path, files } : [],
    ),
    ungraded: others.filter(
      ({ path }) => wanted.has(basename(path)) || !parentsOf(path).some((parent) => folders.has(parent)),
    ),
  }
}

function parentsOf(path: string): readonly string[] {
  const parent = dirname(path)
  return parent === path ? [] : [parent, ...parentsOf(parent)]
}

function isOnDisk(path: string): boolean {
  try {
    const stats = statSync(path)
    return stats.isFile() || stats.isDirectory()
  } catch {
    // Grading reports why it cannot be read.
    return false
  }
}
