/** The entry point of a thread that renders lectures. Most of the time goes into the runs of their scenes. */

import { readLabPage } from '../../campaign/report/lab-file.ts'
import type { LecturePlace } from './block-context.ts'
import { chapterPage } from './chapter-page.ts'
import { InvalidLecture, type Slide } from './lecture.ts'
import { lecturePage } from './lecture-page.ts'

const renderers = { slides: lecturePage, chapter: chapterPage }

export type PageKind = keyof typeof renderers
export type Problem = Pick<InvalidLecture, 'line' | 'message'>

export interface LectureTask {
  readonly slides: readonly Slide[]
  readonly place: LecturePlace
  readonly kinds: readonly PageKind[]
}

/** Returns a page for each of `kinds`, up to the first problem. */
export async function renderLecture({ slides, place, kinds }: LectureTask) {
  const pages: string[] = []
  let problem: Problem | undefined
  try {
    for (const kind of kinds) pages.push(await renderers[kind](readLabPage(kind), slides, place))
  } catch (error) {
    if (!(error instanceof InvalidLecture)) throw error
    problem = { line: error.line, message: error.message }
  }
  return { pages, problem }
}
