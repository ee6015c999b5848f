import { describe, expect, test } from 'vitest'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Fault, Plan } from '../../../../src/sim/plan/plan.ts'
import type { Violation } from '../../../../src/sim/run/verdict.ts'
import { families } from '../../../../src/sim/shrink/families.ts'
import { breaksSamePromise, shrink } from '../../../../src/sim/shrink/shrink.ts'
import { type RunPlan, shrinkFailure } from '../../../../src/sim/shrink/shrink-failure.ts'
import type { PlannedOperation } from '../../../../src/workloads/workload.ts'

const fault = (id: number): Fault => ({
  id,
  trigger: { on: 'time', atMs: id * 10 },
  strike: { kind: 'reset-connections' },
})

const operation = (id: number, count = 8): PlannedOperation => ({
  id,
  count,
  atMs: id,
  actor: `p${id % 3}`,
  kind: 'send',
  topic: id % 2 === 0 ? 'orders' : 'clicks',
  partition: 0,
})

const count = (total: number): number[] => Array.from({ length: total }, (_, index) => index)

const plan: Plan = {
  version: 2,
  profile: 'default',
  seed: 7,
  mutant: null,
  nodes: [{ id: 1, roles: ['controller', 'broker'] }],
  settings: { 'log.segment.bytes': '4096', 'num.partitions': '2' },
  network: { splitPerMillion: 900_000 },
  disk: { syncMeanUs: 9_000, readMeanUs: 80 },
  clock: { skewMs: 5 },
  workload: 'messaging',
  topics: [
    { name: 'orders', partitions: 1, settings: { 'segment.bytes': '512' } },
    { name: 'clicks', partitions: 1, settings: {} },
  ],
  operations: count(50).map((id) => operation(id)),
  faults: count(34).map(fault),
}

/** Fails while every one of these parts is there, and the operation 12 sends at least 3 records. */
const needs = (faultIds: readonly number[], operationIds: readonly number[]) => async (candidate: Plan) =>
  faultIds.every((id) => candidate.faults.some((one) => one.id === id)) &&
  operationIds.every((id) => candidate.operations.some((one) => one.id === id)) &&
  (candidate.operations.find(({ id }) => id === 12)?.count ?? 8) >= 3

describe('shrinking', () => {
  test('leaves exactly what the failure needs, whatever else the plan held', async () => {
    const result = await shrink(plan, { fails: needs([3, 30], [12, 13, 44]) })
    expect(result.plan.faults.map(({ id }) => id)).toEqual([3, 30])
    expect(result.plan.operations.map(({ id }) => id)).toEqual([12, 13, 44])
    expect(result.plan.operations.map((one) => one.count)).toEqual([4, 1, 1])
    expect(result.plan).toMatchObject({ settings: {}, network: {}, disk: {}, clock: {}, seed: 7 })
    expect(result.plan.topics.map(({ settings }) => settings)).toEqual([{}, {}])
    expect(result.before).toEqual({ faults: 34, operations: 50, steps: 400, settings: 7 })
    expect(result.after).toEqual({ faults: 2, operations: 3, steps: 6, settings: 0 })
    expect(result.isMinimal).toBe(true)
  })

  test('keeps a setting as long as another one needs it, so that the plan can be read again', async () => {
    const session = 'group.consumer.session.timeout.ms'
    const settings = { 'group.consumer.heartbeat.interval.ms': '100', [session]: '600' }
    const needed = await shrink({ ...plan, settings }, { fails: async (candidate) => session in candidate.settings })
    expect(parsePlan(needed.plan)).toMatchObject({ plan: { settings } })
    const needless = await shrink({ ...plan, settings }, { fails: async () => true })
    expect(needless.plan.settings).toEqual({})
  })

  test('ends with a plan from which no single item can be removed, even if items can replace one another', async () => {
    // Any two of three faults will do, and fault 9 is needed only while operation 40 is there.
    const fails = async ({ faults, operations }: Plan) => {
      const has = (id: number) => faults.some((one) => one.id === id)
      const enough = [4, 5, 6].filter(has).length >= 2
      return enough && (has(9) || !operations.some(({ id }) => id === 40)) && operations.length >= 2
    }
    const { plan: smallest, isMinimal } = await shrink(plan, { fails })
    expect(isMinimal).toBe(true)
    expect(await fails(smallest)).toBe(true)
    for (const family of families) {
      for (const key of family.keys(smallest)) expect(await fails(family.without(smallest, new Set([key])))).toBe(false)
    }
  })

  test('needs far fewer runs than the plan has items if the failure needs few of them', async () => {
    const result = await shrink(plan, { fails: needs([17], [12]) })
    expect(result.runs).toBeLessThan(60)
  })

  test('gives the same plan after the same runs every time', async () => {
    const once = await shrink(plan, { fails: needs([3, 30], [12, 44]) })
    const again = await shrink(plan, { fails: needs([3, 30], [12, 44]) })
    expect(again).toEqual(once)
  })

  test('stops at its bound with the smallest failing plan so far, and says that it may not be minimal', async () => {
    const seen: number[] = []
    const fails = needs([3, 30], [12, 13, 44])
    const result = await shrink(plan, { fails, runsMax: 20, onProgress: ({ runs }) => seen.push(runs) })
    expect(result.runs).toBe(20)
    expect(seen).toHaveLength(20)
    expect(result.isMinimal).toBe(false)
    expect(await fails(result.plan)).toBe(true)
    expect(result.after.faults).toBeLessThan(34)
  })

  test('leaves out topics that no operation uses any more, but never the last', async () => {
    const onlyOrders = await shrink(plan, { fails: needs([], [12]) })
    expect(onlyOrders.plan.topics.map(({ name }) => name)).toEqual(['orders'])
    const nothing = await shrink(plan, { fails: async () => true })
    expect(nothing.plan.topics).toHaveLength(1)
    expect(nothing.plan.operations).toEqual([])
  })
})

