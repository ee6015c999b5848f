/** Compares the outcome of a run with that of the healthy runs. */

import { groupBy } from '../../world/maps.ts'
import { type Item, labelOf, type Outcome, type Place } from '../outcome/outcome.ts'
import { isDeadLetters, isIgnoredField, isLeftOut } from './compare-options.ts'
import { type Expectation, type ExpectedPlace, type Group, groupsOf, withoutBackground } from './expectation.ts'
import { type Fields, viewOf } from './masks.ts'
import { danglingItems, FieldIndex, type FieldOf, type Reference } from './references.ts'
import type { Unjudged } from './unjudged.ts'

/** From the worst to the mildest. */
export const differenceKinds = ['lost', 'changed', 'doubled', 'added'] as const

export interface Difference {
  readonly kind: (typeof differenceKinds)[number]
  readonly place: Pick<Place, 'kind' | 'name'>
  readonly inputs: readonly string[]
  /** The item of the healthy runs if it is lost, and otherwise that of this run. */
  readonly item: Item
  readonly count: number
  readonly expectedCount: number
  /** For `changed`: each field that differs, with its value in the healthy runs. */
  readonly changes?: ReadonlyMap<string, string | undefined>
  /** For `changed`, if its one field is an id: the fields in which it should be stored. */
  readonly targets?: readonly FieldOf[]
}

export interface Comparison {
  /** The worst come first. */
  readonly differences: readonly Difference[]
  /** Clauses about differences that are no findings. Each is the same for the same cause. */
  readonly warnings: readonly string[]
  /** What could not be judged in this run. */
  readonly unjudged: readonly Unjudged[]
  /** The topics with repeated records, if that is allowed. */
  readonly repeatedIn: readonly string[]
  /** Whether inputs were missing, parked or sent again, so that totals and other items without an input could not be compared. */
  readonly isPartial: boolean
}

/** The inputs that the service has not been given as in the healthy runs, or need not have processed. */
interface Excused {
  readonly missing: ReadonlySet<string>
  readonly repeated: ReadonlySet<string>
}

/** Stands for the inputs if their names are random. */
const SOME_INPUT = ''

export function compare(expectation: Expectation, outcome: Outcome): Comparison {
  const { places, varying, options } = expectation
  const actual = new Map(outcome.places.map((place) => [labelOf(place), place]))
  const found = [...new Set([...places.keys(), ...actual.keys()])].flatMap((label) => {
    const place = actual.get(label) ?? { ...places.get(label)!, items: [] }
    if (varying.has(label) || isLeftOut(place, options)) return []
    const expected = places.get(label) ?? {
      ...place,
      fields: new Map(),
      known: new Set<string>(),
      groups: new Map(),
      hasBackground: false,
      ofStart: new Set<string>(),
    }
    // A topic for retries is empty without faults.
    return expected.groups.size === 0 && place.kind === 'topic' && /retr[yi]/i.test(place.name)
      ? []
      : differencesIn(place, expected, expectation)
  })
  const excused = excusedIn(outcome, expectation)
  const isAllowedRepeat = ({ kind, place }: Difference) =>
    kind === 'doubled' && place.kind === 'topic' && options.expect !== 'exactly-once'
  const index = new FieldIndex(outcome.places)
  const dangling = expectation.references.flatMap((reference) => danglingIn(reference, index, expectation))
  // A row that is missing leaves ids dangling too, and says more.
  const isShort = found.some((difference) => difference.kind === 'lost' && !isExcused(difference, excused))
  const standing = [...found, ...(isShort ? [] : dangling)].filter((difference) => !isExcused(difference, excused))
  const rank = ({ kind, inputs }: Difference) => 2 * differenceKinds.indexOf(kind) + Number(inputs.length === 0)
  return {
    differences: standing.filter((difference) => !isAllowedRepeat(difference)).sort((a, b) => rank(a) - rank(b)),
    warnings: [],
    unjudged: [],
    repeatedIn: [...new Set(standing.filter(isAllowedRepeat).map(({ place }) => place.name))],
    isPartial: excused.missing.size + excused.repeated.size > 0,
  }
}

