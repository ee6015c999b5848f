/** A lecture's prose as a chapter of the book, with the slides that the prose places in it. */

import { inBoth } from '../../lab/bilingual.ts'
import { escapeHtml } from '../../render/html.ts'
import type { BlockContext, LecturePlace } from './block-context.ts'
import { BOOK_PAGE } from './index-page.ts'
import {
  chapterPageOf,
  InvalidLecture,
  type Passage,
  SLIDE_PLACE,
  type Slide,
  slidesPageOf,
  titleOf,
} from './lecture.ts'
import { filled, passageHtml, tokensIn } from './markdown.ts'

const words = {
  contents: inBoth('Contents', '차례'),
  previous: inBoth('← Previous', '← 이전 장'),
  next: inBoth('Next →', '다음 장 →'),
  slides: inBoth('Slides', '슬라이드'),
  slide: inBoth('Slide', '슬라이드'),
  answer: inBoth('Answer', '답'),
  answers: inBoth('Answers', '연습 문제의 답'),
}

/** The headings of the second level, as plain text. */
export function sectionsOf(slides: readonly Slide[]): readonly string[] {
  const tokens = slides.flatMap(({ prose }) => (prose === undefined ? [] : tokensIn(prose)))
  return tokens.flatMap(({ token }) =>
    token.type === 'heading' && token.depth === 2 ? token.text.replaceAll('`', '') : [],
  )
}

/** The prose before the slide's place, and the prose after it, which is undefined if the slide has no place. @throws {InvalidLecture} */
export function aroundSlide({ markdown, line }: Passage): { before: Passage; after: Passage | undefined } {
  const [before = '', after, more] = markdown.split(SLIDE_PLACE)
  const nextLine = line + markdown.slice(0, markdown.length - (after ?? '').length).split('\n').length - 1
  if (more !== undefined) throw new InvalidLecture(line, 'this prose has <!-- slide --> twice; remove one')
  return {
    before: { markdown: before, line },
    after: after === undefined ? undefined : { markdown: after, line: nextLine },
  }
}

/** `frame` is the lab's page for a chapter. @throws {InvalidLecture} */
export async function chapterPage(frame: string, slides: readonly Slide[], place: LecturePlace): Promise<string> {
  const { language, name } = place
  const context = { ...place, isChapter: true }
  const answers: string[] = []
  const hidden = (html: string): string => {
    answers.push(`<li>${html}</li>`)
    return `<details><summary>${words.answer[language]}</summary>${html}</details>`
  }
  let sections = 0
  const proseHtml = async (passage: Passage): Promise<string> =>
    (await passageHtml(passage, context, hidden)).replaceAll('<h2>', () => `<h2 id="section-${++sections}">`)
  const parts: string[] = []
  for (const [index, slide] of slides.entries()) {
    if (slide.prose === undefined) continue
    const { before, after } = aroundSlide(slide.prose)
    const first = await proseHtml(before)
    const rest = after === undefined ? '' : (await placedHtml(slide, index, context)) + (await proseHtml(after))
    parts.push(`<div id="slide-${index + 1}">${first}${rest}</div>`)
  }
  const title = `${Number.parseInt(name, 10)}. ${titleOf(slides) ?? ''}`
  const contents = sectionsOf(slides).map((section, index) => `<li>${link(`#section-${index + 1}`, section)}</li>`)
  const printed =
    answers.length === 0
      ? ''
      : `<div class="answers"><h2>${words.answers[language]}</h2><ol>${answers.join('')}</ol></div>`
  const menu = menuHtml(place)
  const body = `${menu}<h1>${escapeHtml(title)}</h1><ol class="contents">${contents.join('')}</ol>${parts.join('\n')}${printed}${menu}`
  // A keyboard can scroll a wide block only if the block takes the focus.
  return filled(frame, language, title, body.replace(/<(pre|table)\b/g, '$& tabindex="0"'))
}

async function placedHtml(slide: Slide, index: number, context: BlockContext): Promise<string> {
  const href = `${encodeURIComponent(slidesPageOf(context.name))}#/${index}`
  const body = (await passageHtml(slide, context)).replace(/<(\/?)h[12]>/g, '<$1h3>')
  return `<aside class="placed">${link(href, `${words.slide[context.language]} ${index + 1}`)}${body}</aside>`
}

function menuHtml({ name, language, chapters }: LecturePlace): string {
  const neighbour = (by: number, text: string): string => {
    const other = chapters[chapters.indexOf(name) + by]
    return other === undefined ? '' : link(encodeURIComponent(chapterPageOf(other)), text)
  }
  const own =
    link(`${BOOK_PAGE}#${language}`, words.contents[language]) +
    link(encodeURIComponent(slidesPageOf(name)), words.slides[language])
  return `<nav>${neighbour(-1, words.previous[language])}${own}${neighbour(1, words.next[language])}</nav>`
}

function link(href: string, text: string): string {
  return `<a href="${escapeHtml(href)}">${escapeHtml(text)}</a>`
}
