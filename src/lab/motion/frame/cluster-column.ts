/** The middle of the picture: each cluster's controllers, its brokers below them, and a row for each replica. */

import type { Film } from '../film/film.ts'
import { isNode, type Machine, topicOf } from '../film/subject.ts'
import { type Box, clamp, widthOf } from '../shape.ts'

/** A replica's place. Its records are in slots from left to right. */
export interface Row {
  readonly partition: string
  readonly node: number
  readonly box: Box
  /** The left edge of the first slot, and the height of the slots' centres. */
  readonly slotsX: number
  readonly slotsY: number
  /** The number of slots on a line. */
  readonly slots: number
  readonly lines: number
  readonly pitch: number
  readonly radius: number
  /** Whether there is room for offsets below the records. */
  readonly hasOffsets: boolean
  /** Whether its name is above the records instead of left of them. */
  readonly hasTopLabel: boolean
}

export interface NodePlace {
  readonly machine: Machine
  readonly box: Box
  /** Where its name is: above its rows, left of them, or alone in a node that has no rows. */
  readonly heading: 'top' | 'left' | 'alone'
}

export interface ClusterPlaces {
  readonly clusters: readonly { readonly name: string; readonly box: Box }[]
  readonly nodes: readonly NodePlace[]
  readonly rows: readonly Row[]
  /** The frame around a topic's partitions, if they are all on one broker. */
  readonly topicBox: Box | undefined
}

type Column = ClusterPlaces & { readonly cards: readonly { machine: Machine; box: Box; side: 'column' }[] }

export const ROW_HEIGHT_MIN = 30
export const HEADING_WIDTH = 88
/** A row of this height has its role below its name. */
export const TWO_LINES_HEIGHT = 38
/** The distance between the lines of a row that has several. */
export const LINE_HEIGHT = 48
const ROW_HEIGHT_MAX = 72
const TOP_LABEL = 28
const LINES_MAX = 5
const HEADING_HEIGHT = 26
const CHIP_HEIGHT = 44
const TOPIC_TITLE = 28
const PADDING = 6
const ROW_GAP = 4
const GAP = 10

/** The height of the column with rows of that height. */
export function columnHeightOf(film: Film, rowHeight: number, hasTopHeadings = hostsOf(film).length < 2): number {
  const { nodes, cards } = arranged(film, { x: 0, y: 0, width: 400, height: 0 }, rowHeight, hasTopHeadings)
  const bottom = Math.max(0, ...[...nodes, ...cards].map(({ box }) => box.y + box.height))
  return bottom + (clustersOf(film).length > 1 ? PADDING : 0)
}

/** Makes the rows as high as the box allows, and centres the result. */
export function clusterColumn(film: Film, box: Box, isNarrow: boolean): Column {
  const rowHeightWith = (hasTopHeadings: boolean): number => {
    const fixed = columnHeightOf(film, 0, hasTopHeadings)
    return Math.min(
      rowHeightMaxOf(film),
      (box.height - fixed) / Math.max(1, columnHeightOf(film, 1, hasTopHeadings) - fixed),
    )
  }
  const hasTopHeadings = isNarrow || hostsOf(film).length < 2 || rowHeightWith(true) >= 40
  const rowHeight = rowHeightWith(hasTopHeadings)
  const y = box.y + (box.height - columnHeightOf(film, rowHeight, hasTopHeadings)) / 2
  return arranged(film, { ...box, y }, rowHeight, hasTopHeadings)
}

/** The only row of a picture is higher. It has several lines if its oldest records matter, because they get removed. */
export function rowHeightMaxOf(film: Film): number {
  return hasOneRow(film) ? TOP_LABEL + LINE_HEIGHT * (film.removesRecords ? LINES_MAX : 1) + 2 : ROW_HEIGHT_MAX
}

export function hasOneRow(film: Film): boolean {
  return film.histories.size === 1 && hostsOf(film).length === 1
}

/** Whether rows are named after their topics. A single topic is named elsewhere in the picture. */
export function isNamedByTopic({ topics }: Film): boolean {
  return topics.length > 1
}

