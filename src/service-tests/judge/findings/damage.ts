/** The damage that the judge's differences stand for. */

import type { Damage } from '../../../sim/facts/explanation.ts'
import type { Difference } from '../comparison/difference.ts'
import { type TrailStep, writersOf } from '../diagnosis/evidence.ts'
import { routeOfSite } from '../sites/same-site.ts'

/** Returns the sites that write to a place. */
export type Writers = (place: Difference['place']) => readonly string[]

const kinds = {
  lost: 'lost',
  changed: 'wrong',
  doubled: 'doubled',
  added: 'unexpected',
  reordered: 'reordered',
} as const

/** The writers among the steps of a healthy run. */
export function writersIn(steps: readonly TrailStep[]): Writers {
  const known = new Map<string, readonly string[]>()
  const findWriters: Writers = (place) => {
    const all = writersOf(place, steps)
    const ofRoute = all.filter((site) => routeOfSite(site) === place.name)
    return ofRoute.length > 0 ? ofRoute : all
  }
  return (place) => known.getOrInsertComputed(place.name, () => findWriters(place))
}

export function damageOf({ kind, place }: Difference, writers: Writers): Damage {
  return { kind: kinds[kind], place: place.name, ...(kind === 'doubled' && { writers: writers(place) }) }
}

/** One for each kind and place, in the order of the differences. */
export function damagesOf(differences: readonly Difference[], writers: Writers): readonly Damage[] {
  const distinct = new Map(differences.map((each) => [`${each.kind} ${each.place.name}`, each]))
  return [...distinct.values()].map((each) => damageOf(each, writers))
}
