/** Lays out a sequence diagram. */

import { line, rect, widthOf } from '../../motion/shape.ts'
import type { Dialogue, Turn } from '../figure.ts'
import { LINE, MARGIN, type Sheet } from './sheet.ts'

const HEAD_HEIGHT = 24

export function drawDialogue(sheet: Sheet, { lanes, turns }: Dialogue): void {
  const behind = sheet.shapes.length
  const inset = Math.max(...[lanes[0]!, lanes.at(-1)!].map((name) => widthOf(sheet.say(name)) / 2 + 10))
  const xs = lanes.map((_, index) => MARGIN + inset + (index * (sheet.right - MARGIN - 2 * inset)) / (lanes.length - 1))
  for (const [index, name] of lanes.entries()) {
    const width = widthOf(sheet.say(name)) + 20
    sheet.tile({ lines: [name] }, { x: xs[index]! - width / 2, y: sheet.y, width, height: HEAD_HEIGHT })
  }
  const top = sheet.y + HEAD_HEIGHT
  sheet.y = top + (sheet.options.isTall ? 8 : 2)
  let lineTop = sheet.y
  const arrowYs = turns.map((turn) => {
    if (!turn.isBeside || sheet.options.isNarrow) lineTop = sheet.y
    const y = drawTurn(sheet, turn, xs, lineTop)
    sheet.y = Math.max(sheet.y, y + (sheet.options.isTall ? 7 : 5))
    return y
  })
  sheet.y += 6
  const lifelines = xs.map((x, index) =>
    line(
      `${sheet.key} lane ${index}`,
      'stroke lifeline',
      [top, sheet.y].map((y) => ({ x, y })),
    ),
  )
  const holds = turns.flatMap(({ to, heldUntil }, index) => {
    if (heldUntil === undefined) return []
    const y = arrowYs[index]!
    const box = { x: xs[to]! - 5, y, width: 10, height: (arrowYs[heldUntil] ?? sheet.y) - y }
    return rect(`${sheet.key} hold ${index}`, 'hold', box, 3)
  })
  sheet.shapes.splice(behind, 0, ...lifelines, ...holds)
}

/** Returns the height of its arrow. */
function drawTurn(sheet: Sheet, { from, to, words, tone, arrow }: Turn, xs: readonly number[], top: number): number {
  const start = xs[from]!
  const end = xs[to]!
  const isConfined = from !== to && !sheet.options.isNarrow
  const width = isConfined ? Math.abs(end - start) - 20 : undefined
  const y = top + sheet.label(words, { x: (start + end) / 2, y: top }, tone, width) + 3
  if (from === to || arrow === 'none') return Math.max(top + LINE - 3, y - 6)
  const draw = (one: number, other: number, at: number, look: string): void => {
    const gap = 6 * Math.sign(other - one)
    sheet.arrow(
      `${look} ${tone ?? ''}`,
      [one + gap, other - gap].map((x) => ({ x, y: at })),
    )
  }
  draw(start, end, y, arrow === 'response' ? 'dashed' : '')
  if (arrow !== 'both') return y
  draw(end, start, y + 6, 'dashed')
  return y + 6
}
