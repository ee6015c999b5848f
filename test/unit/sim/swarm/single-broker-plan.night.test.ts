import { describe, expect, test } from 'vitest'
import { nodeHost } from '../../../../src/campaign/node-host.ts'
import type { Plan, StrikeKind } from '../../../../src/sim/plan/plan.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'
import { workloadMix } from '../../../../src/sim/swarm/workload-mix.ts'

const seeds = Array.from({ length: 300 }, (_, seed) => seed)
const plans = seeds.map((seed) => generatePlan(seed))

/** The state of the chain after each of the first events. */
async function firstEvents(plan: Plan, count: number): Promise<readonly unknown[]> {
  return (await simulate(plan, nodeHost(), { recordEvents: { from: 0, to: count } })).recordedEvents
}

describe('the plan of a seed', () => {
  test('is the same every time, and different for every other seed', () => {
    for (const seed of [0, 1, Number.MAX_SAFE_INTEGER]) expect(generatePlan(seed)).toEqual(generatePlan(seed))
    expect(new Set(plans.map((plan) => JSON.stringify({ ...plan, seed: 0 }))).size).toBe(seeds.length)
  })

  test('does not depend on the mutant that is hunted with it', () => {
    const { mutant, ...rest } = generatePlan(9, { mutant: 'kafka-1112-torn-tail-trusted' })
    const { mutant: none, ...same } = generatePlan(9)
    expect([mutant, none]).toEqual(['kafka-1112-torn-tail-trusted', null])
    expect(rest).toEqual(same)
  })

  test('is part of a swarm: every kind of fault is in some plans and absent from others', () => {
    const kinds: readonly StrikeKind[] = [
      ...(['power-loss', 'process-kill', 'clean-restart', 'reset-connections', 'pause', 'stall', 'partition'] as const),
      ...(['refuse-connections', 'slow-disk', 'full-disk', 'disk-error', 'torn-append', 'stalled-append'] as const),
      'clock-jump',
    ]
    for (const kind of kinds) {
      const having = plans.filter(({ faults }) => faults.some(({ strike }) => strike.kind === kind)).length
      expect(having, kind).toBeGreaterThan(5)
      expect(having, kind).toBeLessThan(250)
    }
    expect(plans.filter(({ faults }) => faults.length === 0).length).toBeGreaterThan(5)
    expect(new Set(plans.map(({ workload }) => workload)).size).toBe(
      workloadMix.filter(({ oneBroker }) => oneBroker > 0).length,
    )
  })

  test('lets topics expire in some plans, and checks their retention often', () => {
    const expiring = plans.filter(({ workload }) => workload === 'expiring-events')
    expect(expiring.length).toBeGreaterThan(seeds.length / 16)
    expect(expiring.length).toBeLessThan(seeds.length / 3)
    const intervals = expiring.map(({ settings }) => Number(settings['log.retention.check.interval.ms']))
    expect(intervals.filter((interval) => !(interval >= 50 && interval <= 1000))).toEqual([])
  })

  test('has compacted topics in some plans, and crashes while they are cleaned', () => {
    const all = [...plans, ...seeds.slice(0, 100).map((seed) => generateClusterPlan(seed, {}))]
    const compacting = all.filter(({ workload }) => workload === 'changing-tables')
    expect(compacting.length).toBeGreaterThan(all.length / 20)
    expect(compacting.length).toBeLessThan(all.length / 3)
    const struck = compacting.filter(({ faults }) =>
      faults.some(({ trigger }) => trigger.on === 'disk' && /cleaned|swap/.test(trigger.path ?? '')),
    )
    expect(struck.length).toBeGreaterThan(compacting.length / 3)
    for (const { topics, settings } of compacting) {
      expect(topics.every((topic) => topic.settings['cleanup.policy']?.includes('compact'))).toBe(true)
      expect(Number(settings['log.cleaner.backoff.ms'])).toBeLessThanOrEqual(500)
    }
  })

  test("has topics with the producers' time and with the broker's, and changes from one to the other", () => {
    const stamped = plans.filter(({ topics }) =>
      topics.some(({ settings }) => settings['message.timestamp.type'] === 'LogAppendTime'),
    )
    const changing = plans.filter(({ operations }) => operations.some(({ actor }) => actor === 'keeper'))
    const able = plans.filter(({ workload }) =>
      ['activity-tracking', 'messaging', 'expiring-events'].includes(workload),
    )
    for (const { length } of [stamped, changing]) {
      expect(length).toBeGreaterThan(able.length / 5)
      expect(length).toBeLessThan((seeds.length * 2) / 3)
    }
  })

  test('has impatient producers in one plan of four, on networks that lose bytes more often than not', () => {
    const lossy = (of: readonly Plan[]) => of.filter(({ network }) => (network.resentPerMillion ?? 0) > 0).length
    const impatient = plans.filter(({ producers }) => producers?.deliveryTimeoutMs !== undefined)
    expect(impatient.length).toBeGreaterThan(seeds.length / 6)
    expect(impatient.length).toBeLessThan(seeds.length / 2)
    // These two workloads send their requests without producers.
    const used = impatient.filter(({ workload }) => !['group-membership', 'transaction-protocol'].includes(workload))
    expect(lossy(used)).toBeGreaterThan(used.length / 2)
    expect(lossy(plans) - lossy(impatient)).toBeGreaterThan(0)
  })

  test('has producers in some plans whose batches are too large for the topics', () => {
    const large = plans.filter(({ producers }) => producers?.batchBytes !== undefined)
    expect(large.length).toBeGreaterThan(seeds.length / 20)
    expect(large.length).toBeLessThan(seeds.length / 4)
    for (const { topics, producers } of large) {
      const limits = topics.map(({ settings }) => Number(settings['max.message.bytes']))
      expect(Math.max(...limits)).toBeLessThan(producers!.batchBytes!)
    }
  })

  test('goes beyond the promise only if the profile says so', () => {
    const strikes = (of: readonly Plan[]) => of.flatMap(({ faults }) => faults.map(({ strike }) => strike.kind))
    const beyond = (kind: StrikeKind) => kind === 'rot' || kind === 'wiped-disk'
    const harsh = seeds.map((seed) => generatePlan(seed, { profile: 'beyond-the-promise' }))
    expect(strikes(plans).filter(beyond)).toEqual([])
    expect(strikes(harsh).filter(beyond).length).toBeGreaterThan(50)
  })

  test('has a unique id for every item, and faults follow only earlier faults', () => {
    for (const { operations, faults } of plans) {
      expect(new Set(operations.map(({ id }) => id)).size).toBe(operations.length)
      expect(new Set(faults.map(({ id }) => id)).size).toBe(faults.length)
      for (const { id, after } of faults) expect(after ?? 0).toBeLessThan(id)
    }
  })
})

