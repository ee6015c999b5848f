/** A figure as shapes, as large as its place allows. Like the cluster's frame, it is a pure function. */

import type { Language } from '../../bilingual.ts'
import type { Frame } from '../../motion/frame/frame.ts'
import { NARROW, NARROW_PX, type Size } from '../../motion/frame/layout.ts'
import type { Figure, Note, Panel } from '../figure.ts'
import { drawByteMap } from './byte-map.ts'
import { drawChain } from './chain.ts'
import { drawDialogue } from './dialogue.ts'
import { drawElection } from './election.ts'
import { drawGrid } from './grid.ts'
import { drawMachines, type FilmMoment } from './machines.ts'
import { LINE, MARGIN, Sheet } from './sheet.ts'
import { drawTimeline } from './timeline.ts'

export interface FigureOptions extends Size {
  readonly language: Language
  /** The moment whose machines are drawn above the figure, or below a narrow one. An election needs it. Default: none. */
  readonly moment?: FilmMoment | undefined
}

/** In the figure's own units. A wider sheet is scaled down more, and so has more height. */
const WIDTHS = [720, 780, 840, 880, 920, 960, 1000, 1080, 1160, 1240]
/** The header of a batch then takes two lines. */
const BYTES_WIDTH_MIN = 840
/** Up to this width, smaller text is better than a grid in several bands. */
const CRAMPED_WIDTH_MAX = 1000
/** The least proportion of height to width in which long lists are shown. */
const TALL = 0.4
const PANEL_GAP = 4

export function figureFrame(figure: Figure, { width, height, language, moment }: FigureOptions): Frame {
  const isNarrow = width < NARROW_PX
  const cards = figure.flatMap((panel) => (panel.kind === 'election' ? [...panel.voters, ...panel.brokers] : []))
  const drawn = cards.map(({ node }) => node)
  const draw = (units: number): Sheet => {
    const sheet = new Sheet({ width: units, language, isNarrow, isTall: isNarrow || height / width > TALL })
    if (moment !== undefined && !isNarrow) drawMachines(sheet, moment, drawn)
    for (const panel of figure) {
      drawPanel(sheet, panel, moment)
      sheet.y += sheet.options.isTall ? 2 * PANEL_GAP : PANEL_GAP
    }
    if (moment !== undefined && isNarrow) drawMachines(sheet, moment, drawn)
    return sheet
  }
  const widthMin = figure.some(({ kind }) => kind === 'bytes') ? BYTES_WIDTH_MIN : 0
  const widths = isNarrow ? [NARROW] : WIDTHS.filter((each) => each >= widthMin)
  let sheet = draw(widths[0]!)
  const roomOf = ({ options }: Sheet): number => (isNarrow ? 0 : (options.width * height) / width)
  for (const wider of widths.slice(1)) {
    if (sheet.y > roomOf(sheet) || (sheet.isCramped && wider <= CRAMPED_WIDTH_MAX)) sheet = draw(wider)
  }
  return { width: sheet.options.width, height: Math.max(sheet.y, roomOf(sheet)), isNarrow, shapes: sheet.shapes }
}

function drawPanel(sheet: Sheet, panel: Panel, moment: FilmMoment | undefined): void {
  switch (panel.kind) {
    case 'note':
      return drawNote(sheet, panel)
    case 'grid':
      return drawGrid(sheet, panel)
    case 'chain':
      return drawChain(sheet, panel)
    case 'dialogue':
      return drawDialogue(sheet, panel)
    case 'bytes':
      return drawByteMap(sheet, panel)
    case 'election':
      return drawElection(sheet, panel, moment!)
    case 'timeline':
      return drawTimeline(sheet, panel)
  }
}

function drawNote(sheet: Sheet, { words, tone }: Note): void {
  for (const each of sheet.wrapped(words, sheet.right - MARGIN, tone === 'bad' || tone === 'name')) {
    sheet.text(tone ?? '', { x: MARGIN, y: sheet.y + LINE / 2 }, each)
    sheet.y += LINE
  }
}
