/** A plan means exactly what it says: no field is ignored, no size is unbounded, and the order of keys does not matter. */

import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { planLimits } from '../../../../src/sim/checks/limits.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'
import { isObject } from '../../../../src/world/checks.ts'
import { type JsonPath, placeOf } from '../../../../src/world/problem.ts'

const topic = { name: 'orders', partitions: 1, settings: { 'retention.ms': '-1', 'flush.messages': '1' } }
const send = { id: 0, atMs: 0, actor: 'shop', kind: 'send', topic: 'orders', partition: 0, count: 1 }
const fault = { id: 1, trigger: { on: 'time', atMs: 1 }, strike: { kind: 'process-kill', downMs: 1 } } as const
const plan: Plan = {
  ...generatePlan(1),
  workload: 'order-processing',
  settings: { 'num.partitions': '2', 'log.retention.check.interval.ms': '1000' },
  topics: [topic],
  operations: [send],
  faults: [fault],
}

const problemOf = (json: unknown): string => {
  const parsed = parsePlan(json)
  return 'problem' in parsed ? parsed.problem : 'accepted'
}

/** The path of every object in a value, except the settings of brokers and topics, whose names have their own checks. */
function objectsIn(value: unknown, at: JsonPath = []): readonly JsonPath[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => objectsIn(item, [...at, index]))
  if (!isObject(value) || (at.at(-1) === 'settings' && at.at(-3) !== 'services')) return []
  return [at, ...Object.entries(value).flatMap(([name, field]) => objectsIn(field, [...at, name]))]
}

test.each([
  ['groups', generateClusterPlan(1, { workloads: ['order-processing'] })],
  ['services', generateClusterPlan(1, { services: ['mirror', 'registry', 'processors'] })],
])('an unknown field is refused by name in every object of a plan with %s', (_what, generated) => {
  for (const at of objectsIn(generated)) {
    const copy: object = JSON.parse(JSON.stringify(generated))
    const object = at.reduce<object>((parent, key) => Reflect.get(parent, key), copy)
    Object.assign(object, { surprise: 1 })
    expect(problemOf(copy)).toContain(`${placeOf([...at, 'surprise'])} is unknown`)
  }
})

test.each<[object, string]>([
  [{ leftbroken: [] }, 'leftbroken is unknown; did you mean leftBroken?'],
  [{ version: undefined, Version: 2 }, 'Version is unknown; did you mean version?'],
  [{ faults: undefined, fault: [] }, 'fault is unknown; did you mean faults?'],
  [{ operations: [{ ...send, compresion: 'lz4' }] }, 'did you mean compression?'],
  [{ operations: [{ ...send, topic: 'order' }] }, 'did you mean orders?'],
  [{ faults: [{ ...fault, trigger: { on: 'time', at_ms: 1 } }] }, 'did you mean atMs?'],
  [{ faults: [{ ...fault, trigger: { On: 'time', atMs: 1 } }] }, 'trigger.On is unknown; did you mean on?'],
  [{ faults: [{ ...fault, strike: { kind: 'pause', for: 1 } }] }, 'did you mean forMs?'],
  [{ faults: [{ ...fault, strike: { kind: 'powerLoss', downMs: 1 } }] }, 'did you mean power-loss?'],
  [{ faults: [{ ...fault, strike: { ...fault.strike, forMs: 1 } }] }, 'it may have: kind, downMs, when'],
  [{ mutant: '3968' }, 'did you mean kafka-3968-directory-not-synced?'],
])('a misspelt name is refused with the nearest name: %j', (change, words) => {
  expect(problemOf({ ...plan, ...change })).toContain(words)
})

const member = { group: 'billing', commits: 'after', assignor: 'range', sessionMs: 1000, pollMs: 1000 }
const many = <T>(length: number, make: (id: number) => T) => Array.from({ length }, (_, id) => make(id))
const nested = many(100_000, () => 0).reduce<unknown>((inner) => [inner], 0)

