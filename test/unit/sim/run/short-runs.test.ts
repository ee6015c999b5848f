/** Runs with a limit of events, the features that they used, and quotas without SASL. */

import { expect, test } from 'vitest'
import { replayLines } from '../../../../src/campaign/report/replayed.ts'
import { faultlessPlan } from '../../../../src/properties/fixtures/faultless-plan.ts'
import { EventKind } from '../../../../src/sim/loop/event-kinds.ts'
import { allRules } from '../../../../src/sim/mutants/rules.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import type { PlannedSecurity } from '../../../../src/sim/plan/security.ts'
import { SHORT_RUNS } from '../../../../src/sim/run/counters.ts'
import { Run } from '../../../../src/sim/run/run.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { featurePairs, pairCounter } from '../../../../src/sim/run/used-features.ts'
import { shrinkFailure } from '../../../../src/sim/shrink/shrink-failure.ts'
import { immediateHost } from '../../../support/worlds/immediate-host.ts'

const step = { id: 0, atMs: 0, broker: 1 }
const quota = { ...step, kind: 'set-quota', clientId: null, key: 'request_percentage', value: 0.01 } as const
const send = { actor: 'writer', kind: 'send-all', topic: 'orders', partition: 0, count: 3 }
const plan = faultlessPlan(
  Array.from({ length: 12 }, (_, index) => ({ ...send, atMs: 100 + 50 * index })),
  {
    topics: [{ name: 'orders', partitions: 1, settings: { 'retention.ms': '300', 'segment.ms': '100' } }],
    // The quota is lifted after the last step.
    security: { steps: [quota, { ...step, id: 1, atMs: 700, kind: 'describe' }] },
    finalRestarts: [],
  },
)
const run = (more: Partial<Plan>) => simulate({ ...plan, ...more }, immediateHost())
const metIn = (coverage: ReadonlyMap<string, number>) => featurePairs.filter((pair) => coverage.has(pairCounter(pair)))

test('a run that reaches its limit says so, and has not used the features that it only planned', async () => {
  const result = await run({ eventsMax: 5 })
  expect([result.violations, result.coverage.get(SHORT_RUNS), metIn(result.coverage)]).toEqual([[], 1, []])
  expect(replayLines(plan, result).join('\n')).toContain('ended at its limit of events')
  // The boot does not count.
  expect(result.coverage.get('TopicPublished')).toBeGreaterThan(0)
})

test('a run that ends before its limit is whole, and counts the features that met', async () => {
  const { violations, coverage } = await run({ eventsMax: 1_000_000 })
  expect([violations, coverage.has(SHORT_RUNS), metIn(coverage)]).toEqual([[], false, [['retention', 'quotas']]])
})

test('a broker that spins does not pass by using up the events', () => {
  const short = new Run({ ...plan, eventsMax: 200 }, [], allRules, false)
  const { loop } = short.machines
  const spin = (): unknown => loop.schedule(0, EventKind.timer, { node: 1, alive: true }, spin)
  short.begin()
  spin()
  while (!short.isAtLimit && short.violations.length === 0 && loop.events < 1000) loop.step()
  expect(short.violations).toMatchObject([{ kind: 'liveness', invariant: 'time goes on' }])
})

test('a shrunk plan has no limit of events', async () => {
  const violation = { kind: 'safety', invariant: 'made up', message: 'it fails', atUs: 1, event: 1 } as const
  const outcome = { violations: [violation], events: 1, reached: { faults: [], atMs: 0 } }
  const shrunk = await shrinkFailure({ ...plan, eventsMax: 5 }, violation, async () => outcome, { runsMax: 2 })
  expect(shrunk.plan).not.toHaveProperty('eventsMax')
})

test.each<[PlannedSecurity, string]>([
  [{ clients: 'PLAIN', steps: [] }, 'give all three, or none'],
  [{ withoutAcls: 'deny', steps: [] }, 'unless it gives the mechanisms'],
  [{ steps: [{ ...quota, user: 'alice' }] }, 'unless it gives the mechanisms'],
  [{ steps: [{ ...quota, key: 'producer_byte_rate' }] }, 'the workload has the default client id'],
])('security without SASL is refused if it is %j', (security, problem) => {
  expect(parsePlan({ ...plan, security })).toMatchObject({ problem: expect.stringContaining(problem) })
})
