/**
 * Where everything is. In a wide picture the producers are on the left, the brokers in the middle and the consumers on
 * the right. In a narrow one they follow each other from top to bottom, and the lines run along the margins.
 */

import type { Film } from '../film/film.ts'
import { isNode, type Machine } from '../film/subject.ts'
import { type Box, centreOf } from '../shape.ts'
import {
  type ClusterPlaces,
  clusterColumn,
  columnHeightOf,
  hasOneRow,
  ROW_HEIGHT_MIN,
  rowHeightMaxOf,
} from './cluster-column.ts'

export interface Size {
  readonly width: number
  readonly height: number
}

export interface Place extends Size {
  readonly isPresented?: boolean
  readonly hasLargeLabels?: boolean
  readonly hasFooter: boolean
  readonly hasOffsets: boolean
}

export interface Card {
  readonly machine: Machine
  readonly box: Box
  /** Relative to the brokers. `column` is above, between or below them. */
  readonly side: 'left' | 'right' | 'column'
}

export interface Layout extends ClusterPlaces, Size {
  readonly isNarrow: boolean
  /** The clients. */
  readonly cards: readonly Card[]
  /** Groups of two clusters may have the same name, and share nothing else. */
  readonly groups: readonly {
    readonly name: string
    readonly cluster: string
    readonly box: Box
    readonly titleHeight: number
    readonly hasTwoLines: boolean
  }[]
  readonly footer: Box
}

/** In pixels. A place that is narrower gets the vertical arrangement, and the picture chooses its own height. */
export const NARROW_PX = 560
/** The picture is scaled so that it is at least this wide in its own units. */
const WIDE = 840
/** The natural width in presenter mode, where larger text matters more than the offsets of many rows. */
const PRESENTED = 1080
export const NARROW = 360
const MARGIN = 10
const LEFT_WIDTH = 128
const RIGHT_WIDTH = 176
/** The least room for the lines between clients and brokers. */
const GAP = 48
const DETAILED_ROW_HEIGHT = 48
const FOOTER_HEIGHT = 28
const GROUP_PADDING = 6
const CARD_GAP = 6
/** Three lines, two lines and one line. */
const CARD_HEIGHTS = [82, 50, 32] as const

/** Clients that are drawn together: the members of a group, or one client that has no group. */
interface Bunch {
  readonly group: string
  readonly members: Machine[]
}

export function layoutOf(film: Film, place: Place, atUs: number): Layout {
  const clients = film.machines.filter((machine) => !isNode(machine))
  const left = clients.flatMap((machine): Bunch[] =>
    machine.role === 'producer' ? [{ group: '', members: [machine] }] : [],
  )
  const right: Bunch[] = []
  for (const machine of clients.filter(({ role }) => role === 'consumer' || role === 'processor')) {
    const group = film.groupOf(machine, atUs)
    const bunch = right.find(
      (each) => group !== '' && each.group === group && each.members[0]!.cluster === machine.cluster,
    )
    if (bunch === undefined) right.push({ group, members: [machine] })
    else bunch.members.push(machine)
  }
  // Many frames would take the room that the cards need, and one that is named after its only member adds little.
  const isPlain = ({ group, members }: Bunch): boolean =>
    right.length > 3 && members.every(({ name }) => name === group)
  const framed = right.map((bunch) => (isPlain(bunch) ? { ...bunch, group: '' } : bunch))
  const layout = (place.width < NARROW_PX ? narrowLayout : wideLayout)(film, place, left, framed)
  if (place.hasOffsets) return layout
  return {
    ...layout,
    rows: layout.rows.map((row) => ({
      ...row,
      hasOffsets: false,
      slotsY: row.hasTopLabel ? row.slotsY : centreOf(row.box).y,
    })),
  }
}

