/**
 * A lecturer's folder. A Markdown file whose name begins with a digit is a lecture, and belongs to the lecturer. The pages
 * beside them belong to samsa, which marks each with a digest of its sources, and replaces no page without that mark.
 */

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readLabPage } from '../../campaign/report/lab-file.ts'
import { inThreads } from '../../campaign/workers/in-threads.ts'
import type { Language } from '../../lab/bilingual.ts'
import { decodeFile, readAtMost } from '../../real/file-start.ts'
import { InvalidFolder, template, writeMissing } from '../folder/course-folder.ts'
import { attachmentsOf } from './attachments.ts'
import { sectionsOf } from './chapter-page.ts'
import { CLIENTS } from './code-blocks.ts'
import { BOOK_PAGE, bookPage, INDEX_PAGE, indexPage, type Listed } from './index-page.ts'
import { chapterPageOf, hasChapter, InvalidLecture, type Slide, slidesOf, slidesPageOf, titleOf } from './lecture.ts'
import { type LectureTask, type PageKind, type Problem, renderLecture } from './lecture-worker.ts'
import { LAB_PAGE } from './moment.ts'
import { readText } from './read-text.ts'

const DOCTYPE = '<!doctype html>\n'
const MARK = `${DOCTYPE}<!-- Written by "samsa course lectures", which will replace it. Sources: `

export interface Rendering {
  readonly lectures: readonly Listed[]
  /** Each names a lecture's file and line, and says what to change. Its page is left as it was. */
  readonly problems: readonly string[]
  /** Like a problem, but the page was written. */
  readonly warnings: readonly string[]
}

/** A lecture that could be read. Its `kinds` are the pages that are missing or out of date. */
interface Lecture extends LectureTask {
  readonly digest: string
  readonly missing: readonly Problem[]
}

const pageNames = { slides: slidesPageOf, chapter: chapterPageOf }
const byName = new Intl.Collator('en', { numeric: true }).compare
const languageOf = (name: string): Language => (/\.ko\.md$/i.test(name) ? 'ko' : 'en')

/** The languages of the folder's lectures. */
export function languagesIn(folder: string): readonly Language[] {
  return existsSync(folder) ? [...new Set(lecturesIn(folder).map(languageOf))] : []
}

/** Copies the package's lectures in that language, and the programs that they quote. */
export function addLectures(folder: string, language: Language): void {
  const shipped = new URL('../../../course/lectures/', import.meta.url)
  const programs = readdirSync(new URL(CLIENTS, shipped)).map((name) => `${CLIENTS}/${name}`)
  const own = [...lecturesIn(shipped).filter((name) => languageOf(name) === language), ...programs]
  mkdirSync(join(folder, CLIENTS), { recursive: true })
  writeMissing(folder, new Map(own.map((name) => [name, template(`lectures/${name}`)])))
}

/** Calls `onRendered` for each lecture with a page that was missing or out of date. @throws {InvalidFolder} */
export async function renderFolder(folder: string, onRendered: (name: string) => void): Promise<Rendering> {
  const lab = readLabPage('lessons')
  const build = digestOf(lab, readLabPage('slides'), readLabPage('chapter'))
  const problems = new Map<string, Problem>()
  const noting = <T>(name: string, act: () => T): T[] => {
    try {
      return [act()]
    } catch (error) {
      if (!(error instanceof InvalidLecture)) throw error
      problems.set(name, error)
      return []
    }
  }
  refresh(join(folder, LAB_PAGE), build, lab)
  const read = new Map(
    lecturesIn(folder).flatMap((name) => noting(name, () => [name, slidesOf(readText(join(folder, name)))] as const)),
  )
  const lectures = [...read.keys()].flatMap((name) => noting(name, () => lectureOf(folder, name, read, build)))
  const stale = lectures.filter(({ kinds }) => kinds.length > 0)
  const module = new URL('./lecture-worker.js', import.meta.url)
  let done = 0
  for await (const { pages, problem } of inThreads(stale, { module, name: 'renderLecture', run: renderLecture })) {
    const { place, kinds, digest } = stale[done++]!
    for (const [at, page] of pages.entries()) refresh(join(folder, pageNames[kinds[at]!](place.name)), digest, page)
    if (problem === undefined) onRendered(place.name)
    else problems.set(place.name, problem)
  }
  const ready = lectures.filter(({ place }) => !problems.has(place.name))
  const listed = ready.map(listedOf)
  writeLists(folder, listed)
  const placed = (name: string, { line, message }: Problem) => `${join(folder, name)}:${line}: ${message}`
  return {
    lectures: listed,
    problems: [...problems].map(([name, problem]) => placed(name, problem)).sort(byName),
    warnings: ready.flatMap(({ place, missing }) => missing.map((each) => placed(place.name, each))),
  }
}

/** `read` has the slides of all lectures. @throws {InvalidLecture | InvalidFolder} */
function lectureOf(folder: string, name: string, read: ReadonlyMap<string, readonly Slide[]>, build: string): Lecture {
  const slides = read.get(name)!
  const language = languageOf(name)
  const chapters = [...read].flatMap(([other, own]) => (languageOf(other) === language && hasChapter(own) ? other : []))
  const { missing, quoted } = attachmentsOf(slides, folder)
  const digest = digestOf(build, JSON.stringify([slides, hasChapter(slides) && chapters, quoted]))
  const all: readonly PageKind[] = hasChapter(slides) ? ['slides', 'chapter'] : ['slides']
  const kinds = all.filter((kind) => isStale(join(folder, pageNames[kind](name)), digest))
  return { slides, place: { folder, name, language, chapters }, kinds, digest, missing }
}

function listedOf({ slides, place: { name, language } }: Lecture): Listed {
  const minutes = slides.reduce((sum, slide) => sum + slide.minutes, 0)
  const sections = hasChapter(slides) ? sectionsOf(slides) : undefined
  return { name, title: titleOf(slides) ?? name, language, minutes, sections }
}

function writeLists(folder: string, lectures: readonly Listed[]): void {
  const write = (name: string, page: string) => refresh(join(folder, name), digestOf(page), page)
  const chapters = lectures.filter(({ sections }) => sections !== undefined)
  if (lectures.length > 0) write(INDEX_PAGE, indexPage(lectures))
  if (chapters.length > 0) write(BOOK_PAGE, bookPage(chapters))
}

function lecturesIn(folder: string | URL): readonly string[] {
  const entries = readdirSync(folder, { withFileTypes: true })
  const names = entries.flatMap((entry) => (/^\d.*\.md$/i.test(entry.name) && !entry.isDirectory() ? entry.name : []))
  return names.sort(byName)
}

const markOf = (digest: string): string => `${MARK}${digest} -->\n`

/** Whether the page is missing or has another digest. @throws {InvalidFolder} */
function isStale(path: string, digest: string): boolean {
  if (!existsSync(path)) return true
  const mark = markOf(digest)
  // Git may have changed the line ends.
  const start = decodeFile(readAtMost(path, 2 * mark.length)).replaceAll('\r', '')
  if (start.startsWith(MARK)) return !start.startsWith(mark)
  throw new InvalidFolder(`${path} was not written by this command; move it away, or choose another folder`)
}

function refresh(path: string, digest: string, page: string): void {
  if (isStale(path, digest)) writeFileSync(path, markOf(digest) + page.slice(DOCTYPE.length))
}

function digestOf(...texts: readonly string[]): string {
  return texts.reduce((hash, text) => hash.update(text), createHash('sha256')).digest('hex')
}
