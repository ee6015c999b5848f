/**
 * The times that the healthy runs have written to one place. Items are matched without the times that may come from the clock, and those
 * are judged here afterwards: each may differ only as far as the clock explains.
 */

import type { Item } from '../../outcome/outcome.ts'
import { type InputTimes, type Span, timesIn } from '../../outcome/times.ts'
import type { Group } from '../fields/groups.ts'
import type { Fields } from '../fields/views.ts'
import { laterByMs, MINUTE_MS, mayBeDelayed, mayHaveJumped } from './clock.ts'

/** What a time is judged by, besides the healthy runs. */
export interface TimeLeeway {
  /** It has the healthy runs and this one. */
  readonly clock: Span
  /** Whether one process has done all healthy work. Those runs may all fall into one second. */
  readonly hadOneProcess: boolean
  readonly inputTimes: InputTimes
}

export interface OddTime {
  readonly field: string
  /** Its value in a healthy run. */
  readonly expected: string
  /** Set if the healthy runs agree on it, but a rounded clock or the start of a process may explain the difference. */
  readonly isDoubtful: boolean
}

/** One time of one field, in the items of one group. */
interface Slot {
  /** The field's value for each time that it has had. */
  readonly values: Map<number, string>
  /** Those times in each run. */
  readonly runs: readonly Set<number>[]
}

export class UsualTimes {
  /** By the key of the group, the field, and the position in its value. */
  readonly #slots = new Map<string, Map<string, Slot[]>>()
  /**
   * By field and position: how far the healthy runs differ at most, because a service may add a random delay. A time is absent only if they
   * agree on it in all groups, because they can agree in one by chance.
   */
  readonly #spreadsMs = new Map<string, number>()
  readonly #healthy: Span

  /** `runs` has the groups of each healthy run, and `healthy` their span. */
  constructor(runs: readonly ReadonlyMap<string, Group>[], fields: Fields, healthy: Span) {
    this.#healthy = healthy
    const newSlot = (): Slot => ({ values: new Map(), runs: runs.map(() => new Set()) })
    for (const [run, groups] of runs.entries())
      for (const [key, { items }] of groups)
        for (const [field, value] of items.flatMap((item) => [...item])) {
          // The digits of a random id can look like a time.
          const times = fields.get(field)?.kind === 'value' ? timesIn(value) : []
          for (const [at, { ms }] of times.entries()) {
            const ofGroup = this.#slots.getOrInsertComputed(key, () => new Map<string, Slot[]>())
            const slots = ofGroup.getOrInsert(field, [])
            slots[at] ??= newSlot()
            slots[at].values.set(ms, value)
            slots[at].runs[run]!.add(ms)
          }
        }
    for (const [field, slots] of [...this.#slots.values()].flatMap((ofGroup) => [...ofGroup]))
      for (const [at, slot] of slots.entries()) {
        const name = `${field} ${at}`
        if (!isSteady(slot)) this.#spreadsMs.set(name, Math.max(this.#spreadsMs.get(name) ?? 0, spreadOf(slot)))
      }
  }

  /** The fields of an item of this group whose times the clock does not explain for certain. */
  oddIn(key: string, item: Item, leeway: TimeLeeway): readonly OddTime[] {
    return [...(this.#slots.get(key) ?? [])].flatMap(([field, slots]) => {
      const odd = timesIn(item.get(field) ?? '').flatMap(({ ms }, at) => {
        const slot = slots[at]
        if (slot === undefined || slot.values.has(ms)) return []
        const usualMs = nearest(ms, slot.values.keys())
        const spreadMs = this.#spreadsMs.get(`${field} ${at}`)
        const verdict =
          spreadMs === undefined ? this.#judgeSteady(ms, usualMs, leeway) : judgeVarying(ms, usualMs, spreadMs, leeway)
        return verdict === 'right'
          ? []
          : { field, expected: slot.values.get(usualMs)!, isDoubtful: verdict !== 'wrong' }
      })
      return odd.find(({ isDoubtful }) => !isDoubtful) ?? odd.slice(0, 1)
    })
  }

  #judgeSteady(ms: number, usualMs: number, { clock, hadOneProcess }: TimeLeeway) {
    const isDelayed = mayBeDelayed(ms, usualMs, clock)
    if (laterByMs(ms, usualMs) < -MINUTE_MS || !(isDelayed || mayHaveJumped(ms, usualMs, clock))) return 'wrong'
    const { fromMs, toMs } = this.#healthy
    const sinceStartMs = laterByMs(usualMs, fromMs)
    const isClockItself = sinceStartMs > -60 * MINUTE_MS && sinceStartMs <= toMs - fromMs
    const hasSeconds = usualMs % 1000 === 0 && (usualMs % MINUTE_MS !== 0 || ms % MINUTE_MS !== 0)
    return isClockItself || (hadOneProcess && isDelayed && hasSeconds) ? 'right' : 'doubtful'
  }
}

function judgeVarying(ms: number, usualMs: number, spreadMs: number, { clock, inputTimes }: TimeLeeway) {
  // The order of the inputs decides whose time comes last.
  const isOtherInput = inputTimes.has(ms) && inputTimes.has(usualMs)
  const isOfClock = mayBeDelayed(ms, usualMs, clock, spreadMs) || mayHaveJumped(ms, usualMs, clock)
  return isOtherInput || isOfClock ? 'right' : 'wrong'
}

/** Whether all healthy runs have the same times. */
function isSteady({ values, runs }: Slot): boolean {
  return runs.every(({ size }) => size === values.size)
}

/** How far apart the first times of the runs are. */
function spreadOf({ runs }: Slot): number {
  const firsts = runs.flatMap(([first]) => first ?? [])
  const shifts = firsts.map((ms) => laterByMs(ms, firsts[0]!))
  return Math.max(...shifts) - Math.min(...shifts)
}

function nearest(ms: number, others: Iterable<number>): number {
  const distance = (otherMs: number) => Math.abs(laterByMs(ms, otherMs))
  return [...others].reduce((best, each) => (distance(each) < distance(best) ? each : best))
}
