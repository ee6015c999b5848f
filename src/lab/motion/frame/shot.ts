/** Everything that one frame is drawn from. */

import type { Film } from '../film/film.ts'
import { turnsUntil } from '../film/partition-history.ts'
import { topicOf } from '../film/subject.ts'
import type { Part, PictureOptions } from '../parts.ts'
import { clamp, eased, type Point } from '../shape.ts'
import type { Row } from './cluster-column.ts'
import { type Card, type Layout, layoutOf, type Size } from './layout.ts'

export interface FrameOptions extends PictureOptions, Size {
  /** For `prefers-reduced-motion`: shapes appear and disappear, but do not move. */
  readonly isStill?: boolean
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
    this.layout = layoutOf(film, options, atUs)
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
  firstOffsetOf({ partition, slots }: Row): number {
    const known = this.#firstOffsets.get(partition)
    if (known !== undefined) return known
    const ends = turnsUntil(this.film.histories.get(partition)!.ends, this.atUs, SCROLLS_MAX)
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

  /** The centre of an offset's slot, which may be outside the row. */
  slotOf(row: Row, offset: number): Point {
    return { x: row.slotsX + (offset - this.firstOffsetOf(row) + 0.5) * row.pitch, y: row.slotsY }
  }
}
