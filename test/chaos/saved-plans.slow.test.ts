/** Runs each saved plan with and without its fix. `README.md` says how to add or repair one. */

import { describe, expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { pairings, readSavedPlan } from './pairings.ts'
import { patchableSimulator } from './patches.ts'

const runPatched = await patchableSimulator(Object.values(pairings).flatMap(({ patches = [] }) => patches))

describe.each(Object.entries(pairings))('%s', (name, { mutant, patches = [] }) => {
  test('violates no invariant', async () => {
    const { violations } = await realSimulator().run(readSavedPlan(name).plan)
    expect(violations).toEqual([])
  })

  test('fails without its fix', async () => {
    const { plan, broke } = readSavedPlan(name, mutant)
    const { violations } = await runPatched(plan, patches)
    expect(violations[0]?.invariant, 'the plan must still reach its bug; see test/chaos/README.md').toBe(broke)
  })
})
