/** What an application has just reported, in a speech bubble on the side of its card where it hides the least. */

import { lastStep } from '../film/condition.ts'
import { type Box, centreOf, clamp, fitting, glyph, type Point, rect, type Shape, text, widthOf } from '../shape.ts'
import type { Card, Layout } from './layout.ts'
import type { Shot } from './shot.ts'

/** Playing time. */
const BUBBLE_US = 3_000_000
const HEIGHT = 28
const GAP = 6

interface Place {
  readonly box: Box
  readonly tip: Point
  readonly tipPath: string
}

export interface Bubble {
  readonly box: Box
  readonly shapes: readonly Shape[]
}

/** The place depends on the layout and not on the records, so a bubble does not jump about. It stays out of `reserved`. */
export function bubbleOf(shot: Shot, card: Card, reserved: readonly Box[]): Bubble | undefined {
  const { layout } = shot
  const news = lastStep(shot.film, card.machine, 'app', shot.atUs)
  if (news === undefined || shot.sinceUs(news.atUs) > BUBBLE_US) return undefined
  const { says, tone } = news.change
  const words = fitting([says[shot.options.language]], layout.width - 40)
  const titles = layout.groups.map(({ box, titleHeight }) => ({ ...box, height: titleHeight }))
  const taken = [...titles, ...[...layout.cards, ...layout.nodes].map(({ box }) => box)]
  const costOf = ({ box }: Place): number => {
    const isInside = box.x >= 0 && box.y >= 0 && box.x + box.width <= layout.width && box.y + HEIGHT <= layout.height
    return isInside && areaUnder(box, reserved) === 0 ? areaUnder(box, taken) : Number.POSITIVE_INFINITY
  }
  const { box, tip, tipPath } = placesAround(card, widthOf(words) + 20, layout).reduce((best, each) =>
    costOf(each) < costOf(best) ? each : best,
  )
  const key = `bubble ${card.machine.name}`
  const shapes = [
    rect(key, `bubble ${tone}`, box, 10),
    glyph(`${key} tip`, `bubble ${tone}`, tip, tipPath),
    text(`${key} words`, 'countdown-words middle plain passing', centreOf(box), words),
  ]
  return { box, shapes }
}

/** How much of the other boxes a box hides. */
export function areaUnder({ x, y, width, height }: Box, others: readonly Box[]): number {
  const areas = others.map(
    (other) =>
      Math.max(0, Math.min(x + width, other.x + other.width) - Math.max(x, other.x)) *
      Math.max(0, Math.min(y + height, other.y + other.height) - Math.max(y, other.y)),
  )
  return Math.round(areas.reduce((sum, each) => sum + each, 0))
}

/** Above, below, right and left, which is the order of preference. */
function placesAround({ box }: Card, width: number, layout: Layout): readonly Place[] {
  const { x, y } = centreOf(box)
  const across = { x: clamp(x - width / 2, 4, layout.width - width - 4), width, height: HEIGHT }
  const beside = { y: y - HEIGHT / 2, width, height: HEIGHT }
  const top = box.y - GAP
  const bottom = box.y + box.height + GAP
  const left = box.x - GAP
  const right = box.x + box.width + GAP
  return [
    { box: { ...across, y: top - HEIGHT }, tip: { x, y: top - 1 }, tipPath: 'M-7 0l7 8 7-8z' },
    { box: { ...across, y: bottom }, tip: { x, y: bottom + 1 }, tipPath: 'M-7 0l7-8 7 8z' },
    { box: { ...beside, x: right }, tip: { x: right + 1, y }, tipPath: 'M0-7l-8 7 8 7z' },
    { box: { ...beside, x: left - width }, tip: { x: left - 1, y }, tipPath: 'M0-7l8 7-8 7z' },
  ]
}