function differencesIn(place: Place, expected: ExpectedPlace, { names, options }: Expectation): readonly Difference[] {
  const items = expected.hasBackground ? withoutBackground(place.items, names) : place.items
  // A column that is null in every healthy run must stay so.
  const isNew = (field: string) => !expected.known.has(field) && !isIgnoredField(place, field, options)
  const mayGainFields = expected.groups.size === 0 || (place.kind === 'table' && expected.fields.size > 0)
  const gained = mayGainFields ? items.flatMap((item) => [...item.keys()].filter(isNew)) : []
  const isColumn = (field: string) => expected.groups.size === 0 || !field.includes('.')
  const fields: Fields = new Map([
    ...expected.fields,
    ...gained.filter(isColumn).map((field) => [field, 'value'] as const),
  ])
  const groups = groupsOf(items, fields, names)
  const of = (kind: Difference['kind'], { item, inputs }: Group, count: number, expectedCount: number): Difference => {
    return { kind, place: { kind: place.kind, name: place.name }, inputs, item, count, expectedCount }
  }
  const unknown = groupBy(
    [...groups].flatMap(([key, group]) => (expected.groups.has(key) ? [] : group)),
    ({ inputs }) => inputs.join(),
  )
  const ranks = new Map([...fields.keys()].map((field, rank) => [field, rank]))
  const known = [...expected.groups].flatMap(([key, group]): Difference | readonly [] => {
    const count = groups.get(key)?.count ?? 0
    if (count > group.count) return expected.ofStart.has(key) ? [] : of('doubled', groups.get(key)!, count, group.count)
    if (count === group.count) return []
    const instead = unknown.get(group.inputs.join())?.pop()
    if (instead === undefined) return of('lost', group, count, group.count)
    const viewIn = ({ item }: Group, field: string) => viewOf(item.get(field), fields.get(field)!, names)
    const changed = [...group.item.keys(), ...instead.item.keys()]
      .filter((field) => fields.has(field) && viewIn(group, field) !== viewIn(instead, field))
      .sort((a, b) => ranks.get(a)! - ranks.get(b)!)
    const changes = new Map(changed.map((field) => [field, group.item.get(field)]))
    return { ...of('changed', instead, instead.count, group.count), changes }
  })
  // A second request for one input doubles the first, even if its fields differ.
  const served = new Set(place.kind === 'host' ? [...expected.groups.values()].map(({ inputs }) => inputs.join()) : [])
  const extra = (group: Group) =>
    group.inputs.length > 0 && served.has(group.inputs.join())
      ? of('doubled', group, group.count + 1, 1)
      : of('added', group, group.count, 0)
  return [...known, ...[...unknown.values()].flat().map(extra)]
}

function danglingIn(reference: Reference, actual: FieldIndex, { places, names }: Expectation): readonly Difference[] {
  const { place, field, targets } = reference
  const { fields } = places.get(labelOf(place))!
  const alike = (item: Item) => [...groupsOf([item], fields, names).keys()][0]!
  const changes = new Map([[field, undefined]])
  return [...groupsOf(danglingItems(reference, actual, alike), fields, names).values()].map((group) => {
    return { kind: 'changed', place, ...group, expectedCount: group.count, changes, targets }
  })
}

function excusedIn({ inputs, refused, places }: Outcome, expectation: Expectation): Excused {
  const { names, options, inputCount } = expectation
  const mentionedIn = (some: readonly Place[]) =>
    new Set(
      some.flatMap(({ items }) => items.flatMap((item) => [...item.values()].flatMap((value) => names.in(value)))),
    )
  const deadLetters = places.filter((place) => isDeadLetters(place, options))
  if (expectation.inputs.size === 0) {
    const isShort = inputs.length - refused.length < inputCount || deadLetters.some(({ items }) => items.length > 0)
    return {
      missing: new Set(isShort ? [SOME_INPUT] : []),
      repeated: new Set(inputs.length - refused.length > inputCount ? [SOME_INPUT] : []),
    }
  }
  const given = names.counts(inputs)
  const expected = [...expectation.inputs]
  // An input that is refused must have no effect at all, or else all of them.
  const effective = refused.length === 0 ? new Set() : mentionedIn(places.filter((place) => !isLeftOut(place, options)))
  return {
    missing: new Set([
      ...expected.flatMap(([name, count]) => ((given.get(name) ?? 0) < count ? name : [])),
      ...[...names.counts(refused).keys()].filter((name) => !effective.has(name) && !expectation.refused.has(name)),
      ...mentionedIn(deadLetters),
    ]),
    repeated: new Set(expected.flatMap(([name, count]) => ((given.get(name) ?? 0) > count ? name : []))),
  }
}

/** An item that mentions no input may depend on any. */
function isExcused({ kind, inputs }: Difference, { missing, repeated }: Excused): boolean {
  const concerns = (names: ReadonlySet<string>) =>
    inputs.length === 0 ? names.size > 0 : inputs.some((name) => names.has(name))
  return (kind !== 'doubled' && concerns(missing)) || (kind !== 'lost' && concerns(repeated))
}
