/** Generated plans seldom reach the bug of KIP-279, so a stored plan shows that the invariants detect it. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { parsePlan } from '../../src/sim/parse/parse.ts'

test.each([
  ['kip-279-an-end-without-its-epoch', ['S20 storage refinement']],
  [null, []],
])('with the mutant %s, the plan violates %j', async (mutant, invariants) => {
  const json = JSON.parse(readFileSync(new URL('rare-mutant.json', import.meta.url), 'utf8'))
  const parsed = parsePlan({ ...json, mutant })
  if ('problem' in parsed) throw new Error(parsed.problem)
  const { violations } = await realSimulator().run(parsed.plan)
  expect(violations.map(({ invariant }) => invariant)).toEqual(invariants)
})
