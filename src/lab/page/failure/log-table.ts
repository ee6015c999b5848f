/**
 * The logs of one partition at a moment: a line for each replica, and below them the records that group members have
 * processed. All lines share one offset axis, and each marks the offset that the violation concerns.
 *
 * The lines are thin, so that nine nodes fit. The details that a lesson shows beside its strips are in columns here. On a
 * narrow screen they are above each log instead.
 */

import { offsetRange } from '../../../sim/story/narration.ts'
import type { Shape } from '../../motion/shape.ts'
import type { Member, Picture, Replica } from '../../recording/picture.ts'
import type { Recording } from '../../recording/recording.ts'

/** The subject of a line: a node, or a client that is a group member. */
export interface TableLine {
  readonly name: string
  readonly node?: number
  readonly client?: string
}

/** A log has become shorter. */
export interface Cut {
  readonly atUs: number
  readonly node: number
  readonly formerEnd: number
}

export function cutsIn(recording: Recording): readonly Cut[] {
  return recording.steps.flatMap(({ atUs, change }, index) => {
    if (change.kind === 'removed') return { atUs, node: change.node, formerEnd: 0 }
    if (change.kind !== 'truncated') return []
    const formerEnd = recording.pictureAfter(index).replicas.get(change.node)?.endOffset ?? 0
    return formerEnd > change.endOffset ? { atUs, node: change.node, formerEnd } : []
  })
}

export interface TableMoment {
  /** The cuts so far. The records of a log's last cut are outlined until new ones take their offsets. */
  readonly cuts: readonly Cut[]
  readonly picture: Picture
  readonly lines: readonly TableLine[]
  /** The offset that the violation concerns. */
  readonly marked: number | undefined
  /** In pixels. */
  readonly width: number
}

/** The most offsets that are visible at once. */
const OFFSETS_MAX = 40
const HEAD = 22
const LINE = { few: 40, many: 27 } as const
/** The widths of the columns around the log: the name and the role before it, and the offsets after it. */
const NAME_WIDTH = 90
const ROLE_WIDTH = 146
const NUMBERS_WIDTH = 160

/** With less room than this between the columns, the words go above the log. */
const LOG_WIDTH_MIN = 240
const WORDS_HEIGHT = 18

/** `above` is the height of the words above each log. The logs span `[left, right]`. */
function layoutOf(lines: readonly TableLine[], width: number) {
  const left = NAME_WIDTH + ROLE_WIDTH
  const right = width - NUMBERS_WIDTH
  if (right - left < LOG_WIDTH_MIN) return { left: 2, right: width - 2, height: LINE.many, above: WORDS_HEIGHT }
  return { left, right, height: lines.length > 5 ? LINE.many : LINE.few, above: 0 }
}

export function tableHeightOf(lines: readonly TableLine[], width: number): number {
  const { height, above } = layoutOf(lines, width)
  return HEAD + lines.length * (above + height) + 2
}

/**
 * The visible offsets `[first, end)`: the ends of the logs, or the range around the marked offset if that is further
 * back.
 */
function offsetsSeen(
  { picture: { replicas }, marked }: TableMoment,
  formerEnds: Iterable<number>,
): readonly [first: number, end: number] {
  const logs = [...replicas.values()]
  const end = Math.max(0, ...logs.map(({ endOffset }) => endOffset), ...formerEnds, (marked ?? -1) + 1) + 1
  const start = Math.min(...logs.map(({ batches, endOffset }) => batches[0]?.baseOffset ?? endOffset), end)
  const first = Math.max(start, end - OFFSETS_MAX)
  if (marked === undefined || marked >= first) return [first, Math.max(end, first + 8)]
  const around = Math.max(0, marked - OFFSETS_MAX / 4)
  return [around, around + OFFSETS_MAX]
}

export function logTable(moment: TableMoment): readonly Shape[] {
  const { picture, lines, cuts, marked, width } = moment
  const formerEnds = new Map(cuts.map(({ node, formerEnd }) => [node, formerEnd]))
  const [first, end] = offsetsSeen(moment, formerEnds.values())
  const { left, right, height, above } = layoutOf(lines, width)
  const step = (right - left) / (end - first)
  const topOf = (index: number): number => HEAD + above + index * (above + height)
  const x = (offset: number): number =>
    Math.round((left + (Math.min(end, Math.max(first, offset)) - first) * step) * 10) / 10
  const shapes: Shape[] = [text('numbers', width, 14, 'watermark / log end', 'head right')]
  for (const [index, line] of lines.entries()) {
    const top = topOf(index)
    const wordsY = above === 0 ? top + height / 2 + 4 : top - 2
    const at = { top, height, wordsY, x, step, range: [first, end] as const }
    const key = line.name
    shapes.push(text(`${key} name`, 0, wordsY, line.name, 'name'))
    if (line.node !== undefined) {
      const endOffset = picture.replicas.get(line.node)?.endOffset ?? 0
      shapes.push(
        ...ofCut(key, endOffset, formerEnds.get(line.node) ?? 0, at),
        ...ofReplica(key, line.node, picture, at, width),
      )
    } else if (line.client !== undefined) shapes.push(...ofMember(key, line.client, picture, at, width))
  }
  if (marked === undefined) return shapes
  const frame = (key: string, y: number, high: number): Shape => {
    const place = { x: x(marked) - 1, y, width: Math.max(4, step + 2), height: high }
    return { key, tag: 'rect', attributes: { ...place, class: 'marked' } }
  }
  const name = `offset ${marked}`
  if (above === 0) {
    const whole = frame('marked', HEAD - 4, lines.length * height + 4)
    return [...shapes, whole, text('marked name', x(marked) + step / 2, 14, name, 'marked-name middle')]
  }
  // One frame around all logs would cross the words between them.
  const frames = lines.map((line, index) => frame(`${line.name} marked`, topOf(index) + 2, height - 4))
  return [...shapes, ...frames, text('marked name', 0, 14, name, 'marked-name')]
}

