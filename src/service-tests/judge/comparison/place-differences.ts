/** Compares the items of one place with those of the healthy runs. Each item is matched with its original, or is a difference. */

import { assert } from '../../../world/assert.ts'
import { type Item, isStream, labelOf, type Place } from '../outcome/outcome.ts'
import { isIgnoredField, mayRepeatIn } from './compare-options.ts'
import { judgeCounter } from './counters.ts'
import { type Difference, type Judgement, together } from './difference.ts'
import type { Expectation } from './expectation.ts'
import type { ExpectedPlace } from './expected-place.ts'
import { type Group, groupsOf, keyOf, withoutBackground } from './fields/groups.ts'
import { type Fields, valueView } from './fields/views.ts'
import { type Change, changeClause, type Leeway, lowered, loweredTime } from './lowering.ts'
import { judgeOrder } from './order.ts'
import {
  bookkeepingOf,
  mayRecordFaults,
  namesDeadLetters,
  namesDetour,
  namesFailures,
  namesHarmlessRoute,
} from './telling-names.ts'
import { doubted } from './unjudged.ts'

/** The original of an item is looked for among this many of its input's groups. */
const CANDIDATES_MAX = 32

export function judgePlace(place: Place, expected: ExpectedPlace, expectation: Expectation, leeway: Leeway): Judgement {
  if (expected.groups.size === 0 && place.items.length > 0 && mayRecordFaults(place))
    return together([filledByFault(place)])
  return new PlaceComparison(place, expected, expectation, leeway).judge()
}

/** For a place that is empty without faults, and whose name suggests that it records them. */
export function filledByFault(place: Omit<Place, 'items'>): Partial<Judgement> {
  if (place.isConsumed === true && namesDetour(place.name, true))
    return { warnings: [`only a fault fills ${labelOf(place)}, which is judged by what the service makes of it`] }
  const isParking = place.kind === 'topic' ? namesFailures(place) : place.kind === 'table' && namesDeadLetters(place)
  const reason = 'only a fault fills it, and only its name suggests that this is harmless'
  return doubted(place.name, reason, isParking ? 'deadLetters' : 'ignore')
}

class PlaceComparison {
  readonly #place: Difference['place']
  readonly #expected: ExpectedPlace
  readonly #expectation: Expectation
  readonly #leeway: Leeway
  readonly #items: readonly Item[]
  readonly #fields: Fields
  /** The items that stand for each expected group, by its key. An item is in at most one list, and the lists only grow. */
  readonly #matched = new Map<string, Item[]>()
  /** The key of the expected group for each key that differs from it without a finding. */
  readonly #originals = new Map<string, string>()
  readonly #parts: Partial<Judgement>[] = []

  constructor(place: Place, expected: ExpectedPlace, expectation: Expectation, leeway: Leeway) {
    const { names, options } = expectation
    this.#place = { kind: place.kind, name: place.name }
    this.#expected = expected
    this.#expectation = expectation
    this.#leeway = leeway
    this.#items = expected.hasBackground ? withoutBackground(place.items, names) : place.items
    // A field that is null in every healthy run must stay so.
    const isNew = (field: string) =>
      !expected.known.has(field) &&
      !expected.freeForms.has(field.split('.', 1)[0]!) &&
      !isIgnoredField(place, field, options)
    const gained = this.#items.flatMap((item) => [...item.keys()].filter(isNew))
    this.#fields = new Map([...expected.fields, ...gained.map((field) => [field, valueView(names)] as const)])
  }

