/** Sets of seeds, as ascending ranges that do not touch. */

import type { Seeds } from './records.ts'

/** The union of ranges in any order. */
export function united(ranges: readonly Seeds[]): readonly Seeds[] {
  const union: [number, number][] = []
  for (const [from, to] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const last = union.at(-1)
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to)
    else if (from < to) union.push([from, to])
  }
  return union
}

export function seedCount(ranges: readonly Seeds[]): number {
  return united(ranges).reduce((sum, [from, to]) => sum + to - from, 0)
}

/** The first `count` consecutive seeds from `start` on, of which none is used. */
export function firstFree(used: readonly Seeds[], start: number, count: number): Seeds {
  let free = start
  for (const [from, to] of united(used)) if (from < free + count && to > free) free = to
  return [free, free + count]
}