interface Place {
  readonly top: number
  readonly height: number
  /** The baseline of the name, the role and the numbers. */
  readonly wordsY: number
  readonly x: (offset: number) => number
  readonly step: number
  readonly range: readonly [first: number, end: number]
}

function ofReplica(key: string, node: number, picture: Picture, place: Place, width: number): readonly Shape[] {
  const { top, height, wordsY, x, range } = place
  const replica = picture.replicas.get(node)
  const state = picture.nodes.get(node) ?? 'down'
  const baseline = top + height / 2 + 4
  const part = state === 'ready' || state === 'starting' ? partOf(replica, state) : 'down'
  const shapes = [text(`${key} part`, NAME_WIDTH, wordsY, part, partClass(part))]
  if (replica === undefined) return shapes
  const { batches, highWatermark, endOffset } = replica
  for (const { baseOffset, endOffset: behind, epoch } of batches) {
    if (behind <= range[0] || baseOffset >= range[1]) continue
    const from = x(baseOffset)
    const to = x(behind)
    const look = `batch colour-${Math.max(0, epoch) % 4}${behind <= highWatermark ? '' : ' uncommitted'}`
    const box = { x: from + 1, y: top + 4, width: Math.max(1, to - from - 2), height: height - 8, rx: 3 }
    shapes.push({ key: `${key} ${baseOffset}`, tag: 'rect', attributes: { ...box, class: look } })
    // A number is shown only if it fits.
    if (to - from >= 8 * String(baseOffset).length + 6) {
      shapes.push(text(`${key} number ${baseOffset}`, (from + to) / 2, baseline, String(baseOffset), 'count'))
    }
  }
  shapes.push(
    bar(`${key} watermark`, x(highWatermark), place, 'watermark'),
    text(`${key} numbers`, width, wordsY, `${highWatermark} / ${endOffset}`, 'right'),
  )
  return shapes
}

function ofCut(key: string, endOffset: number, formerEnd: number, { top, height, x }: Place): readonly Shape[] {
  const from = x(endOffset)
  const to = x(formerEnd)
  if (to <= from) return []
  const box = { x: from + 1, y: top + 4, width: Math.max(1, to - from - 2), height: height - 8, rx: 3 }
  // Transaction markers take offsets too, so this is no number of records.
  const words = `${offsetRange(endOffset, formerEnd)} gone`
  const label = text(`${key} gone count`, (from + to) / 2, top + height / 2 + 4, words, 'is-down middle')
  return [
    { key: `${key} gone`, tag: 'rect', attributes: { ...box, class: 'gone' } },
    ...(to - from >= 8 * words.length ? [label] : []),
  ]
}

const partNames: Readonly<Record<string, string>> = { leader: 'leads', follower: 'follows', observer: 'follows' }

function partOf(replica: Replica | undefined, state: 'ready' | 'starting'): string {
  if (replica === undefined || replica.role === 'none')
    return state === 'starting' ? 'starting' : replica === undefined ? 'has no log yet' : 'has no role'
  return `${partNames[replica.role] ?? replica.role}, epoch ${replica.epoch}`
}

function partClass(part: string): string {
  return part === 'down' ? 'is-down' : part.startsWith('leads') ? 'leads' : ''
}

/** Draws a cell for each record, which shows whether processing started once or several times, and whether it finished. */
function ofMember(key: string, client: string, picture: Picture, place: Place, width: number): readonly Shape[] {
  const { top, height, wordsY, x, step, range } = place
  const member = picture.members.get(client)
  const work = member?.work
  const shapes = [
    text(`${key} part`, NAME_WIDTH, wordsY, memberState(member), member?.state === 'gone' ? 'is-down' : ''),
  ]
  for (
    let offset = Math.max(range[0], work?.baseOffset ?? 0);
    offset < Math.min(range[1], work?.endOffset ?? 0);
    offset++
  ) {
    const box = { x: x(offset) + 1, y: top + 4, width: Math.max(1, step - 2), height: height - 8, rx: 3 }
    shapes.push({ key: `${key} ${offset}`, tag: 'rect', attributes: { ...box, class: 'record working' } })
  }
  if (picture.committedOffset === undefined) return shapes
  return [
    ...shapes,
    bar(`${key} committed`, x(picture.committedOffset), place, 'watermark'),
    text(`${key} numbers`, width, wordsY, `group at ${picture.committedOffset}`, 'right'),
  ]
}

const memberStates = { joining: 'joins', reading: 'reads it', idle: 'does not read it', gone: 'is gone' } as const

function memberState(member: Member | undefined): string {
  if (member === undefined) return ''
  return member.work === undefined ? memberStates[member.state] : 'processes'
}

function bar(key: string, x: number, { top, height }: Place, look: string): Shape {
  return { key, tag: 'line', attributes: { x1: x, x2: x, y1: top + 1, y2: top + height - 1, class: look } }
}

function text(key: string, x: number, y: number, words: string, look: string): Shape {
  return { key, tag: 'text', attributes: { x, y, class: look }, text: words }
}
