import FakeTimers from '@sinonjs/fake-timers'
import { expect, onTestFinished, test } from 'vitest'
import { hunt } from '../../../src/campaign/hunt.ts'
import { investigate } from '../../../src/campaign/investigate.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import { lostRecord, madeUpPlan, madeUpResult, madeUpSimulator } from '../../support/campaign/fake-simulator.ts'

/** Like `madeUpSimulator`, but the correct broker never fails. */
const withMutant = (isBroken: (plan: Plan) => boolean) =>
  madeUpSimulator((plan) => plan.mutant !== null && isBroken(plan))

const task = { mutant: 'marker-left-behind', from: 10, seeds: 20 }

test('a mutant is caught by the first seed that violates an invariant, and its plan is shrunk', async () => {
  const simulator = madeUpSimulator(({ seed, mutant }) => seed >= 14 && mutant === 'marker-left-behind')
  const outcome = await hunt(task, simulator)
  expect(outcome.totals).toMatchObject({ seeds: 5, virtualUs: 5_000_060 })
  expect(outcome.effort).toEqual({ ...outcome.totals, wallMs: expect.any(Number) })
  expect(outcome.caught?.seed).toBe(14)
  const { plan, violation, reproduced, before, after } = outcome.caught!.investigation
  expect(plan.faults.map(({ id }) => id)).toEqual([2])
  expect(plan.operations.map(({ id, count }) => [id, count])).toEqual([[3, 1]])
  expect(plan.mutant).toBe('marker-left-behind')
  expect(violation.invariant).toBe(lostRecord.invariant)
  expect(reproduced).toBe(2)
  expect([before.faults, after.faults]).toEqual([4, 1])
})

test('a plan that stays large is reported only if no later seed gives a smaller one', async () => {
  // Before seed 17 every fault is needed; from there on one of them, as in every other made-up run.
  const needsAll = (plan: Plan) => plan.seed < 17 && plan.faults.length < 4
  const simulator = withMutant((plan) => plan.seed >= 15 && !needsAll(plan))
  const { totals, caught, effort } = await hunt(task, simulator)
  expect([totals.seeds, totals.failures.length, caught?.seed]).toEqual([8, 3, 17])
  // Seen is seen, however long the hunt then goes on for a plan that can be reported.
  expect([effort.seeds, effort.failures.length]).toEqual([6, 1])

  const alwaysLarge = withMutant((plan) => plan.seed >= 15 && plan.faults.length === 4)
  const large = await hunt(task, alwaysLarge)
  expect([large.totals.seeds, large.caught?.seed, large.caught?.investigation.after.faults]).toEqual([13, 15, 4])
})

test('without shrinking a hunt ends at the first catch, however large its plan is', async () => {
  const simulator = madeUpSimulator(({ seed, mutant }) => seed >= 14 && mutant !== null)
  const { totals, caught } = await hunt({ ...task, shrinks: false }, simulator)
  expect(totals.seeds).toBe(5)
  expect(caught?.investigation).toMatchObject({ runs: 0, isMinimal: false, reproduced: 2, after: { faults: 4 } })
})

test('the time to catch a mutant does not include the shrinking', async () => {
  const clock = FakeTimers.install({ toFake: ['performance'] })
  onTestFinished(() => void clock.uninstall())
  const fast = withMutant(({ seed }) => seed >= 14)
  const run = (plan: Plan) => {
    clock.tick(100)
    return fast.run(plan)
  }
  expect((await hunt(task, { ...fast, run })).effort.wallMs).toBe(500)
})

test('a mutant that no seed catches survives', async () => {
  const outcome = await hunt(task, madeUpSimulator())
  expect(outcome).toMatchObject({ totals: { seeds: 20, failures: [] }, caught: undefined, effort: { seeds: 20 } })
})

test('a seed that also fails without the mutant is not a catch', async () => {
  const outcome = await hunt(
    task,
    madeUpSimulator(({ seed }) => seed === 12),
  )
  expect(outcome).toMatchObject({ caught: undefined, withoutMutant: { seed: 12 }, totals: { seeds: 3 } })
})

test('a run on which the simulator fails catches nothing and is reported separately', async () => {
  const fine = withMutant(({ seed }) => seed === 12)
  const outcome = await hunt(task, {
    ...fine,
    run: (plan, options) => (plan.seed === 11 ? Promise.reject(new Error('no end')) : fine.run(plan, options)),
  })
  expect(outcome.totals.failures.map(({ seed, violations }) => [seed, violations[0]?.kind])).toEqual([
    [11, 'simulator'],
    [12, 'safety'],
  ])
  expect(outcome.caught?.seed).toBe(12)
})

test('a failure that does not repeat in the same way is reported as not reproduced', async () => {
  let runs = 0
  const moody = { run: async () => ({ ...madeUpResult(madeUpPlan(1), [lostRecord]), hash: `run ${runs++}` }) }
  const { reproduced } = await investigate(madeUpPlan(1), lostRecord, moody)
  expect(reproduced).toBe(1)
})

test('the smallest plan omits the mutant if the correct broker violates the invariant too', async () => {
  const plan = { ...madeUpPlan(1), mutant: 'marker-left-behind' }
  const always = await investigate(
    plan,
    lostRecord,
    madeUpSimulator(() => true),
  )
  expect([always.plan.mutant, always.reproduced]).toEqual([null, 2])
  const onlyThen = await investigate(
    plan,
    lostRecord,
    madeUpSimulator(({ mutant }) => mutant !== null),
  )
  expect([onlyThen.plan.mutant, onlyThen.reproduced]).toEqual(['marker-left-behind', 2])
})

test('a hunt for one invariant ignores the violations of others', async () => {
  const simulator = withMutant(({ seed }) => seed >= 14)
  expect((await hunt({ ...task, invariant: lostRecord.invariant }, simulator)).caught?.seed).toBe(14)
  expect((await hunt({ ...task, invariant: 'another' }, simulator)).caught).toBeUndefined()
})