test.each<[string, object]>([
  ['count must be a whole number, from 0 to 1000', { operations: [{ ...send, count: 100_000_000 }] }],
  ['atMs must be a whole number of milliseconds, from 0 to', { operations: [{ ...send, atMs: 99_999_999_999 }] }],
  ['downMs must be', { faults: [{ ...fault, strike: { ...fault.strike, downMs: planLimits.timeMs + 1 } }] }],
  ['operations has 2001 items; the limit is 2000', { operations: many(2001, (id) => ({ ...send, id })) }],
  ['faults has 1001 items', { faults: many(1001, (id) => ({ ...fault, id })) }],
  ['21000 as its total count', { operations: many(21, (id) => ({ ...send, id, count: 1000 })) }],
  ['65 clients', { operations: many(65, (id) => ({ ...send, id, actor: `shop-${id}` })) }],
  ['1001 partitions in total', { topics: [topic, { ...topic, name: 'more', partitions: 1000 }] }],
  ['actor has 301 characters', { operations: [{ ...send, actor: 'a'.repeat(301) }] }],
  ['a name that the simulator does not use itself', { operations: [{ ...send, actor: 'broker' }] }],
  ['member is missing', { operations: [{ ...send, kind: 'work' }] }],
  [
    '1 or more for a transaction',
    { workload: 'changing-tables', operations: [{ ...send, kind: 'transact', count: 0 }] },
  ],
  ['settings has 201 fields', { settings: Object.fromEntries(many(201, (id) => [`setting.${id}`, '1'])) }],
  ['has 301 characters', { topics: [{ ...topic, settings: { 'retention.ms': '1'.repeat(301) } }] }],
  ['node.id cannot be set in a plan', { settings: { 'node.id': '7' } }],
  ['nodes must include a broker', { nodes: [{ id: 1, roles: ['controller'] }] }],
  ['a valid RE2 pattern', { operations: [{ ...send, member: { ...member, pattern: '(' } }] }],
  [
    'range or cooperative-sticky with the classic',
    { operations: [{ ...send, member: { ...member, assignor: 'uniform' } }] },
  ],
  ['segmentBytesMax must be a whole number, from 1', { network: { segmentBytesMax: 0 } }],
  ['syncMeanUs must be a whole number of microseconds', { disk: { syncMeanUs: 2 ** 40 } }],
  ['must be disk for disk-error', { faults: [{ ...fault, strike: { kind: 'disk-error' } }] }],
  ['the key of a Kafka API', { faults: [{ ...fault, trigger: { on: 'request', api: 999, nth: 1 } }] }],
  ['seed must be a whole number, 0 or more, not a list of 1', { seed: nested }],
])('a plan that cannot be run is refused: %s', (words, change) => {
  expect(problemOf({ ...plan, ...change })).toContain(words)
})

test('the largest count does not cause a false report of no progress', async () => {
  const operations = [{ ...send, kind: 'tail', count: planLimits.count }]
  const { violations } = await realSimulator().run({ ...plan, workload: 'messaging', operations, faults: [] })
  expect(violations).toEqual([])
})

test('topics that cannot be created are blamed on the plan, not on the simulator', async () => {
  const { violations } = await realSimulator().run({ ...plan, settings: { 'default.replication.factor': '3' } })
  expect(violations).toMatchObject([
    { kind: 'liveness', message: expect.stringMatching(/eplication factor.*check the settings/) },
  ])
})

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed)
  if (!isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value)
      .map(([name, field]) => [name, reversed(field)])
      .reverse(),
  )
}

test('neither the order of keys nor notes change the hash of a run', async () => {
  const { run } = realSimulator()
  const { hash } = await run(plan)
  expect((await run(reversed(plan) as Plan)).hash).toBe(hash)
  expect((await run({ ...plan, story: 'One order.' })).hash).toBe(hash)
})
