/** Everything that one frame is drawn from. */

import type { Film } from '../film/film.ts'
import { offsetsIn, turnsUntil } from '../film/partition-history.ts'
import { topicOf } from '../film/subject.ts'
import type { Part, PictureOptions } from '../parts.ts'
import { type Box, centreOf, clamp, eased, type Point } from '../shape.ts'
import { LINE_HEIGHT, type Row } from './cluster-column.ts'
import { type Card, type Layout, layoutOf, type Size } from './layout.ts'

export interface FrameOptions extends PictureOptions, Size {
  /** For `prefers-reduced-motion`: shapes appear and disappear, but do not move. */
  readonly isStill?: boolean
  /** For a picture that never plays, and so has no playing speed. */
  readonly isPrinted?: boolean
}

/** Playing time. */
const SCROLL_US = 400_000
/** How many recent appends can still be scrolling. */
const SCROLLS_MAX = 40
/** Slots that stay free for arriving records. */
const FREE_SLOTS = 2
const TOPIC_COLOURS = 5

export class Shot {
  readonly film: Film
  readonly atUs: number
  readonly options: FrameOptions
  readonly layout: Layout
  readonly #firstOffsets = new Map<string, number>()

  constructor(film: Film, atUs: number, options: FrameOptions) {
    this.film = film
    this.atUs = atUs
    this.options = options
    this.layout = layoutOf(
      film,
      { ...options, hasFooter: this.shows('legend'), hasOffsets: this.shows('offsets') },
      atUs,
    )
  }

  /** The text in the picture's language. */
  readonly t = (en: string, ko: string): string => (this.options.language === 'ko' ? ko : en)
  readonly shows = (part: Part): boolean => this.options.shows?.includes(part) ?? true
  /** A class to append to the look of a shape. */
  readonly focus = (part: Part): string => (this.options.focus?.includes(part) ? ' focus' : '')

  /** The playing time since then, so that transitions take equally long in slow motion and at full speed. */
  sinceUs(thenUs: number): number {
    return this.film.pace.playedUs(this.atUs) - this.film.pace.playedUs(thenUs)
  }

  topicLook(partition: string): string {
    return `topic-${this.film.topics.indexOf(topicOf(partition)) % TOPIC_COLOURS}`
  }

  rowOf(partition: string, node: number | undefined): Row | undefined {
    return this.layout.rows.find((row) => row.partition === partition && row.node === node)
  }

  /** Returns undefined if the client is hidden. */
  cardOf(client: number | string): Card | undefined {
    const card = this.layout.cards.find(({ machine }) => machine.id === client || machine.name === client)
    return card !== undefined && this.shows(card.machine.role === 'producer' ? 'producers' : 'consumers')
      ? card
      : undefined
  }

  /** The offset in the first slot, which is fractional while the log scrolls. All replicas of a partition share it. */
  firstOffsetOf({ partition, slots, lines }: Row): number {
    const known = this.#firstOffsets.get(partition)
    if (known !== undefined) return known
    const ends = turnsUntil(this.film.histories.get(partition)!.ends, this.atUs, SCROLLS_MAX)
    if (lines > 1) return slots * Math.max(0, Math.floor((ends[0]?.value ?? 0) / slots) - lines + 1)
    const free = slots < 8 ? 1 : FREE_SLOTS
    const firstFor = (end = 0): number => Math.max(0, end - slots + free)
    const settled = firstFor(ends[0]?.value)
    let first = settled
    for (const [index, { atUs, value }] of this.options.isStill ? [] : ends.slice(0, -1).entries()) {
      first -= (firstFor(value) - firstFor(ends[index + 1]!.value)) * (1 - eased(this.sinceUs(atUs) / SCROLL_US))
    }
    // The newest record is always in view.
    first = clamp(first, settled - free, settled)
    this.#firstOffsets.set(partition, first)
    return first
  }

  /** The centre of an offset's slot. Returns undefined if the topic is shown as one box, and the record has left it. */
  slotOf(row: Row, offset: number): Point | undefined {
    const { topicBox } = this.layout
    if (topicBox !== undefined && !this.shows('partitions')) return this.#placeInTopic(topicBox, row, offset)
    const index = offset - this.firstOffsetOf(row)
    const line = row.lines > 1 ? Math.floor(index / row.slots) : 0
    return { x: row.slotsX + (index - line * row.slots + 0.5) * row.pitch, y: row.slotsY + line * LINE_HEIGHT }
  }

  /** Without partitions, the newest records of the topic stand in one line, in the order of their arrival. */
  #placeInTopic(box: Box, { partition, pitch, slots }: Row, offset: number): Point | undefined {
    const arrivals = [...this.film.histories.values()].flatMap(({ name, ends }) =>
      turnsUntil(ends, this.atUs, slots + 1).flatMap(({ atUs, value }, index, turns) => {
        const offsets = offsetsIn({ baseOffset: turns[index + 1]?.value ?? value, endOffset: value })
        return offsets.map((each) => ({ atUs, offset: each, isOwn: name === partition }))
      }),
    )
    const shown = arrivals
      .sort((one, other) => one.atUs - other.atUs || one.offset - other.offset)
      .slice(FREE_SLOTS - slots)
    const index = shown.findIndex((each) => each.isOwn && each.offset === offset)
    if (index < 0 && arrivals.some((each) => each.isOwn && each.offset >= offset)) return undefined
    return {
      x: box.x + 16 + ((index < 0 ? shown.length : index) + 0.5) * pitch,
      y: centreOf(this.layout.nodes[0]!.box).y,
    }
  }
}
