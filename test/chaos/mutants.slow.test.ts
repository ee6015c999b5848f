/**
 * Each mutant is caught, and its plan shrinks to a readable size. `npm test` hunts a few that most seeds catch, so it does not
 * depend on the generators' details. `npm run test:long mutants` hunts those whose names match the pattern in SAMSA_MUTANTS.
 */

import { availableParallelism } from 'node:os'
import { afterAll, describe, expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { poolInThisThread, type WorkPool } from '../../src/campaign/workers/work-pool.ts'
import { counted } from '../../src/render/figures.ts'
import { mutants } from '../../src/sim/mutants/table.ts'
import { parsePlan } from '../../src/sim/parse/parse.ts'
import type { Topology } from '../../src/sim/plan/topology.ts'

/** A mutant that survives this many seeds counts as missed. */
const seedsMax = 500
const sample: readonly string[] = [
  'kip-107-deletion-answered-before-it-is-on-record',
  'kafka-10533-answered-before-flushed',
  'kafka-10533-a-majority-in-page-caches',
  'kip-32-append-time-told-and-not-given',
]
/** Few workloads delete records, so the hunt would take many seeds to draw one. */
const sampleTopologies: Readonly<Record<string, Topology>> = {
  'kip-107-deletion-answered-before-it-is-on-record': {
    controllers: 1,
    brokers: 1,
    workloads: ['expiring-events', 'changing-topics'],
  },
}
const pattern = process.env['SAMSA_MUTANTS']
/** Shrinking takes hundreds of runs, and catching only a few. */
const shrinks = process.env['SAMSA_SHRINK'] !== '0'
const hunted = mutants.filter(({ name }) =>
  pattern === undefined ? sample.includes(name) : new RegExp(pattern).test(name),
)

/** Only the built package can use worker threads. The sample runs in this thread, where the simulator is already loaded. */
const built = new URL('../../dist/campaign/workers/open-work-pool.js', import.meta.url).href
const pool: WorkPool =
  pattern !== undefined ? (await import(built)).openWorkPool(availableParallelism()) : poolInThisThread(realSimulator())
const simulator = realSimulator()
const hunts = new Map(
  hunted.map(({ name, topology: own }) => {
    const topology = (pattern === undefined ? sampleTopologies[name] : undefined) ?? own
    const outcome = pool.hunt({ mutant: name, from: 0, seeds: seedsMax, topology, shrinks })
    outcome.catch(() => undefined)
    return [name, outcome]
  }),
)
afterAll(() => pool.close())

describe.each(hunted)('the mutant $name', (mutant) => {
  test(`is caught within ${seedsMax} seeds by an invariant that it names, and its ${shrinks ? 'smallest' : 'whole'} plan shows it every time`, async () => {
    const { caught, totals } = await hunts.get(mutant.name)!
    expect(caught, `it survived ${totals.seeds} seeds`).toBeDefined()
    const { seed, investigation } = caught!
    const { violation, after, plan, hash, reproduced, isMinimal } = investigation
    const size = `${counted(after.faults, 'fault')} and ${counted(after.operations, 'operation')}`
    process.stdout.write(`${mutant.name}: seed ${seed}, ${size}: ${violation.invariant}: ${violation.message}\n`)
    expect(violation.kind).not.toBe('simulator')
    if (shrinks) {
      expect(isMinimal).toBe(true)
      expect(after.faults).toBeLessThanOrEqual(mutant.faultCount ?? 3)
      expect(after.operations).toBeLessThanOrEqual(10)
    }
    expect(reproduced).toBe(2)

    // The saved plan gives the same violation, and passes without the mutant.
    const parsed = parsePlan(JSON.parse(JSON.stringify(plan)))
    if ('problem' in parsed) throw new Error(parsed.problem)
    const fromFile = await simulator.run(parsed.plan)
    expect(fromFile.hash).toBe(hash)
    expect(fromFile.violations[0]).toEqual(violation)
    // One event may violate several invariants, and a guarantee is reported first.
    const violated = fromFile.violations.map(({ invariant }) => invariant)
    expect(violated).toContainEqual(expect.toBeOneOf([...mutant.invariants]))
    const correct = await simulator.run({ ...parsed.plan, mutant: null })
    expect(correct.violations).toEqual([])
  })
})
