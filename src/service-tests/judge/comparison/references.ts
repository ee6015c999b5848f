/**
 * Follows ids that are masked, because each run draws its own. If a record, a request or a row always carries an id that the service
 * has stored elsewhere, it must do so after a fault too. A retry or a rollback often publishes one that nothing else knows.
 */

import { getOrInsert } from '../../../world/maps.ts'
import { type Item, isIdField, labelOf, type Place } from '../outcome/outcome.ts'
import { type Fields, serialView } from './fields/views.ts'
import { bookkeepingOf } from './telling-names.ts'

export interface FieldOf {
  readonly place: Pick<Place, 'kind' | 'name'>
  readonly field: string
  /** The words around its id, as in a link. */
  readonly around: ReadonlySet<string>
}

export interface Reference extends FieldOf {
  /** The stored fields that have each of its values in each healthy run. */
  readonly targets: readonly FieldOf[]
}

const WORD = /[\p{L}\d]+/gu
const SERIAL = /^\d{1,9}$/
/** A stored list may repeat one id in thousands of fields. */
const TARGETS_IN_PLACE_MAX = 16

/** `runs` are the places of each healthy run. */
export function referencesOf(
  expected: readonly (FieldOf['place'] & { readonly fields: Fields })[],
  runs: readonly (readonly Place[])[],
): readonly Reference[] {
  const indexes = runs.map((places) => new FieldIndex(places))
  const ids = expected
    .flatMap(({ kind, name, fields }) => [...fields].map(([field, view]) => ({ place: { kind, name }, field, view })))
    .filter(
      ({ field, view }) => view.kind === 'id' || (view.kind !== 'value' && view.kind !== 'winner' && isIdField(field)),
    )
    // A retry may draw another id for its trace or its lock.
    .filter(({ field }) => bookkeepingOf(field).length === 0)
    .map(({ view, ...each }) => ({
      ...each,
      around: view === serialView ? new Set<string>() : commonWords(each, indexes),
    }))
    .map((each) => ({ ...each, values: indexes.map((index) => index.valuesOf(each)) }))
  const stored = ids.filter(({ place }) => place.kind !== 'topic' && place.kind !== 'host')
  const holders = Map.groupBy(
    stored.flatMap((target) => [...target.values[0]!].map((value) => ({ value, target }))),
    ({ value }) => value,
  )
  for (const [value, all] of holders) {
    const byPlace = Map.groupBy(all, ({ target }) => labelOf(target.place))
    holders.set(
      value,
      [...byPlace.values()].flatMap((some) => some.slice(0, TARGETS_IN_PLACE_MAX)),
    )
  }
  return ids.flatMap(({ place, field, around, values }) => {
    const [first = ''] = values[0]!
    // Two sequences give the same numbers by chance.
    if (SERIAL.test(first) && place.kind === 'table' && isPrimary(field)) return []
    const targets = (holders.get(first) ?? [])
      .map(({ target }) => target)
      .filter((target) => labelOf(target.place) !== labelOf(place))
      .filter((target) => values.every((all, run) => [...all].every((value) => target.values[run]!.has(value))))
      .filter((target) => !SERIAL.test(first) || mayName(field, target))
    return targets.length === 0 ? [] : { place, field, around, targets }
  })
}

/**
 * The items whose id is in none of the targets. A retry may overwrite a field other than a row's own id, so for those it is enough
 * that one of the items that are `alike` has the stored value.
 */
export function danglingItems(reference: Reference, index: FieldIndex, alike: (item: Item) => string): readonly Item[] {
  const { targets } = reference
  const stored = targets.map((target) => index.valuesOf(target))
  const dangles = (item: Item) => !stored.some((values) => values.has(idIn(item, reference)))
  const items = index.itemsWith(reference)
  if (!items.some(dangles)) return []
  if (targets.some((target) => target.place.kind === 'table' && isPrimary(target.field))) return items.filter(dangles)
  return [...Map.groupBy(items, alike).values()].flatMap((all) => (all.every(dangles) ? all : []))
}

/** Finds the items of one run that have a field. It reads each place once, when it is first needed. */
export class FieldIndex {
  readonly #places: ReadonlyMap<string, Place>
  readonly #byPlace = new Map<string, ReadonlyMap<string, readonly Item[]>>()
  readonly #values = new Map<readonly Item[], ReadonlySet<string>>()

  constructor(places: readonly Place[]) {
    this.#places = new Map(places.map((place) => [labelOf(place), place]))
  }

  itemsWith({ place, field }: Omit<FieldOf, 'around'>): readonly Item[] {
    const label = labelOf(place)
    const byField = getOrInsert(this.#byPlace, label, () => {
      const found = new Map<string, Item[]>()
      for (const item of this.#places.get(label)?.items ?? [])
        for (const name of item.keys()) found.getOrInsert(name, []).push(item)
      return found
    })
    return byField.get(field) ?? []
  }

  valuesOf(wanted: FieldOf): ReadonlySet<string> {
    const items = this.itemsWith(wanted)
    return this.#values.getOrInsertComputed(items, () => new Set(items.map((item) => idIn(item, wanted))))
  }
}

function commonWords(wanted: Omit<FieldOf, 'around'>, runs: readonly FieldIndex[]): ReadonlySet<string> {
  const [first, ...others] = runs.map(
    (run) => new Set(run.itemsWith(wanted).flatMap((item) => item.get(wanted.field)!.match(WORD) ?? [])),
  )
  return new Set([...first!].filter((word) => others.every((words) => words.has(word))))
}

function idIn(item: Item, { field, around }: FieldOf): string {
  const value = item.get(field)!
  return (
    value
      .match(WORD)
      ?.filter((word) => !around.has(word))
      .join('-') || value
  )
}

function isPrimary(field: string): boolean {
  return field === 'id' || field === '_id'
}

/** Whether a field such as `value.orderId`, `value.id` or `key` may mean the id of a table such as `db.orders`. */
function mayName(field: string, target: FieldOf): boolean {
  const plain = (name: string) => name.replace(/^.*\.|[_-]/g, '').toLowerCase()
  const noun = plain(field).replace(/(id|^key)$/, '')
  return isPrimary(target.field) && plain(target.place.name).startsWith(noun.replace(/y$/, ''))
}
