/**
 * Recognizes times by their form. Faults delay work, so of a time from the clock only the day is compared. A time that comes from an
 * input does not depend on the clock, and is compared exactly.
 */

import { groupBy } from '../../world/maps.ts'

export interface Time {
  /** As it is written, without a date before it. */
  readonly text: string
  /** Since 1970, or since midnight if it has no date. Its time zone is not read. */
  readonly ms: number
}

/** A time of day, or a time since 1970 in seconds or a smaller unit. */
const TIME = /(?<!\d)(\d\d?:\d\d:\d\d(\.\d+)?|1[78]\d{8}(\d{3}){0,3}(\.\d+)?|20\d\d[01]\d[0-3]\dT?[012]\d{3,8})(?!\d)/g
const SINCE_1970 = /^1\d{9}/
/** These are compared as text, but may come from the clock too. */
const DATE_OR_MINUTE = /\d{4}-\d\d-\d\d|(?<![\d:+-])\d\d:\d\d/g
export const DAY_MS = 86_400_000
/** Time zones differ by multiples of this. */
const QUARTER_MS = 900_000
/** What stands for the moment at which an input was made, in ms since midnight. No clock that is rounded has it. */
const PINNED = { ms: 1, text: '00:00:00.001' }
const PINNED_TIME = /[\d-]{10}T00:00:00\.001|\d{8}00001/g

/** The text with `<time>` for each time. A time since 1970 keeps its nearest day, because a simulation begins at midnight. */
export function withoutTimes(text: string): string {
  return text.replace(TIME, (time) => (SINCE_1970.test(time) ? `<time day_${nearestDay(time)}>` : '<time>'))
}

export function timesIn(text: string): readonly Time[] {
  return [...text.matchAll(TIME)].map(({ 0: time, index }) => {
    const date = /\d{4}-\d\d-\d\d(?=[T ]$)/.exec(text.slice(Math.max(0, index - 11), index))?.[0]
    return { text: time, ms: msOf(time) + (date === undefined ? 0 : Date.parse(date)) }
  })
}

/** Replaces each of these moments with one fixed time, so that inputs that were made at different moments give equal effects. */
export function pinned(text: string, momentsMs: readonly number[]): string {
  return text.replace(TIME, (time) => {
    if (!momentsMs.some((ms) => ms % QUARTER_MS === msOf(time) % QUARTER_MS)) return time
    return SINCE_1970.test(time) ? String(nearestDay(time) * DAY_MS + PINNED.ms) : PINNED.text
  })
}

/** Shows this moment in place of the fixed time, in UTC. */
export function unpinned(text: string, momentMs: number): string {
  return text.replace(TIME, (time) => {
    if (msOf(time) % DAY_MS !== PINNED.ms) return time
    return SINCE_1970.test(time) ? String(momentMs) : new Date(momentMs).toISOString().slice(11, 23)
  })
}

export class InputTimes {
  /** By their position within a quarter of an hour. */
  readonly #times: ReadonlyMap<number, readonly number[]>
  readonly #datesAndMinutes: ReadonlySet<string>

  /** `texts` are the values of all inputs. */
  constructor(texts: readonly string[]) {
    // The date of a pinned time is today's, which the clock has too.
    const fixed = texts.map((text) => text.replace(PINNED_TIME, ''))
    const all = [
      ...texts.flatMap(timesIn).map(({ ms }) => ms),
      ...fixed.flatMap(timesIn).map(({ ms }) => ms - (ms % 1000)),
    ]
    this.#times = groupBy([...new Set(all)], (ms) => ms % QUARTER_MS)
    this.#datesAndMinutes = new Set(fixed.flatMap((text) => text.match(DATE_OR_MINUTE) ?? []))
  }

  /**
   * Whether an input has this time, in any form and zone, perhaps without its fraction or moved by whole hours or days. A clock that is
   * rounded also gives round times, so those must be near the input's, or at its time of day.
   */
  has({ ms }: Time): boolean {
    const isRelated = (own: number) => (ms - own) % DAY_MS === 0 || Math.abs(ms - own) <= 2 * DAY_MS
    return this.#times.get(ms % QUARTER_MS)?.some((own) => ms % QUARTER_MS !== 0 || isRelated(own)) === true
  }

  /** Whether the value has a time, a date, or an hour and minute of an input. */
  isIn(value: string): boolean {
    const texts = value.replace(TIME, '').match(DATE_OR_MINUTE) ?? []
    return timesIn(value).some((time) => this.has(time)) || texts.some((text) => this.#datesAndMinutes.has(text))
  }
}

function nearestDay(since1970: string): number {
  return Math.round((Number(since1970.slice(0, 10)) * 1000) / DAY_MS)
}

function msOf(time: string): number {
  const digits = time.replace(/^\d:/, '0$&').replace(/\D/g, '')
  if (SINCE_1970.test(time)) return Number(digits.slice(0, 13).padEnd(13, '0'))
  const [date, ofDay] = time.includes(':') ? ['19700101', digits] : [digits.slice(0, 8), digits.slice(8)]
  const parts = /^(.{4})(..)(..)(..)(..)(..)(...)/
    .exec(date + ofDay.padEnd(9, '0'))!
    .slice(1)
    .map(Number)
  return Date.UTC(parts[0]!, parts[1]! - 1, ...parts.slice(2))
}