function wideLayout(film: Film, place: Place, left: readonly Bunch[], right: readonly Bunch[]): Layout {
  const heightMin = Math.max(
    columnHeightOf(film, ROW_HEIGHT_MIN),
    ...[left, right].map((side) => heightOf(side, CARD_HEIGHTS[2])),
  )
  const edges = 2 * MARGIN + (place.hasFooter ? FOOTER_HEIGHT : 0)
  const leftWidth = left.length > 0 ? LEFT_WIDTH + GAP : 0
  const rightWidth = right.length > 0 ? RIGHT_WIDTH + GAP : 0
  const widthMin = WIDE - (right.length > 0 ? 0 : RIGHT_WIDTH)
  const scaleFor = (needed: number): number => Math.max(1, place.height) / (needed + edges)
  // The picture grows beyond its natural size only as far as the rows keep their offsets and roles.
  const scale = Math.min(
    place.width / widthMin,
    scaleFor(heightMin),
    Math.max(
      1,
      place.isPresented ? place.width / (place.hasLargeLabels ? WIDE : PRESENTED) : 1,
      scaleFor(columnHeightOf(film, DETAILED_ROW_HEIGHT)),
    ),
  )
  const width = place.width / scale
  const height = Math.max(1, place.height) / scale
  const room = { y: MARGIN, height: height - edges }
  const extraGap = Math.min(60, (width - widthMin) / 6)
  const columnX = MARGIN + leftWidth + extraGap
  const rightX = width - MARGIN - RIGHT_WIDTH
  const column = clusterColumn(
    film,
    { ...room, x: columnX, width: width - MARGIN - rightWidth - extraGap - columnX },
    false,
  )
  const sideOf = (bunches: readonly Bunch[], side: Card['side'], box: Box) => {
    const cardHeight = CARD_HEIGHTS.find((each) => heightOf(bunches, each) <= box.height) ?? CARD_HEIGHTS[2]
    const spare = box.height - heightOf(bunches, cardHeight)
    const spacing = Math.min(column.clusters.length > 1 ? spare : 24, spare / Math.max(1, bunches.length))
    return stacked(
      bunches,
      { ...box, y: box.y + (spare - spacing * (bunches.length - 1)) / 2, height: cardHeight },
      side,
      spacing,
    )
  }
  const producers = sideOf(left, 'left', { ...room, x: MARGIN, width: LEFT_WIDTH })
  const consumers = sideOf(right, 'right', { ...room, x: rightX, width: RIGHT_WIDTH })
  return {
    ...column,
    width,
    height,
    isNarrow: false,
    cards: [...producers.cards, ...column.cards, ...consumers.cards],
    groups: consumers.groups,
    footer: { x: MARGIN + 4, y: height - FOOTER_HEIGHT - 4, width: width - 2 * MARGIN - 8, height: FOOTER_HEIGHT },
  }
}

function narrowLayout(film: Film, place: Place, left: readonly Bunch[], right: readonly Bunch[]): Layout {
  const width = Math.max(NARROW, place.width)
  const cardHeight = CARD_HEIGHTS[left.length + right.flatMap(({ members }) => members).length > 7 ? 2 : 1]
  const across = { x: 20, width: width - 46 }
  const cardsAt = (y: number): Box => ({ x: across.x + 16, y, width: across.width - 32, height: cardHeight })
  const columnY = MARGIN + heightOf(left, cardHeight) + 14
  const columnHeight = columnHeightOf(
    film,
    hasOneRow(film) ? rowHeightMaxOf(film) : film.histories.size > 3 ? 40 : DETAILED_ROW_HEIGHT,
    true,
  )
  const column = clusterColumn(film, { ...across, y: columnY, height: columnHeight }, true)
  const consumers = stacked(right, cardsAt(columnY + columnHeight + 14), 'column', 0)
  const footerY = columnY + columnHeight + 18 + heightOf(right, cardHeight)
  return {
    ...column,
    width,
    height: footerY + (place.hasFooter ? FOOTER_HEIGHT : 0) + 4,
    isNarrow: true,
    cards: [...stacked(left, cardsAt(MARGIN), 'column', 0).cards, ...column.cards, ...consumers.cards],
    groups: consumers.groups,
    footer: { x: MARGIN, y: footerY, width: width - 2 * MARGIN, height: FOOTER_HEIGHT },
  }
}

/** The title of a group has two lines if its cards have their full height. */
const titleHeightOf = (cardHeight: number): number => (cardHeight === CARD_HEIGHTS[0] ? 44 : 28)

function heightOf(bunches: readonly Bunch[], cardHeight: number): number {
  const heights = bunches.map(
    ({ group, members }) =>
      members.length * (cardHeight + CARD_GAP) + (group === '' ? 0 : titleHeightOf(cardHeight) + GROUP_PADDING),
  )
  return Math.max(
    0,
    heights.reduce((sum, each) => sum + each, -CARD_GAP),
  )
}

/** `first` is where the first bunch starts, and has the height of a card. */
function stacked(
  bunches: readonly Bunch[],
  first: Box,
  side: Card['side'],
  spacing: number,
): Pick<Layout, 'cards' | 'groups'> {
  const cards: Card[] = []
  const groups: Layout['groups'][number][] = []
  let { y } = first
  for (const bunch of bunches) {
    const height = heightOf([bunch], first.height)
    const [top, padding] = bunch.group === '' ? [0, 0] : [titleHeightOf(first.height), GROUP_PADDING]
    if (bunch.group !== '')
      groups.push({
        name: bunch.group,
        cluster: bunch.members[0]!.cluster,
        box: { ...first, y, height },
        titleHeight: top,
        hasTwoLines: first.height === CARD_HEIGHTS[0],
      })
    for (const [index, machine] of bunch.members.entries()) {
      const box = {
        x: first.x + padding,
        y: y + top + index * (first.height + CARD_GAP),
        width: first.width - 2 * padding,
        height: first.height,
      }
      cards.push({ machine, box, side })
    }
    y += height + CARD_GAP + spacing
  }
  return { cards, groups }
}
