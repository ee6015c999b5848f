/**
 * Decides how much of each field of one place is compared. A field is compared as exactly as the healthy runs agree on it,
 * together with the fields before it. Each mask can hide a bug, so a name alone masks very little.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { InputNames } from '../outcome/input-names.ts'
import { type Item, isIdField, type Place } from '../outcome/outcome.ts'
import { ItemClasses, type Occurrence } from './item-classes.ts'

/** What is compared: the `value` without its times, the `inputs` that it mentions, or its `presence`. */
export type Precision = 'value' | 'inputs' | 'presence'

/** The fields that are compared, in the order in which they identify an item. */
export type Fields = ReadonlyMap<string, Precision>

export interface Masks {
  readonly compared: Fields
  /** The fields whose values are not compared, or only in part. */
  readonly masked: readonly string[]
  /** Those among them that may be totals. */
  readonly numbers: readonly string[]
}

export interface MaskOptions {
  readonly place: Pick<Place, 'kind' | 'name'>
  /** The items of each healthy run. */
  readonly runs: readonly (readonly Item[])[]
  readonly names: InputNames
  readonly lastSerial: number
  isIgnored(field: string): boolean
}

const NO_TOTAL = /(offset|partition|duration|latency|elapsed|ms|^key)$/i
const precisions: readonly Precision[] = ['value', 'inputs', 'presence']

export function masksOf(options: MaskOptions): Masks {
  const { runs, names } = options
  const compared = new Map<string, Precision>()
  const masked: string[] = []
  const numbers: string[] = []
  const classes = new ItemClasses(runs)
  for (const [field, occurrences] of fieldsInOrder(options)) {
    if (options.isIgnored(field)) continue
    const values = [...new Set(occurrences.map(({ value }) => value))]
    const allowed = precisionsFor(field, values, options)
    const precision = allowed.find((each) => classes.split(occurrences, (value) => viewOf(value, each, names)))
    const isNumber =
      values.every((value) => /^-?\d{1,12}(\.\d{1,4})?$/.test(value)) && !NO_TOTAL.test(field) && !isIdField(field)
    if (isNumber && precision !== 'value' && allowed.includes('value')) numbers.push(field)
    if (precision !== undefined) compared.set(field, precision)
    if (precision !== 'value' || values.some((value) => names.withoutTimes(value) !== value)) masked.push(field)
  }
  return { compared, masked, numbers }
}

/** What is compared of a value. It is empty if the value is absent. */
export function viewOf(value: string | undefined, precision: Precision, names: InputNames): string {
  if (value === undefined) return ''
  if (precision === 'value') return `=${names.withoutTimes(value)}`
  return precision === 'inputs' ? `~${names.in(value)}` : '~'
}

/** Those that mention inputs come first, and numbers last. A counter may have the same values in each run, but in other items. */
function fieldsInOrder({ runs, names }: MaskOptions): readonly (readonly [string, readonly Occurrence[]])[] {
  const fields = new Map<string, Occurrence[]>()
  for (const [run, items] of runs.entries()) {
    for (const [at, item] of items.entries())
      for (const [field, value] of item) getOrInsert(fields, field, () => []).push({ run, at, value })
  }
  const ranked = [...fields].map(([field, occurrences]) => {
    const values = [...new Set(occurrences.map(({ value }) => value))]
    const isNumber = values.every((value) => /^-?\d{1,6}$/.test(value))
    const mentions = values.some((value) => names.in(value).length > 0)
    return { field, occurrences, rank: (mentions ? 0 : 2) + Number(isNumber) }
  })
  return ranked.sort((a, b) => a.rank - b.rank).map(({ field, occurrences }) => [field, occurrences])
}

function precisionsFor(field: string, values: readonly string[], options: MaskOptions): readonly Precision[] {
  const { place, names, lastSerial } = options
  if (isBookkeeping(place, field)) return []
  const mentions = (value: string) => names.in(value).length > 0
  // A transaction that is rolled back leaves a gap in a sequence, which no healthy run has.
  const isSerial = (value: string) => /^[1-9]\d*$/.test(value) && Number(value) <= lastSerial
  if (values.every(isSerial) && (isIdField(field) || (field === 'key' && !values.every(mentions)))) return ['presence']
  return precisions.filter((precision) => precision !== 'inputs' || values.some(mentions))
}

/** An outbox or an inbox exists to survive faults, so it may count them. */
export function isBookkeeping({ kind, name }: Pick<Place, 'kind' | 'name'>, field: string): boolean {
  return kind === 'table' && /outbox|inbox/i.test(name) && /^[^.]*(attempt|retr[yi]|error|lock)/i.test(field)
}
