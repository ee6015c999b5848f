/**
 * Judges an input that is in the dead letters, but has all its effects too. At least once allows that: the response to its last effect
 * may be lost, or it may come again after it was parked. Exactly once does not, because a transaction has one outcome for an input.
 */

import { isStream } from '../outcome/outcome.ts'
import { mayRepeatIn } from './compare-options.ts'
import type { Difference, Judgement } from './difference.ts'
import type { Expectation } from './expectation.ts'
import { keyOf } from './fields/groups.ts'

const PROCESSED =
  'an input is in the dead letters although it has its effects, so replaying the dead letters would process it again'

/** `found` has all differences from the healthy runs, also those that are allowed or excused. */
export function judgeProcessed(
  parked: readonly string[],
  found: readonly Difference[],
  expectation: Expectation,
): readonly Partial<Judgement>[] {
  const lacks = found.filter(({ kind }) => kind === 'lost' || kind === 'changed')
  const hasAllEffects = (name: string) => lacks.every(({ inputs }) => inputs.length > 0 && !inputs.includes(name))
  return parked.filter(hasAllEffects).map((name) => {
    const effects = effectsOf(name, expectation)
    const record = effects.find(({ place }) => place.kind === 'topic' && !mayRepeatIn(place, expectation.options))
    if (record === undefined) return { warnings: effects.length === 0 ? [] : [PROCESSED] }
    return { differences: [{ ...record, kind: 'added', inputs: [name], count: 1, expectedCount: 0, isParked: true }] }
  })
}

/** The items that the input adds or changes in the healthy runs. */
function effectsOf(input: string, { places }: Expectation): readonly Pick<Difference, 'place' | 'item'>[] {
  return [...places.values()].flatMap(({ kind, name, groups, fields, before }) => {
    const isOld = (key: string) => !isStream({ kind }) && before.some((row) => keyOf(row, fields) === key)
    const own = [...groups].filter(([key, { inputs, count }]) => count > 0 && inputs.includes(input) && !isOld(key))
    return own.map(([, { item }]) => ({ place: { kind, name }, item }))
  })
}
