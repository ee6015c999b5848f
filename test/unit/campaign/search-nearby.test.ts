import { expect, test } from 'vitest'
import { searchNearby } from '../../../src/campaign/search-nearby.ts'
import { parsePlan } from '../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import { lostRecord, madeUpPlan, madeUpSimulator } from '../../support/campaign/fake-simulator.ts'

const plan: Plan = { ...madeUpPlan(1), faults: madeUpPlan(1).faults.slice(1, 2) }
const failsAt = (atMs: number) =>
  madeUpSimulator(({ faults: [fault] }) => fault?.trigger.on === 'time' && fault.trigger.atMs === atMs)

test('the search finds a window of one millisecond, the same way every time', async () => {
  const search = () => searchNearby(plan, failsAt(40), { runsMax: 500, isWanted: () => true })
  const result = await search()
  expect(result.found?.plan.faults[0]?.trigger).toEqual({ on: 'time', atMs: 40 })
  expect(await search()).toEqual(result)
})

test('another violation does not end the search, but is reported if the wanted one is not found', async () => {
  const { runs, found } = await searchNearby(plan, failsAt(3), { runsMax: 20, isWanted: () => false })
  expect([runs, found?.violation]).toEqual([20, lostRecord])
})

test('every variant is a valid plan, also at the limits', async () => {
  const fault = {
    id: 999_999,
    trigger: { on: 'time', atMs: 600_000 },
    strike: { kind: 'power-loss', downMs: 1 },
  } as const
  const next = { ...fault, id: 0, after: fault.id, trigger: { on: 'disk', operation: 'sync', nth: 1 } } as const
  const { run } = madeUpSimulator()
  const checked = (variant: Plan) => {
    expect(parsePlan(variant)).toEqual({ plan: variant })
    expect(variant.faults[1]!.after).toBe(variant.faults[0]!.id)
    return run(variant)
  }
  const result = await searchNearby(
    { ...plan, faults: [fault, next] },
    { run: checked },
    { runsMax: 100, isWanted: () => true },
  )
  expect(result).toEqual({ runs: 100, found: undefined })
})
