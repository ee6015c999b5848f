/**
 * A deterministic guard against quadratic group operations: it counts the entries of maps and sets that each operation visits or
 * copies. `npm run test:long group-scale` measures time, on larger groups.
 */

import { expect, it } from 'vitest'
import { type GroupSize, runGroupOperations } from '../../../support/broker/group-operations.ts'

const SCALE = 5
/** Counts below this are dominated by work that does not depend on the size. */
const VISITS_MIN = 200

async function visitsOf(size: GroupSize): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>()
  let visits = 0
  const iterators = [new Map().keys(), new Set().keys()].map((iterator) => {
    const prototype = Object.getPrototypeOf(iterator) as Iterator<unknown>
    const { next } = prototype
    prototype.next = function (this: Iterator<unknown>) {
      visits++
      return next.call(this)
    }
    return { prototype, next }
  })
  try {
    await runGroupOperations(size, async ({ name, run }) => {
      visits = 0
      await run()
      counts.set(name, visits)
    })
  } finally {
    for (const { prototype, next } of iterators) prototype.next = next
  }
  return counts
}

it.each([
  ['members', { members: 50, topics: 2, partitionsPerTopic: 2 }],
  ['topics', { members: 4, topics: 20, partitionsPerTopic: 2 }],
] as const)('the work of every group operation grows no faster than the number of %s', async (dimension, size) => {
  const small = await visitsOf(size)
  const large = await visitsOf({ ...size, [dimension]: size[dimension] * SCALE })
  expect(Math.max(...small.values())).toBeGreaterThan(VISITS_MIN)
  const tooCostly = [...large].filter(([name, visits]) => visits > 2 * SCALE * Math.max(small.get(name)!, VISITS_MIN))
  expect(tooCostly).toEqual([])
})
