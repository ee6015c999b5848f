import { expect, test } from 'vitest'
import { describeFault } from '../../../../src/sim/faults/describe.ts'
import type { Fault, Strike } from '../../../../src/sim/plan/plan.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'

const fault = (strike: Strike, trigger: Fault['trigger'] = { on: 'time', atMs: 5 }): Fault => ({
  id: 1,
  trigger,
  strike,
})

test('a fault is described as a clause, with its trigger', () => {
  const sync = { on: 'disk', operation: 'sync', nth: 3, path: '.log' } as const
  expect(describeFault(fault({ kind: 'power-loss', downMs: 1 }, sync), 'node-2')).toBe(
    'the power of node-2 fails (triggered by disk sync no. 3 on .log)',
  )
  expect(describeFault(fault({ kind: 'power-loss', downMs: 1 }), 'the broker')).toBe('the power fails')
  expect(describeFault(fault({ kind: 'deaf', forMs: 900 }), 'node-2')).toBe(
    'node-2 receives nothing from other nodes for 900 ms',
  )
  expect(describeFault(fault({ kind: 'partition', direction: 'both', forMs: 7 }), 'shop-0')).toBe(
    'shop-0 is cut off for 7 ms',
  )
})

test('every fault kind that is drawn has its own description', () => {
  const drawn = Array.from({ length: 60 }, (_, seed) => [
    ...generatePlan(seed, { profile: 'beyond-the-promise' }).faults,
    ...generateClusterPlan(seed, {}).faults,
  ]).flat()
  const clauses = new Map(drawn.map((each) => [each.strike.kind, describeFault(each, 'node-2')]))
  expect(clauses.size).toBeGreaterThan(20)
  for (const clause of clauses.values()) expect(clause).toMatch(/^(?!.*undefined)[a-z].* [a-z]/)
  expect(new Set(clauses.values()).size).toBe(clauses.size)
})