  judge(): Judgement {
    const expected = this.#expected
    const groups = groupsOf(this.#items, this.#fields, this.#expectation.names)
    for (const [key, { items }] of groups) if (expected.groups.has(key)) this.#matched.set(key, [...items])
    const originals = Map.groupBy([...expected.groups.keys()], (key) => this.#expectedGroup(key).inputs.join())
    const unknown = [...groups].filter(([key]) => !expected.groups.has(key))
    for (const [inputs, some] of Map.groupBy(unknown, ([, group]) => group.inputs.join()))
      this.#matchUnknown(some, originals.get(inputs) ?? [])
    for (const [key, group] of expected.groups) {
      this.#count(key, group)
      for (const item of groups.get(key)?.items ?? []) this.#judgeTimes(key, { ...group, item })
    }
    for (const counter of expected.counters)
      this.#parts.push(judgeCounter(counter, this.#place, [...groups.values()], counter.values.length))
    const keys = expected.sequences.length === 0 ? [] : this.#items.map((item) => keyOf(item, this.#fields))
    const ofOrder = judgeOrder(
      expected,
      expected.sequences,
      keys.map((key) => this.#originals.get(key) ?? key),
    )
    return together([...this.#parts, ...ofOrder])
  }

  /** `originals` are the keys of the expected groups of the same inputs. */
  #matchUnknown(unknown: readonly (readonly [string, Group])[], originals: readonly string[]): void {
    const isShort = (key: string) => (this.#matched.get(key)?.length ?? 0) < this.#expectedGroup(key).count
    const short = originals.filter(isShort).reverse()
    const match = (original: string, { items }: Group) => {
      const wasShort = isShort(original)
      for (const item of items) this.#matched.getOrInsert(original, []).push(item)
      if (!wasShort || isShort(original)) return
      const at = short.lastIndexOf(original)
      assert(at >= 0, 'an original that lacks items is listed as short')
      short.splice(at, 1)
    }
    const nextShort = () => short.slice(-CANDIDATES_MAX).reverse()
    const wrong = unknown.filter(([key, group]) => {
      const original = [...nextShort(), ...originals.slice(0, CANDIDATES_MAX)].find((each) => this.#accept(group, each))
      if (original === undefined) return true
      this.#originals.set(key, original)
      match(original, group)
      return false
    })
    for (const [, group] of wrong) {
      const original = this.#nearest(group, nextShort())
      if (original === undefined) this.#addExtra(group, originals)
      else {
        this.#addChanged(group, original)
        match(original, group)
      }
    }
  }

  /** Returns true if no difference from that original is a finding, and then notes them. */
  #accept(group: Group, original: string): boolean {
    const parts = []
    for (const change of this.#changes(group, original)) {
      const isOtherWinner = change.isShared && this.#expectation.mayWin(change.actual, change.expected)
      const part = isOtherWinner ? { warnings: [changeClause(change)] } : lowered(change, this.#leeway)
      if (part === undefined) return false
      parts.push(part)
    }
    this.#parts.push(together(parts))
    return true
  }

  #expectedGroup(key: string): Group {
    const group = this.#expected.groups.get(key)
    assert(group !== undefined, 'an original is a group of the healthy runs')
    return group
  }

  #nearest(group: Group, originals: readonly string[]): string | undefined {
    const distances = originals.map((original) => this.#changes(group, original).length)
    return originals[distances.indexOf(Math.min(...distances))]
  }

  #changes({ item, inputs }: Group, original: string): readonly Change[] {
    const usual = this.#expectedGroup(original).item
    return [...new Set([...usual.keys(), ...item.keys()])].flatMap((field) => {
      const view = this.#fields.get(field)
      const actual = item.get(field)
      const expected = usual.get(field)
      const [left, right] = [actual, expected].map((value) => (value === undefined ? undefined : view?.of(value)))
      return left === right ? [] : { place: this.#place, field, actual, expected, isShared: inputs.length === 0 }
    })
  }

  #addChanged(group: Group, original: string): void {
    const all = this.#changes(group, original)
    const wrong = all.filter((change) => lowered(change, this.#leeway) === undefined)
    const changes = new Map((wrong.length > 0 ? wrong : all).map(({ field, expected }) => [field, expected]))
    this.#add('changed', group, { expectedCount: this.#expectedGroup(original).count, changes })
  }

  /** A second request for one input doubles the first, even if its fields differ. A second record must equal its original. */
  #addExtra(group: Group, originals: readonly string[]): void {
    const original = group.inputs.length > 0 ? this.#nearest(group, originals.slice(0, CANDIDATES_MAX)) : undefined
    if (original === undefined || !isStream(this.#place)) this.#add('added', group, { expectedCount: 0 })
    else if (mayRepeatIn(this.#place, this.#expectation.options)) this.#addChanged(group, original)
    else this.#add('doubled', group, { count: group.count + 1, expectedCount: 1 })
  }

  #count(key: string, group: Group): void {
    const items = this.#matched.get(key) ?? []
    const counts = { count: items.length, expectedCount: group.count }
    if (items.length < group.count) this.#add('lost', group, counts)
    if (items.length <= group.count || this.#expected.ofStart.has(key)) return
    this.#add('doubled', { ...group, item: items[0]! }, counts)
    if (this.#place.kind !== 'topic') return
    for (const field of group.item.keys()) {
      if (this.#fields.get(field)?.kind !== 'id' || bookkeepingOf(field).length > 0) continue
      if (new Set(items.map((item) => item.get(field))).size <= group.count) continue
      const repeat = `a repeated record in ${this.#place.name} has a new id in ${field}`
      this.#parts.push({ warnings: [`${repeat}, so its consumers cannot recognize the copy by that`] })
    }
  }

  #judgeTimes(key: string, group: Group): void {
    const { item, inputs, count } = group
    const changes = new Map<string, string>()
    for (const { field, expected, isDoubtful } of this.#expected.times.oddIn(key, item, this.#leeway)) {
      const change = { place: this.#place, field, actual: item.get(field), expected, isShared: inputs.length === 0 }
      const part = loweredTime(change, isDoubtful)
      if (part === undefined) changes.set(field, expected)
      else this.#parts.push(part)
    }
    if (changes.size > 0) this.#add('changed', group, { expectedCount: count, changes })
  }

  #add(
    kind: Difference['kind'],
    { item, inputs, count }: Group,
    rest: Pick<Difference, 'expectedCount'> & Partial<Difference>,
  ): void {
    this.#parts.push(byRoute({ kind, place: this.#place, inputs, item, count, ...rest }))
  }
}

/** The difference itself, or an unjudged route if it is a repeated request whose name suggests that it changes nothing. */
export function byRoute(difference: Difference): Partial<Judgement> {
  const { kind, place, count, expectedCount } = difference
  assert(kind !== 'lost' || count < expectedCount, 'a lost item occurs less often than is due')
  assert(kind !== 'doubled' || count > expectedCount, 'a doubled item occurs more often than is due')
  return kind === 'doubled' && namesHarmlessRoute(place)
    ? doubted(
        place.name,
        `it gets ${count} requests instead of ${expectedCount} after a fault, and only its name suggests that this is harmless`,
      )
    : { differences: [difference] }
}
