/** Finds the texts in files, folders and zip archives. A file that cannot be read is reported with the reason. */

import { closeSync, fstatSync, lstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import { join, normalize, sep } from 'node:path'
import { decodeFile, readAtMost } from '../../../real/file-start.ts'
import { systemCodeOf } from '../../../real/system-errors.ts'
import { messageOf } from '../../../world/message-of.ts'
import type { Bilingual, Language } from '../../bilingual.ts'
import { decodeFileName, isSystemFile } from './file-names.ts'
import { InvalidPaths, problems, UnreadableFile } from './problems.ts'
import { type ByteSource, isZip, type ZipEntry, zipEntriesOf } from './zip.ts'

/** The path of a file in an archive continues the archive's path. */
export type SubmittedFile = { readonly path: string } & ({ readonly text: string } | { readonly problem: Bilingual })

type Files = AsyncIterable<SubmittedFile>

const TEXT_BYTES_MAX = 1_000_000
const FILES_MAX = 5000
/** An archive of the class may hold a student's archive, which may hold another. */
const ARCHIVE_DEPTH_MAX = 3
const INNER_ARCHIVE_BYTES_MAX = 64 * 2 ** 20
/** For all entries of one archive on disk, including those of its inner archives. */
const INFLATED_BYTES_MAX = 2 ** 30

/** Zip archives that are documents. Their parts are not files that a student has handed in. */
const DOCUMENT = /\.(docx|xlsx|pptx|hwpx|od[tsp]|pages)$/i
const OTHER_ARCHIVE = /\.(7z|alz|egg|rar|gz|tgz|bz2|xz)$/i

/** A place on disk. Its bytes are kept, because a name need not be valid UTF-8. */
interface Place {
  readonly path: string
  readonly bytes: Buffer
}

/** How much more one archive on disk may inflate. */
interface Budget {
  bytes: number
}

/** Yields each file once, and reads it only then. @throws {InvalidPaths} if a given path cannot be read. */
export async function* submittedFiles(paths: readonly string[], language: Language, filesMax = FILES_MAX): Files {
  let count = 0
  const seen = new Set<string>()
  for (const path of paths) {
    const place = { path, bytes: Buffer.from(path) }
    const read = () => (isFolder(path, language) ? inFolder(place, seen) : onDisk(place, seen))
    for await (const file of guarded(path, read)) {
      // Stop at once, because a wrong folder may hold millions of files.
      if (++count > filesMax) throw new InvalidPaths(problems.tooManyFiles(filesMax)[language])
      yield file
    }
  }
}

function isFolder(path: string, language: Language): boolean {
  try {
    return statSync(path).isDirectory()
  } catch (error) {
    if (systemCodeOf(error) === 'ENOENT') throw new InvalidPaths(problems.missing(path)[language])
    throw new InvalidPaths(`${path}: ${problems.systemError(messageOf(error))[language]}`)
  }
}

/** Turns a failure to read this path into its problem. */
async function* guarded(path: string, read: () => Files): Files {
  try {
    yield* read()
  } catch (error) {
    if (error instanceof UnreadableFile) yield { path, problem: error.reason }
    else if (systemCodeOf(error) !== '') yield { path, problem: problems.systemError(messageOf(error)) }
    else throw error
  }
}

/** Does not follow symbolic links. */
async function* inFolder(folder: Place, seen: Set<string>): Files {
  const places = readdirSync(folder.bytes, 'buffer').flatMap((bytes) => {
    const name = decodeFileName(bytes)
    if (isSystemFile(name)) return []
    return { path: join(folder.path, name), bytes: Buffer.concat([folder.bytes, Buffer.from(sep), bytes]) }
  })
  for (const place of places.sort((a, b) => a.path.localeCompare(b.path))) {
    yield* guarded(place.path, async function* () {
      const stats = lstatSync(place.bytes)
      if (stats.isDirectory()) yield* inFolder(place, seen)
      else if (stats.isFile()) yield* onDisk(place, seen)
    })
  }
}

async function* onDisk({ path, bytes }: Place, seen: Set<string>): Files {
  const key = normalize(bytes.toString('latin1'))
  if (seen.has(key)) return
  seen.add(key)
  // A pipe has no size, and can be read only once.
  if (!statSync(bytes).isFile()) return yield decodeSubmittedFile(path, readAtMost(bytes, TEXT_BYTES_MAX + 1))
  const file = openSync(bytes, 'r')
  try {
    const read = (position: number, length: number): Buffer => {
      const buffer = Buffer.allocUnsafe(length)
      return buffer.subarray(0, readSync(file, buffer, 0, length, position))
    }
    yield* inSource(path, { size: fstatSync(file).size, read }, { bytes: INFLATED_BYTES_MAX }, 0)
  } finally {
    closeSync(file)
  }
}

async function* inSource(path: string, source: ByteSource, budget: Budget, depth: number): Files {
  if (OTHER_ARCHIVE.test(path)) throw new UnreadableFile(problems.otherArchive)
  if (!isZip(source) || DOCUMENT.test(path)) return yield decodeSubmittedFile(path, source.read(0, TEXT_BYTES_MAX + 1))
  if (depth === ARCHIVE_DEPTH_MAX) throw new UnreadableFile(problems.archiveTooLarge)
  const entries = (await zipEntriesOf(source)).filter(({ name }) => !name.split('/').some(isSystemFile))
  if (entries.length === 0) throw new UnreadableFile(problems.noFiles)
  if (entries.length > FILES_MAX) throw new UnreadableFile(problems.tooManyEntries)
  for (const entry of entries) {
    const inner = `${path}/${entry.name}`
    yield* guarded(inner, () => inEntry(inner, entry, budget, depth + 1))
  }
}

async function* inEntry(path: string, entry: ZipEntry, budget: Budget, depth: number): Files {
  const isArchive = /\.zip$/i.test(entry.name)
  if (!isArchive && entry.size > TEXT_BYTES_MAX) throw new UnreadableFile(problems.tooLarge(TEXT_BYTES_MAX))
  if (entry.size > Math.min(INNER_ARCHIVE_BYTES_MAX, budget.bytes)) throw new UnreadableFile(problems.archiveTooLarge)
  budget.bytes -= entry.size
  const bytes = await entry.read()
  const read = (position: number, length: number) => bytes.subarray(position, position + length)
  yield* inSource(path, { size: bytes.length, read }, budget, depth)
}

/** Attempt lines are ASCII, so they survive being read as UTF-8 from any other single-byte or Korean encoding. */
function decodeSubmittedFile(path: string, bytes: Uint8Array): SubmittedFile {
  if (bytes.length > TEXT_BYTES_MAX) return { path, problem: problems.tooLarge(TEXT_BYTES_MAX) }
  return { path, text: decodeFile(bytes) }
}
