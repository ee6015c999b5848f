/** Decides whether a field that differs from the healthy runs is an ordinary trace of a fault. That makes it a warning. */

import { UUID, withoutTimes } from '../outcome/input-names.ts'
import { type Place, showValue } from '../outcome/outcome.ts'
import type { Judgement } from './difference.ts'
import { type Bookkeeping, bookkeepingOf, namesCursor } from './telling-names.ts'

export interface Change {
  readonly place: Pick<Place, 'kind' | 'name'>
  readonly field: string
  readonly actual: string | undefined
  readonly expected: string | undefined
  /** Whether its item mentions no input. */
  readonly isShared: boolean
}

export interface Leeway {
  /** The highest number that a sequence has given out in this run, or Infinity if that is unknown. */
  readonly lastSerial: number
  /** Whether one process has done all healthy work, so that a field that names it has not varied. */
  readonly hadOneProcess: boolean
}

/** As in `worker-4711`. The number of an input is none. */
const PROCESS_ID = new RegExp(`${UUID.source}|(?<=[a-z][-_@:#])(?!\\d{7}\\b)(?=[a-f]*\\d)[\\da-f]{4,}\\b`, 'gi')
const NUMBERED_WORD = /(?<![a-z\d])(?!\d{7}\b)[a-z]*\d[a-z\d]*/gi
const BINARY = /[^\P{Cc}\s]/u
const DATE = /\d{4}-\d\d-\d\d|day_(\d+)/
const DAY_MS = 86_400_000

/** The values must fit the name too: an `owner` that is gone or a `version` that has fallen is a finding. */
const fits: Readonly<Record<Bookkeeping, (change: Change) => boolean>> = {
  count: (change) => isRecorded(change) || (change.actual === undefined && isTime(change.expected)),
  failure: isRecorded,
  touch: ({ actual, expected }) => isTime(actual ?? expected) && (actual === undefined || expected === undefined),
  process: (change) => [NUMBERED_WORD, UUID, /\b\d{7}\b/g].some((varying) => isAlike(change, varying)),
  measure: (change) => change.expected === undefined || isAlike(change, /[\d.]+/g),
  trace: () => true,
}

/** Returns undefined if the change is a finding. */
export function lowered(change: Change, { lastSerial, hadOneProcess }: Leeway): Partial<Judgement> | undefined {
  const { place, field, actual, expected, isShared } = change
  const name = `${place.name}.${field}`
  const warnings = [changeClause(change)]
  const reason = 'it differs after a fault, and only its name says that it is no total'
  const doubted = (mayBeTotal: boolean) => ({ warnings, unjudged: mayBeTotal ? [{ name, reason }] : [] })
  const kind = bookkeepingOf(field).find((each) => fits[each](change))
  if (kind !== undefined)
    return doubted(Number(expected) > 1 && (kind === 'measure' || (isShared && kind !== 'process')))
  // A sequence has gaps after a rollback.
  if (namesCursor(field) && Number(actual) > Number(expected) && Number(actual) <= lastSerial)
    return doubted(lastSerial === Infinity)
  if (expected === undefined && field.startsWith('headers.')) return { warnings }
  if (!hadOneProcess) return undefined
  if (isNextDay(change) || isAlike(change, /\d\d:\d\d/g)) return { warnings }
  if ([actual, expected].every((value) => BINARY.test(value ?? '')))
    return {
      unjudged: [{ name, reason: 'its bytes differ after a fault, and may hold a time', remedy: 'use the registry' }],
    }
  const ofProcess = 'it has another id after a fault, which may be that of a new process'
  return isAlike(change, PROCESS_ID) ? { warnings, unjudged: [{ name, reason: ofProcess }] } : undefined
}

/** `db.mails.attempts is 2 instead of 1`. */
export function changeClause({ place, field, actual, expected }: Change): string {
  const shown = (value: string | undefined) => (isTime(value) ? 'a time' : showValue(value))
  return `${place.name}.${field} is ${shown(actual)} instead of ${shown(expected)} after a fault`
}

function isRecorded({ actual, expected = '' }: Change): boolean {
  return /^(|false|\[\]|\{\})$/.test(expected) || Number(actual) > Number(expected)
}

function isTime(value: string | undefined): boolean {
  return value !== undefined && withoutTimes(value) !== value
}

function isAlike({ actual, expected }: Change, varying: RegExp): boolean {
  const [left, right] = [actual, expected].map((value) => value && withoutTimes(value).replace(varying, '#'))
  return left === right
}

function isNextDay(change: Change): boolean {
  const [later, earlier] = [change.actual, change.expected].map((value = '') => {
    const [date = '', day] = DATE.exec(withoutTimes(value)) ?? []
    return day === undefined ? Date.parse(date) / DAY_MS : Number(day)
  })
  return later! - earlier! === 1 && isAlike(change, new RegExp(DATE, 'g'))
}
