/**
 * Follows ids that are masked, because each run draws its own. If a record, a request or a row always carries an id that the service
 * has stored elsewhere, it must do so after a fault too. A retry or a rollback often publishes one that nothing else knows.
 */

import { groupBy } from '../world/maps.ts'
import { type Item, isIdField, labelOf, type Place } from './outcome.ts'

export interface FieldOf {
  readonly place: Pick<Place, 'kind' | 'name'>
  readonly field: string
}

export interface Reference extends FieldOf {
  /** The stored fields that have each of its values in each healthy run. */
  readonly targets: readonly FieldOf[]
}

/** These identify an attempt, so a retry may draw another. */
const OF_ATTEMPT = /trace|span|correlation|request|causation/i
const SERIAL = /^\d{1,9}$/

/** `masked` are the fields whose values are not compared, and `runs` the places of each healthy run. */
export function referencesOf(masked: readonly FieldOf[], runs: readonly (readonly Place[])[]): readonly Reference[] {
  const indexes = runs.map((places) => new Map(places.map((place) => [labelOf(place), place])))
  const ids = masked
    .filter(({ field }) => (isIdField(field) || field === 'key') && !OF_ATTEMPT.test(field))
    .map((each) => ({ ...each, values: indexes.map((places) => valuesOf(each, places)) }))
  const stored = ids.filter(({ place }) => place.kind !== 'topic' && place.kind !== 'host')
  const holders = groupBy(
    stored.flatMap((target) => [...target.values[0]!].map((value) => ({ value, target }))),
    ({ value }) => value,
  )
  return ids.flatMap(({ place, field, values }) => {
    const [first = ''] = values[0]!
    // Two sequences give the same numbers by chance.
    if (SERIAL.test(first) && place.kind === 'table' && isPrimary(field)) return []
    const targets = (holders.get(first) ?? [])
      .map(({ target }) => target)
      .filter((target) => labelOf(target.place) !== labelOf(place))
      .filter((target) => values.every((all, run) => [...all].every((value) => target.values[run]!.has(value))))
      .filter((target) => !SERIAL.test(first) || mayName(field, target))
    return targets.length === 0 ? [] : { place, field, targets: targets.map(({ place, field }) => ({ place, field })) }
  })
}

/**
 * The items whose id is in none of the targets. A retry may overwrite a field other than a row's own id, so for those it is enough
 * that one of the items that are `alike` has the stored value.
 */
export function danglingItems(
  reference: Reference,
  places: ReadonlyMap<string, Place>,
  alike: (item: Item) => string,
): readonly Item[] {
  const { place, field, targets } = reference
  const stored = targets.map((target) => valuesOf(target, places))
  const dangles = (item: Item) => !stored.some((values) => values.has(item.get(field)!))
  const items = (places.get(labelOf(place))?.items ?? []).filter((item) => item.has(field))
  if (targets.some((target) => target.place.kind === 'table' && isPrimary(target.field))) return items.filter(dangles)
  return [...groupBy(items, alike).values()].flatMap((all) => (all.every(dangles) ? all : []))
}

function valuesOf({ place, field }: FieldOf, places: ReadonlyMap<string, Place>): ReadonlySet<string> {
  return new Set(places.get(labelOf(place))?.items.flatMap((item) => item.get(field) ?? []))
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
