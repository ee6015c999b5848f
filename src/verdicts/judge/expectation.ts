/** What the healthy runs of a service agree on. A run with faults must end the same. */

import { counted } from '../../render/figures.ts'
import { getOrInsert, groupBy } from '../../world/maps.ts'
import { InputNames } from '../outcome/input-names.ts'
import { type Item, labelOf, type Outcome, type Place } from '../outcome/outcome.ts'
import { type CompareOptions, isDeadLetters, isIgnoredField, isLeftOut } from './compare-options.ts'
import { type Fields, type MaskOptions, masksOf, viewOf } from './masks.ts'
import { type FieldOf, type Reference, referencesOf } from './references.ts'
import type { Unjudged } from './unjudged.ts'

/** The items of a place that agree in all that is compared. */
export interface Group {
  readonly item: Item
  readonly count: number
  /** The names of the inputs that they mention. */
  readonly inputs: readonly string[]
}

export interface ExpectedPlace extends Pick<Place, 'kind' | 'name'> {
  readonly fields: Fields
  /** The fields that any healthy run has, whether or not they are compared. */
  readonly known: ReadonlySet<string>
  /** By what is compared. The count is the lowest of the healthy runs. */
  readonly groups: ReadonlyMap<string, Group>
  /** Whether it also gets items that mention no input, such as heartbeats, in numbers that vary. Those are not compared. */
  readonly hasBackground: boolean
  /** The keys of the groups that each start of a process adds again. */
  readonly ofStart: ReadonlySet<string>
}

export interface Expectation {
  readonly options: CompareOptions
  readonly names: InputNames
  /** How many inputs had each name. It is empty if the names are random. */
  readonly inputs: ReadonlyMap<string, number>
  /** How many inputs the service has accepted. */
  readonly inputCount: number
  /** The names of the inputs that it refuses without any fault. */
  readonly refused: ReadonlySet<string>
  /** By label. */
  readonly places: ReadonlyMap<string, ExpectedPlace>
  /** The labels of the places that differ between healthy runs, whatever is masked. */
  readonly varying: ReadonlySet<string>
  readonly references: readonly Reference[]
  /** What the verdict covers, and what it does not. */
  readonly scope: ComparedScope
}

export interface ComparedScope {
  /** The places that the inputs change, as in `the table db.orders (8)`. */
  readonly compared: readonly string[]
  /** Fields as `db.orders.created_at`, and whole places with the reason. */
  readonly masked: readonly string[]
  /** The inputs that no compared item mentions, if others are mentioned. */
  readonly untraced: readonly string[]
  /** Clauses about the masks that are likely to hide a bug. */
  readonly doubts: readonly string[]
  /** Absent in the shards of earlier versions. */
  readonly unjudged?: readonly Unjudged[]
}

export interface HealthyRun {
  readonly outcome: Outcome
  /** The places before the first input. */
  readonly before: readonly Place[]
  /**
   * Without this, the run is serial, and differs from the first only in its clock and its random numbers. With `order`, the entities
   * came in another order. With `batches`, the inputs came all at once.
   */
  readonly variation?: 'order' | 'batches' | undefined
}

