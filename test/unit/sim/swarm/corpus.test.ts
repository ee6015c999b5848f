import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { corpus } from '../../../../src/sim/swarm/corpus.ts'
import { defaultPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { workloadMix } from '../../../../src/sim/swarm/workload-mix.ts'

const plans = corpus.map((_, at) => defaultPlan(at + 1))
const hashOf = async (plan: Plan) => (await realSimulator().run(plan)).hash

test('the first seeds have the plans of the corpus, under their own numbers', () => {
  expect(new Set(corpus).size).toBe(corpus.length)
  for (const [at, plan] of plans.entries()) {
    expect(plan.seed).toBe(at + 1)
    expect(plan.faults).toEqual(defaultPlan(corpus[at]!).faults)
  }
  for (const seed of [0, corpus.length + 1]) expect(defaultPlan(seed)).not.toHaveProperty('seedOffset')
})

test('the corpus has every workload, services and security', () => {
  expect(new Set(plans.map(({ workload }) => workload))).toEqual(
    new Set(workloadMix.map(({ workload }) => workload.name)),
  )
  expect(plans.some(({ services }) => services !== undefined)).toBe(true)
  expect(plans.some(({ security }) => security !== undefined)).toBe(true)
})

test.for(['package.json', 'README.md', 'README.ko.md'])(
  'the shortest campaign in %s has whole runs with faults, of one broker and of several',
  (name) => {
    const text = readFileSync(new URL(`../../../../${name}`, import.meta.url), 'utf8')
    const seeds = Math.min(...text.match(/(?<=(?<!--mutant .*)--seeds )\d+/g)!.map(Number))
    const whole = plans
      .slice(0, seeds)
      .filter(({ eventsMax, operations }) => eventsMax === undefined && operations.length > 0)
    const brokers = whole.map(({ nodes }) => nodes.filter(({ roles }) => roles.includes('broker')).length)
    expect(brokers).toContain(1)
    expect(Math.max(...brokers)).toBeGreaterThan(1)
    expect(whole.flatMap(({ faults }) => faults)).not.toEqual([])
  },
)

test('a saved plan of the corpus runs as the candidate did, and differently with another seed', async () => {
  // A whole plan may have been short as a candidate.
  const sizes = plans.map((plan) => (plan.eventsMax === undefined ? Infinity : JSON.stringify(plan).length))
  const shortest = sizes.indexOf(Math.min(...sizes))
  const saved = JSON.parse(JSON.stringify(plans[shortest]))
  const hash = await hashOf(defaultPlan(corpus[shortest]!))
  expect(await hashOf(saved)).toBe(hash)
  const { violations, hash: other } = await realSimulator().run({ ...saved, seed: Number.MAX_SAFE_INTEGER })
  expect(violations).toEqual([])
  expect(other).not.toBe(hash)
})

test.each([-1, 0.5, 2 ** 31, '1'])('a seedOffset of %j is refused', (seedOffset) => {
  expect(parsePlan({ ...plans[0], seedOffset })).toMatchObject({ at: ['seedOffset'] })
})
