/** A small campaign with every service in each plan; `samsa chaos --with` runs the large ones. */

import { expect, test } from 'vitest'
import { CampaignFold } from '../../src/campaign/campaign-fold.ts'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { runSeeds } from '../../src/campaign/run-seeds.ts'
import { serviceKinds } from '../../src/sim/programs/table.ts'
import { amount } from '../support/amount.ts'

test('registry, mirror and processors keep their guarantees under faults, and run the same way twice', async () => {
  const topology = { services: serviceKinds.map(({ name }) => name) }
  const fold = new CampaignFold(0)
  const batch = { from: 0, count: amount(60, 1), mutant: null, topology, twice: true }
  for (const outcome of await runSeeds(batch, realSimulator())) fold.add(outcome)
  const { failures, differences, coverage } = fold.totals()
  expect(failures).toEqual([])
  expect(differences).toEqual([])
  expect(coverage.get('a group failed over')).toBeGreaterThan(0)
})
