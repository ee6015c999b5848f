/**
 * The blocks that come from runs of the simulator: a `figure` is a still picture, a `scene` also plays, and `runs` is a table
 * of metrics with a row for each run. The lines after a scene are claims about it.
 */

import type { Language } from '../../lab/bilingual.ts'
import { storyOf } from '../../lab/explanations/story.ts'
import { figureFrame } from '../../lab/figures/drawing/figure-frame.ts'
import type { Phrase } from '../../lab/lessons/exhibit.ts'
import type { Metric } from '../../lab/metrics/table.ts'
import { filmOf } from '../../lab/motion/film/film.ts'
import { subjectOfScene } from '../../lab/motion/film/scene-subject.ts'
import { frameOf } from '../../lab/motion/frame/frame.ts'
import { NARROW, type Size } from '../../lab/motion/frame/layout.ts'
import { textOfAddress } from '../../lab/sharing/address.ts'
import { SLIDE_QUERY } from '../../lab/sharing/slide-messages.ts'
import { escapeHtml } from '../../render/html.ts'
import type { BlockContext } from './block-context.ts'
import { cueOf } from './cue.ts'
import { InvalidLecture, type Passage, rowsOf } from './lecture.ts'
import { checkClaims, LAB_PAGE, labLink, type Moment, momentOf, sourceOf, svgOf } from './moment.ts'

const ROWS_MAX = 8
/** The room for a picture on a slide with a title and an answer, in px. */
const ROOM = { width: 1200, height: 500 }
const METRICS_HEIGHT = 64
const EXHIBIT_HEIGHT = 150

/** @throws {InvalidLecture} */
export async function pictureHtml(block: Passage, isLive: boolean, context: BlockContext): Promise<string> {
  const [first, ...claims] = rowsOf(block)
  if (first === undefined) throw new InvalidLecture(block.line, 'this block needs one line with a scene')
  const cue = cueOf(first.markdown, first.line)
  const moment = await momentOf(cue, isLive ? cue.untilMs : cue.address.atMs, first.line)
  checkClaims(claims, moment, cue.details.includes('metrics'))
  return stillHtml(moment, isLive, context)
}

/** A line without a scene is a claim about the run above it. @throws {InvalidLecture} */
export async function runsHtml(block: Passage, { language }: BlockContext): Promise<string> {
  const rows = rowsOf(block)
  const isRun = ({ markdown }: Passage, index: number): boolean => index === 0 || markdown.includes('#lesson=')
  if (rows.length === 0 || rows.filter(isRun).length > ROWS_MAX)
    throw new InvalidLecture(block.line, `a "runs" block needs 1 to ${ROWS_MAX} lines, each with a label and a scene`)
  const moments: Moment[] = []
  for (const [index, row] of rows.entries()) {
    if (!isRun(row, index)) {
      checkClaims([row], moments.at(-1)!, true)
      continue
    }
    const cue = cueOf(row.markdown, row.line)
    if (cue.address.lesson !== (moments[0]?.cue ?? cue).address.lesson)
      throw new InvalidLecture(row.line, 'the runs of a table must be of one lesson; begin another block')
    moments.push(await momentOf(cue, cue.address.atMs, row.line))
  }
  return tableHtml(moments, language)
}

