import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { seedOptions, topologyOf } from '../../../../src/cli/campaign/plan-options.ts'

test('--default-plans gives a mutant the plan that the correct broker gets from the same seed', () => {
  const topology = topologyOf({ defaultPlans: true }, { controllers: 3 })
  const { plan } = realSimulator()
  const mutant = 'kip-996-epochs-without-end'
  for (const seed of [4, 5]) expect(plan(seed, mutant, topology)).toEqual({ ...plan(seed, null), mutant })
  expect(seedOptions(topology)).toBe(' --default-plans')
})

test('--default-plans cannot be combined with a topology', () => {
  expect(() => topologyOf({ defaultPlans: true, brokers: 0 })).toThrow(/cannot be combined/)
})
