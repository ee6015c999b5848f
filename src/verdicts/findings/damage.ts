/** The damage that the judge's differences stand for. */

import type { Difference } from '../judge/difference.ts'
import type { Damage } from './failure.ts'

/** Returns the sites that write to a place. */
export type Writers = (place: Difference['place']) => readonly string[]

const kinds = {
  lost: 'lost',
  changed: 'wrong',
  doubled: 'doubled',
  added: 'unexpected',
  reordered: 'reordered',
} as const

export function damageOf({ kind, place }: Difference, writersOf: Writers = () => []): Damage {
  return { kind: kinds[kind], place: place.name, ...(kind === 'doubled' && { writers: writersOf(place) }) }
}

/** One for each kind and place, in the order of the differences. */
export function damagesOf(differences: readonly Difference[], writersOf?: Writers): readonly Damage[] {
  const distinct = new Map(differences.map((each) => [`${each.kind} ${each.place.name}`, each]))
  return [...distinct.values()].map((each) => damageOf(each, writersOf))
}