function stillHtml(moment: Moment, isLive: boolean, { language, isChapter }: BlockContext): string {
  const { cue, atUs } = moment
  const query = new URLSearchParams([
    [SLIDE_QUERY.language, language],
    [SLIDE_QUERY.until, String(cue.untilMs)],
    [SLIDE_QUERY.labels, cue.hasLargeLabels ? 'large' : 'small'],
    ...cue.details.map((detail): [string, string] => [SLIDE_QUERY.details, detail]),
  ])
  const lab = escapeHtml(`${LAB_PAGE}?${query}#${textOfAddress(cue.address)}`)
  const play = isChapter
    ? `<button type="button" class="play">▶ ${language === 'ko' ? '장면 재생' : 'Play the scene'}</button>`
    : '<i class="fragment play"></i>'
  const metrics = cue.details.includes('metrics') ? metricsHtml(moment, language) : ''
  const exhibit = exhibitHtml(moment, language)
  const height = ROOM.height - (metrics === '' ? 0 : METRICS_HEIGHT) - (exhibit === '' ? 0 : EXHIBIT_HEIGHT)
  const sizes = [{ ...ROOM, height }, ...(isChapter ? [{ width: NARROW, height: ROOM.height }] : [])]
  const pictures = `<div class="picture">${picturesOf(moment, sizes, language)}</div>`
  const caption = `<figcaption>${labLink(cue, sourceOf(cue, [atUs], language))}</figcaption>`
  const opening = isLive ? `<figure class="still" data-lab="${lab}">${play}` : '<figure class="still">'
  return `${opening}${pictures}${isLive ? newsHtml(moment, language) : ''}${exhibit}${metrics}${caption}</figure>`
}

function picturesOf({ cue, run, atUs }: Moment, sizes: readonly Size[], language: Language): string {
  const { figureAt, title } = cue.address.lesson
  const film = filmOf(subjectOfScene(run))
  const frames = sizes.map((size) =>
    figureAt === undefined
      ? frameOf(film, atUs, {
          ...size,
          language,
          isPresented: true,
          isPrinted: true,
          hasLargeLabels: cue.hasLargeLabels,
        })
      : figureFrame(figureAt(run, atUs, size.width === NARROW), { ...size, language, moment: { film, atUs } }),
  )
  return frames.map((frame) => svgOf(frame, figureAt !== undefined, title[language])).join('')
}

/** The latest event, which the live scene also has under its picture. */
function newsHtml({ cue, run, atUs }: Moment, language: Language): string {
  const news = storyOf(run).findLast((entry) => !entry.isRoutine && entry.atUs <= atUs)
  if (news === undefined || news.atUs <= cue.address.atMs * 1000) return ''
  return `<p class="news">${escapeHtml(news.what[language])}</p>`
}

function metricsHtml(moment: Moment, language: Language): string {
  const tiles = moment.cue.address.lesson.metrics.map(
    (metric) => `<div><dt>${escapeHtml(metric.name[language])}</dt><dd>${valueHtml(metric, moment)}</dd></div>`,
  )
  return `<dl class="readings">${tiles.join('')}</dl>`
}

function exhibitHtml({ cue, run, atUs }: Moment, language: Language): string {
  const { exhibit } = cue.address.lesson
  if (exhibit === undefined) return ''
  const show = ({ text, look = 'note' }: Phrase) => `<span class="${look}">${escapeHtml(text[language])}</span>`
  const items = exhibit
    .itemsAt(run, atUs)
    .map(
      ({ name, figure, phrases }) =>
        `<div><dt>${escapeHtml(name[language])}</dt><dd><b>${show(figure)}</b></dd><dd>${phrases.map(show).join(' ')}</dd></div>`,
    )
  return `<dl class="readings ${exhibit.layout}">${items.join('')}</dl>`
}

function tableHtml(moments: readonly Moment[], language: Language): string {
  const { cue, atUs } = moments[0]!
  const { metrics } = cue.address.lesson
  const head = metrics.map(({ name }) => `<th>${escapeHtml(name[language])}</th>`).join('')
  const rows = moments.map((moment) => {
    const cells = metrics
      .map((metric) => `<td data-name="${escapeHtml(metric.name[language])}">${valueHtml(metric, moment)}</td>`)
      .join('')
    return `<tr><th>${labLink(moment.cue, moment.cue.label)}</th>${cells}</tr>`
  })
  const source = sourceOf(cue, moments.every((each) => each.atUs === atUs) ? [atUs] : [], language)
  return `<figure class="runs"><table><thead><tr><th></th>${head}</tr></thead><tbody>${rows.join('')}</tbody></table><figcaption>${source}</figcaption></figure>`
}

function valueHtml({ at, isAlarming }: Metric, { run, atUs }: Moment): string {
  const value = at(run, atUs)
  return isAlarming?.(value) ? `<b class="alarming">${value}</b>` : `<b>${value}</b>`
}
