/** Decides whether a field that differs from the healthy runs may be an ordinary trace of a fault. It is then unjudged, and no finding. */

import { UUID } from '../outcome/input-names.ts'
import { type Place, showValue } from '../outcome/outcome.ts'
import { DAY_MS, type InputTimes, withoutTimes } from '../outcome/times.ts'
import type { Judgement } from './difference.ts'
import { type Bookkeeping, bookkeepingOf, namesCursor } from './telling-names.ts'
import { doubted } from './unjudged.ts'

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
  readonly inputTimes?: InputTimes
}

/** As in `worker-4711`. The number of an input is none. */
const PROCESS_ID = new RegExp(`${UUID.source}|(?<=[a-z][-_@:#])(?!\\d{7}\\b)(?=[a-f]*\\d)[\\da-f]{4,}\\b`, 'gi')
const NUMBERED_WORD = /(?<![a-z\d])(?!\d{7}\b)[a-z]*\d[a-z\d]*/gi
const BINARY = /[^\P{Cc}\s]/u
const DATE = /\d{4}-\d\d-\d\d|day_(\d+)/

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
export function lowered(change: Change, leeway: Leeway): Partial<Judgement> | undefined {
  const { place, field, actual, expected } = change
  const name = `${place.name}.${field}`
  const doubt = (why: string) => doubted(name, `it ${differsClause(change)}, and ${why}`)
  // A sequence has gaps after a rollback.
  const isCursor = namesCursor(field) && Number(actual) > Number(expected) && Number(actual) <= leeway.lastSerial
  if (isCursor || bookkeepingOf(field).some((kind) => fits[kind](change)))
    return doubt('only its name suggests that this is harmless')
  if (expected === undefined && field.startsWith('headers.')) return doubt('a new header may be harmless')
  if (!leeway.hadOneProcess) return undefined
  if (isNextDay(change) || isAlike(change, /\d\d:\d\d/g))
    return leeway.inputTimes?.isIn(expected ?? '') ? undefined : { warnings: [changeClause(change)] }
  if ([actual, expected].every((value) => BINARY.test(value ?? '')))
    return {
      unjudged: [{ name, reason: 'its bytes differ after a fault, and may hold a time', remedy: 'use the registry' }],
    }
  return isAlike(change, PROCESS_ID) ? doubt('that may be the id of a new process') : undefined
}

/** `db.mails.attempts is 2 instead of 1`. */
export function changeClause(change: Change): string {
  return `${change.place.name}.${change.field} ${differsClause(change)}`
}

function differsClause({ actual, expected }: Change): string {
  const shown = (value: string | undefined) => (isTime(value) ? 'a time' : showValue(value))
  return `is ${shown(actual)} instead of ${shown(expected)} after a fault`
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