function arranged(film: Film, box: Box, rowHeight: number, hasTopHeadings: boolean): Column {
  const names = clustersOf(film)
  const column = {
    clusters: [] as Column['clusters'][number][],
    nodes: [] as NodePlace[],
    rows: [] as Row[],
    cards: [] as Column['cards'][number][],
  }
  let topicBox: Box | undefined
  let { y } = box
  const addCards = (role: Machine['role']): void => {
    for (const machine of film.machines.filter((each) => each.role === role)) {
      const width = Math.min(250, box.width - 32)
      column.cards.push({
        machine,
        side: 'column',
        box: { x: box.x + (box.width - width) / 2, y, width, height: CHIP_HEIGHT + 2 },
      })
      y += CHIP_HEIGHT + 2 + GAP
    }
  }
  addCards('registry')
  for (const [index, name] of names.entries()) {
    const top = y
    const [title, padding] = names.length > 1 ? [HEADING_HEIGHT, PADDING] : [0, 0]
    const across = { x: box.x + padding, width: box.width - 2 * padding }
    const hosts = hostsOf(film).filter(({ cluster }) => cluster === name)
    const chips = film.machines.filter((each) => isNode(each) && each.cluster === name && !hosts.includes(each))
    y += title
    column.nodes.push(...chipsIn({ ...across, y, height: CHIP_HEIGHT }, chips))
    if (chips.length > 0) y += CHIP_HEIGHT + GAP
    for (const machine of hosts) {
      const host = hostAt(film, machine, { ...across, y, height: rowHeight }, hasTopHeadings)
      column.nodes.push(host.place)
      column.rows.push(...host.rows)
      topicBox = host.topicBox
      y += host.place.box.height + GAP
    }
    y += padding
    column.clusters.push({ name, box: { ...box, y: top, height: y - GAP - top } })
    if (index === 0) addCards('mirror')
  }
  return { ...column, topicBox }
}

function chipsIn(box: Box, machines: readonly Machine[]): readonly NodePlace[] {
  const width = Math.min(150, (box.width + PADDING) / machines.length - PADDING)
  const x = box.x + (box.width - machines.length * (width + PADDING) + PADDING) / 2
  return machines.map((machine, index) => ({
    machine,
    heading: 'alone',
    box: { ...box, x: x + index * (width + PADDING), width },
  }))
}

/** `at` has the position and width of the node, and the height of one row. */
function hostAt(film: Film, machine: Machine, at: Box, hasTopHeading: boolean) {
  const partitions = [...film.histories.values()].filter(({ hosts }) => hosts.has(machine.id)).map(({ name }) => name)
  const hasFrame = hostsOf(film).length === 1 && !isNamedByTopic(film)
  const left = hasTopHeading ? PADDING : HEADING_WIDTH
  const inner = {
    x: at.x + left,
    y: at.y + PADDING + (hasTopHeading ? HEADING_HEIGHT : 0),
    width: at.width - left - PADDING,
  }
  const [title, padding] = hasFrame ? [TOPIC_TITLE, PADDING] : [0, 0]
  const height = title + Math.max(1, partitions.length) * (at.height + ROW_GAP) - ROW_GAP + padding
  const rows = partitions.map((partition, index) => {
    const box = {
      x: inner.x + padding,
      y: inner.y + title + index * (at.height + ROW_GAP),
      width: inner.width - 2 * padding,
      height: at.height,
    }
    if (hasOneRow(film) && at.height >= TOP_LABEL + LINE_HEIGHT - 4) return onlyRowIn(box, partition, machine.id)
    return rowIn(box, labelWidthOf(film, !hasTopHeading && at.height < TWO_LINES_HEIGHT), partition, machine.id)
  })
  const place: NodePlace = {
    machine,
    heading: hasTopHeading ? 'top' : 'left',
    box: { ...at, height: inner.y + height + PADDING - at.y },
  }
  return { place, rows, topicBox: hasFrame ? { ...inner, height } : undefined }
}

function rowIn(box: Box, labelWidth: number, partition: string, node: number): Row {
  const hasOffsets = box.height >= 46
  const radius = hasOffsets ? clamp((box.height - 26) / 2, 11, 14) : clamp((box.height - 6) / 2, 11, 12)
  const room = box.width - labelWidth - 6
  const slots = Math.max(3, Math.floor(room / (2 * radius + 5)))
  const slotsY = box.y + box.height / 2 - (hasOffsets ? 8 : 0)
  return {
    partition,
    node,
    box,
    slotsX: box.x + labelWidth,
    slotsY,
    slots,
    lines: 1,
    pitch: room / slots,
    radius,
    hasOffsets,
    hasTopLabel: false,
  }
}

function onlyRowIn(box: Box, partition: string, node: number): Row {
  const height = box.height - TOP_LABEL
  const lines = Math.max(1, Math.floor(height / LINE_HEIGHT))
  return {
    ...rowIn({ ...box, y: box.y + TOP_LABEL, height: LINE_HEIGHT }, 8, partition, node),
    box,
    lines,
    hasTopLabel: true,
  }
}

function labelWidthOf(film: Film, isCramped: boolean): number {
  const names = isNamedByTopic(film)
    ? [...film.histories.keys()].map((name) => widthOf(`${topicOf(name)}-0`, true) + 14)
    : []
  return clamp(Math.max(0, ...names), isCramped ? 64 : 108, 140)
}

function clustersOf({ machines }: Film): readonly string[] {
  return [...new Set(machines.filter(isNode).map(({ cluster }) => cluster))]
}

/** The brokers, and the controllers too if their metadata log is shown. */
function hostsOf({ machines, histories }: Film): readonly Machine[] {
  return machines.filter(
    ({ id, role }) => role === 'broker' || [...histories.values()].some(({ hosts }) => hosts.has(id)),
  )
}