/** Returns the expectation, or a clause that says why a comparison would test nothing. */
export function expectationOf(runs: readonly HealthyRun[], options: CompareOptions): Expectation | string {
  const outcomes = runs.map(({ outcome }) => outcome)
  const first = outcomes[0]!
  const drawn = new InputNames(first.inputs)
  const isStable = new Set(outcomes.map(({ inputs }) => [...drawn.counts(inputs)].sort().join())).size === 1
  const names = isStable ? drawn : new InputNames([])
  const all = outcomes.flatMap(({ places }) => places)
  const parked = all.find((place) => isDeadLetters(place, options) && place.items.length > 0)
  if (parked !== undefined)
    return `without any fault, records go to the dead-letter topic ${parked.name}; send only input that the service accepts`
  const lastSerial = Math.max(...outcomes.map((outcome) => outcome.lastSerial))
  const learned = [...groupBy(all, labelOf)].flatMap(([label, [place]]) => {
    if (isLeftOut(place!, options)) return []
    const itemsIn = (places: readonly Place[]) => places.find((each) => labelOf(each) === label)?.items ?? []
    const seen = { runs: outcomes.map(({ places }) => itemsIn(places)), before: itemsIn(runs[0]!.before) }
    return { label, ...learnPlace({ place: place!, names, lastSerial, ...seen }, options) }
  })
  const problem = learned.find((each) => each.problem !== undefined)?.problem
  if (problem !== undefined) return problem
  const places = new Map(
    learned.flatMap(({ label, expected }) => (expected === undefined ? [] : [[label, expected] as const])),
  )
  const varying = new Set(learned.flatMap(({ label, expected }) => (expected === undefined ? label : [])))
  const masked = learned.flatMap((each) => each.masked ?? [])
  const changed = learned.flatMap(({ label, expected, isChanged }) =>
    isChanged === true ? [[label, expected!] as const] : [],
  )
  if (changed.length === 0) return nothingToCompare(masked)
  const inputs = names === drawn ? names.counts(first.inputs) : new Map<string, number>()
  const traced = new Set(changed.flatMap(([, { groups }]) => [...groups.values()].flatMap((group) => group.inputs)))
  const scope = {
    compared: changed.map(
      ([label, { groups }]) => `${label} (${[...groups.values()].reduce((sum, { count }) => sum + count, 0)})`,
    ),
    masked: [...masked, ...(options.ignore ?? []).map((entry) => `${entry}, as \`ignore\` says`)],
    untraced: traced.size === 0 ? [] : [...inputs.keys()].filter((name) => !traced.has(name)),
    doubts: learned.flatMap((each) => each.doubts ?? []),
  }
  const inputCount = first.inputs.length - first.refused.length
  return {
    options,
    names,
    inputs,
    inputCount,
    refused: new Set(names.counts(first.refused).keys()),
    places,
    varying,
    references: referencesOf(
      learned.flatMap((each) => each.maskedFields ?? []),
      outcomes.map((outcome) => outcome.places),
    ),
    scope,
  }
}

interface LearnedPlace {
  /** Undefined if the place cannot be compared. */
  readonly expected?: ExpectedPlace
  /** Whether the inputs change what is compared. */
  readonly isChanged?: boolean
  readonly masked?: readonly string[]
  readonly maskedFields?: readonly FieldOf[]
  readonly doubts?: readonly string[]
  /** Says that the service loses or doubles an input without any fault. */
  readonly problem?: string
}