test('a fault whose predecessor is removed follows the one before that', async () => {
  const chain = [fault(1), { ...fault(2), after: 1 }, { ...fault(3), after: 2 }]
  const result = await shrink({ ...plan, faults: chain }, { fails: needs([1, 3], []) })
  expect(result.plan.faults).toEqual([fault(1), { ...fault(3), after: 1 }])
})

test('a fault is weakened as far as the failure allows', async () => {
  const faults: Fault[] = [{ ...fault(1), strike: { kind: 'power-loss', downMs: 7321 } }]
  const result = await shrink({ ...plan, faults }, { fails: needs([1], []) })
  expect(result.plan.faults[0]!.strike.kind).toBe('process-kill')
})

describe('shrinking a violation', () => {
  const violation: Violation = { kind: 'safety', invariant: 'S1', message: '', atUs: 20_000, event: 0 }
  const run: RunPlan = async (candidate) => ({
    violations: (await needs([3, 30], [12])(candidate)) ? [violation] : [],
    events: 1000,
    reached: { faults: [3, 7, 30], atMs: 20 },
  })

  test('removes the faults and operations that the run never reached in two runs', async () => {
    const { after } = await shrinkFailure(plan, violation, run, { runsMax: 2 })
    expect(after).toMatchObject({ faults: 3, operations: 21 })
  })

  test('spends its budget of events on faults first', async () => {
    const { runs, after, isMinimal } = await shrinkFailure(plan, violation, run, { eventsMax: 10_000 })
    expect([runs, after.faults, isMinimal]).toEqual([9, 2, false])
  })
})

describe('the same violation', () => {
  const violation: Violation = { kind: 'safety', invariant: 'S1', message: '', atUs: 0, event: 0 }

  test('has the same kind and name, wherever it is in the list', () => {
    expect(breaksSamePromise([{ ...violation, invariant: 'S5' }, violation], violation)).toBe(true)
  })

  test('is not another invariant, nor the same name of another kind', () => {
    expect(breaksSamePromise([{ ...violation, invariant: 'S5' }], violation)).toBe(false)
    expect(breaksSamePromise([{ ...violation, kind: 'liveness' }], violation)).toBe(false)
    expect(breaksSamePromise([{ ...violation, about: 'time index' }], { ...violation, about: 'offset index' })).toBe(
      false,
    )
    expect(breaksSamePromise([], violation)).toBe(false)
  })
})
