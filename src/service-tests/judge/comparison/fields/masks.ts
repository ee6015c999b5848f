/**
 * Decides how each field of one place is compared. A field is compared as exactly as the healthy runs agree on it, together with the
 * fields before it. If that leaves out more than times and generated ids, the field is loose, and the caller must account for it.
 */

import type { InputNames } from '../../outcome/input-names.ts'
import { type Item, isIdField, type Place } from '../../outcome/outcome.ts'
import { type InputTimes, timesIn } from '../../outcome/times.ts'
import { ItemClasses, type Occurrence } from './item-classes.ts'
import {
  type Fields,
  inputsView,
  presenceView,
  serialView,
  tokenView,
  uuidView,
  type View,
  valueView,
  winnerView,
  withTimes,
} from './views.ts'

export interface Masks {
  readonly compared: Fields
  /** The fields whose values are not compared, or only in part. */
  readonly masked: readonly string[]
  readonly loose: readonly LooseField[]
}

export interface LooseField {
  readonly field: string
  /** Its sorted values in each run. */
  readonly values: readonly (readonly string[])[]
  /** Whether the runs with the same order of inputs agree on them. */
  readonly followsOrder: boolean
}

export interface MaskOptions {
  readonly place: Omit<Place, 'items'>
  /** The items of each healthy run. */
  readonly runs: readonly (readonly Item[])[]
  /** How many of them, from the first on, are serial and have the same order of inputs. */
  readonly serialCount: number
  readonly names: InputNames
  readonly inputTimes: InputTimes
  readonly lastSerial: number
  isIgnored(field: string): boolean
}

/** An id with fewer values may be a choice, such as that of a warehouse. */
const ID_VALUES_MIN = 6

export function masksOf(options: MaskOptions): Masks {
  const { runs, names } = options
  const compared = new Map<string, View>()
  const masked: string[] = []
  const loose: LooseField[] = []
  const classes = new ItemClasses(runs)
  for (const [field, occurrences] of fieldsInOrder(options)) {
    if (options.isIgnored(field)) continue
    const times = [...new Set(occurrences.map(({ value }) => value))].flatMap(timesIn)
    const ofInputs = new Set(times.flatMap((time) => (options.inputTimes.has(time.ms) ? time.text : [])))
    let hasExactTimes = false
    for (const view of viewsFor(field, occurrences, options)) {
      if (view === undefined || !classes.split(occurrences, view.of)) continue
      const exact = ofInputs.size > 0 && view !== serialView && view.kind !== 'presence' && withTimes(view, ofInputs)
      const isExact = exact !== false && classes.split(occurrences, exact.of)
      compared.set(field, isExact ? exact : view)
      hasExactTimes = isExact && times.every(({ text }) => ofInputs.has(text))
      break
    }
    const { kind = 'presence' } = compared.get(field) ?? {}
    const hidesTimes = !hasExactTimes && occurrences.some(({ value }) => names.withoutTimes(value) !== value)
    if (kind !== 'value' || hidesTimes) masked.push(field)
    if (kind === 'inputs' || kind === 'presence') loose.push(looseField(field, occurrences, options))
  }
  return { compared, masked, loose }
}

/** Those that mention inputs come first, and numbers last. A counter may have the same values in each run, but in other items. */
function fieldsInOrder({ runs, names }: MaskOptions): readonly (readonly [string, readonly Occurrence[]])[] {
  const fields = new Map<string, Occurrence[]>()
  for (const [run, items] of runs.entries()) {
    for (const [at, item] of items.entries())
      for (const [field, value] of item) fields.getOrInsert(field, []).push({ run, at, value })
  }
  const ranked = [...fields].map(([field, occurrences]) => {
    const values = [...new Set(occurrences.map(({ value }) => value))]
    const isNumber = values.every((value) => /^-?\d{1,6}$/.test(value))
    const mentions = values.some((value) => names.in(value).length > 0)
    return { field, occurrences, rank: (mentions ? 0 : 2) + Number(isNumber) }
  })
  return ranked.sort((a, b) => a.rank - b.rank).map(({ field, occurrences }) => [field, occurrences])
}

/** From the most exact. */
function* viewsFor(
  field: string,
  occurrences: readonly Occurrence[],
  options: MaskOptions,
): Iterable<View | undefined> {
  const { place, names, lastSerial, runs } = options
  const values = [...new Set(occurrences.map(({ value }) => value))]
  const mentions = (value: string) => names.in(value).length > 0
  const isId = isIdField(field) || (field === 'key' && !values.every(mentions))
  // A transaction that is rolled back leaves a gap in a sequence, which no healthy run has.
  const isSerial = (value: string) => /^[1-9]\d*$/.test(value) && Number(value) <= lastSerial
  const isCounted = place.serials?.includes(field) === true && (values.every(isSerial) || !values.every(mentions))
  if (isCounted || (isId && values.length > 1 && values.every(isSerial))) return yield serialView
  yield valueView(names)
  yield uuidView(names)
  if (!values.some(mentions)) {
    yield tokenView(occurrences, runs.length, names)
    if (isId && values.length >= Math.min(ID_VALUES_MIN, runs.length)) yield serialView
  } else if (looseField(field, occurrences, options).followsOrder) yield* [inputsView(names), winnerView(names)]
  else yield* [tokenView(occurrences, runs.length, names), inputsView(names)]
  yield presenceView
}

function looseField(field: string, occurrences: readonly Occurrence[], options: MaskOptions): LooseField {
  const { runs, names, serialCount } = options
  const values = runs.map((): string[] => [])
  for (const { run, value } of occurrences) values[run]!.push(names.withoutTimes(value))
  for (const all of values) all.sort()
  return { field, values, followsOrder: new Set(values.slice(0, serialCount).map(String)).size === 1 }
}