function learnPlace(
  seen: Omit<MaskOptions, 'isIgnored'> & { readonly before: readonly Item[] },
  options: CompareOptions,
): LearnedPlace {
  const { place, names } = seen
  const label = labelOf(place)
  const isEven = (runs: MaskOptions['runs']) => runs.every(({ length }) => length === runs[0]!.length)
  const hasBackground = !isEven(seen.runs)
  const runs = seen.runs.map((items) => (hasBackground ? withoutBackground(items, names) : items))
  if (hasBackground && runs.flat().length === 0) {
    const masked = [`${label}, whose size differs between healthy runs`]
    return { masked, doubts: place.kind === 'topic' ? [] : [`nothing is compared in ${masked}`] }
  }
  const mayRepeat = place.kind === 'topic' && options.expect !== 'exactly-once'
  const uneven = isEven(runs) ? undefined : unevenInput(runs, names, mayRepeat)
  if (uneven !== undefined)
    return {
      problem: `without any fault, ${uneven} in ${label}; if that is no bug, add '${place.name}' to \`ignore\` in \`compare\``,
    }
  const masks = masksOf({ ...seen, runs, isIgnored: (field) => isIgnoredField(place, field, options) })
  const [first, ...others] = runs.map((items) => groupsOf(items, masks.compared, names))
  const groups = new Map(
    [...first!].map(([key, group]) => [
      key,
      { ...group, count: Math.min(group.count, ...others.map((each) => each.get(key)?.count ?? 0)) },
    ]),
  )
  const earlier = groupsOf(hasBackground ? [] : seen.before, masks.compared, names)
  const isAsBefore = (key: string) => earlier.get(key)?.count === groups.get(key)?.count
  const ofStart = place.kind === 'host' || place.kind === 'topic' ? [...earlier.keys()].filter(isAsBefore) : []
  const known = new Set(runs.flat().flatMap((item) => [...item.keys()]))
  return {
    expected: {
      kind: place.kind,
      name: place.name,
      fields: masks.compared,
      known,
      groups,
      hasBackground,
      ofStart: new Set(ofStart),
    },
    isChanged: ![...earlier.keys(), ...groups.keys()].every(isAsBefore),
    masked: [
      ...masks.masked.map((field) => `${place.name}.${field}`),
      ...(hasBackground ? [`the items of ${label} that mention no input`] : []),
    ],
    maskedFields: masks.masked.map((field) => ({ place: { kind: place.kind, name: place.name }, field })),
    doubts: masks.numbers.map(
      (field) =>
        `the number ${place.name}.${field} differs between healthy runs, so a wrong one goes unnoticed; if it is a total, it has a race, or needs a written check`,
    ),
  }
}

export function withoutBackground(items: readonly Item[], names: InputNames): readonly Item[] {
  return items.filter((item) => mentionsIn(item, names).length > 0)
}

/** Describes an input on whose number of items the runs disagree. */
function unevenInput(runs: MaskOptions['runs'], names: InputNames, mayRepeat: boolean): string | undefined {
  const mentions = runs.map((items) =>
    groupBy(
      items.flatMap((item) => mentionsIn(item, names)),
      (name) => name,
    ),
  )
  for (const name of new Set(mentions.flatMap((each) => [...each.keys()]))) {
    const counts = mentions.map((each) => each.get(name)?.length ?? 0)
    const least = Math.min(...counts)
    const most = Math.max(...counts)
    if (least < most && (least === 0 || !mayRepeat))
      return `the input ${name} has ${counted(least, 'item')} in one run and ${most} in another`
  }
  return undefined
}

/** The inputs that these fields of the item mention. Default: all fields. */
function mentionsIn(item: Item, names: InputNames, isRead: (field: string) => boolean = () => true): readonly string[] {
  // A small number equals the name of an input by chance, unless its field identifies the item.
  const telling = [...item].filter(
    ([field, value]) => isRead(field) && (!/^\d{1,4}$/.test(value) || /(^key|id)$/i.test(field)),
  )
  return [...new Set(telling.flatMap(([, value]) => names.in(value)))].sort()
}

/** Groups the items by what is compared of them. */
export function groupsOf(items: readonly Item[], fields: Fields, names: InputNames): ReadonlyMap<string, Group> {
  const groups = new Map<string, Group & { count: number }>()
  for (const item of items) {
    // An item with few of the place's fields costs no more than it has.
    const views = [...item].flatMap(([field, value]) =>
      fields.has(field) ? [[field, viewOf(value, fields.get(field)!, names)]] : [],
    )
    const key = JSON.stringify(views.sort(([a], [b]) => (a! < b! ? -1 : 1)))
    getOrInsert(groups, key, () => ({
      item,
      count: 0,
      inputs: mentionsIn(item, names, (field) => (fields.get(field) ?? 'presence') !== 'presence'),
    })).count++
  }
  return groups
}

function nothingToCompare(masked: readonly string[]): string {
  const what =
    masked.length === 0
      ? ''
      : `, apart from ${counted(masked.length, 'value')} that cannot be compared (${masked.slice(0, 5).join('; ')})`
  return `without any fault, the input changes no topic, table or key, and causes no request that writes${what}; check that the service accepts the input, has its tables, and gets the responses that it needs`
}
