/**
 * Compares the order of records with one key, and of requests to one route, among the effects of inputs with one topic and key. Only
 * the first copy of an item counts, because the next service can drop the others.
 */

import { assert } from '../../../world/assert.ts'
import type { InputNames } from '../outcome/input-names.ts'
import { nonEmptyGroups } from '../outcome/non-empty.ts'
import { type Item, isStream, labelOf, type Outcome, type Place } from '../outcome/outcome.ts'
import { type CompareOptions, orderEntry } from './compare-options.ts'
import type { Judgement } from './difference.ts'
import { type Group, keyOf } from './fields/groups.ts'
import type { Fields } from './fields/views.ts'

interface Lane {
  readonly name: string
  readonly inputCount: number
}

/** By the name of an input. Inputs that share their name but not their lane have none. */
export type Lanes = ReadonlyMap<string, Lane>

/** The keys of groups, in the order in which they must come. */
export type Sequences = readonly (readonly string[])[]

interface GroupedPlace extends Pick<Place, 'kind' | 'name'> {
  readonly fields: Fields
  readonly groups: ReadonlyMap<string, Group>
}

export function lanesOf({ inputs, lanes = [] }: Outcome, names: InputNames): Lanes {
  const all = inputs.map((input, at) => ({ input: names.nameOf(input), name: lanes[at] ?? names.nameOf(input) }))
  const byLane = Map.groupBy(all, ({ name }) => name)
  const found = new Map<string, Lane>()
  for (const [input, own] of nonEmptyGroups(all, (each) => each.input)) {
    const { name } = own[0]
    if (own.every((each) => each.name === name)) found.set(input, { name, inputCount: byLane.get(name)!.length })
  }
  return found
}

/** The orders that all healthy runs keep. */
export function sequencesOf(
  place: GroupedPlace,
  runs: readonly (readonly Item[])[],
  { lanes, options }: { readonly lanes: Lanes; readonly options: CompareOptions },
): Sequences {
  if (!hasOrder(place, options)) return []
  const [first, ...others] = runs.map((items) => sequencesIn(place, items, lanes))
  assert(first !== undefined, 'an order is learned from a healthy run')
  const kept = others.map((all) => new Set(all.map(String)))
  const uses = Map.groupBy(
    first.flatMap((keys) => [...new Set(keys)]),
    (key) => key,
  )
  return first.filter(
    (keys) => kept.every((all) => all.has(String(keys))) && keys.every((key) => uses.get(key)?.length === 1),
  )
}

export function hasOrder(place: Pick<Place, 'kind' | 'name'>, { ignore = [] }: CompareOptions): boolean {
  return isStream(place) && !ignore.includes(orderEntry(place))
}

function sequencesIn({ kind, fields, groups }: GroupedPlace, items: readonly Item[], lanes: Lanes): Sequences {
  const sequences = new Map<string, { readonly lane: Lane; readonly keys: string[] }>()
  for (const item of items) {
    const key = keyOf(item, fields)
    const [lane, ...others] = (groups.get(key)?.inputs ?? []).map((input) => lanes.get(input))
    if (lane === undefined || others.some((other) => other?.name !== lane.name)) continue
    if (kind === 'topic' && !item.has('key')) continue
    sequences.getOrInsertComputed(`${lane.name} ${item.get('key')}`, () => ({ lane, keys: [] })).keys.push(key)
  }
  // The requests of one input may be sent together.
  const isOrdered = (lane: Lane, { length }: readonly string[]) => kind === 'topic' || length <= lane.inputCount
  return [...sequences.values()].flatMap(({ lane, keys }) => (keys.length > 1 && isOrdered(lane, keys) ? [keys] : []))
}

/** `keys` are those of the place's items, in their order. */
export function judgeOrder(
  { kind, name, groups }: Omit<GroupedPlace, 'fields'>,
  sequences: Sequences,
  keys: readonly string[],
): readonly Partial<Judgement>[] {
  const place = { kind, name }
  const sequenceOf = new Map(sequences.flatMap((sequence) => sequence.map((key) => [key, sequence] as const)))
  return [...Map.groupBy(keys, (key) => sequenceOf.get(key))].map(([whole, actual]): Partial<Judgement> => {
    if (whole === undefined) return {}
    const present = new Set(actual)
    const expected = whole.filter((key) => present.has(key))
    const hasRepeats = String(actual.toSorted()) !== String(expected.toSorted())
    const [came, due] = hasRepeats ? [[...present], [...new Set(expected)]] : [actual, expected]
    const at = came.findIndex((key, index) => key !== due[index])
    if (at >= 0) {
      const [early, late] = [came, due].map((all) => groups.get(all[at] ?? ''))
      assert(early !== undefined && late !== undefined, 'a sequence has only keys of groups')
      const inputs = [...new Set([...early.inputs, ...late.inputs])]
      return {
        differences: [
          { kind: 'reordered', place, inputs, item: early.item, overtaken: late.item, count: 1, expectedCount: 1 },
        ],
      }
    }
    const isStale = kind === 'topic' && actual.length > expected.length && actual.at(-1) !== expected.at(-1)
    return isStale ? { warnings: [`the last record of a key in ${labelOf(place)} is the repeat of an older one`] } : {}
  })
}