describe('an item that is taken out of a plan', () => {
  const plan = generatePlan(5)

  test('disturbs nothing that happens before it would have begun', async () => {
    const last = plan.operations.at(-1)!
    const without = { ...plan, faults: [], operations: plan.operations.filter(({ id }) => id !== last.id) }
    const before = await firstEvents({ ...plan, faults: [] }, 400)
    // Its actor stays, so that the same clients begin.
    expect(without.operations.some(({ actor }) => actor === last.actor)).toBe(true)
    expect(before).toHaveLength(400)
    expect(await firstEvents(without, 400)).toEqual(before)
  })

  test('does not change the random draws of a power loss', async () => {
    const quiet: Plan = { ...plan, faults: [{ id: 7, trigger: { on: 'time', atMs: 5000 }, strike: powerLoss }] }
    const idle: Plan = {
      ...quiet,
      faults: [
        { id: 3, trigger: { on: 'event', type: 'SegmentDeleted', nth: 999 }, strike: powerLoss },
        ...quiet.faults,
      ],
    }
    const alone = await simulate(quiet, nodeHost())
    const besideAnother = await simulate(idle, nodeHost())
    expect(besideAnother.hash).toBe(alone.hash)
    expect(alone.struck).toEqual(new Map([['power-loss', 1]]))
  })
})

const powerLoss = { kind: 'power-loss', downMs: 50 } as const
