import { describe, expect, test } from 'vitest'
import { mutants } from '../../../../src/sim/mutants/table.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'

const plan = Array.from({ length: 50 }, (_, seed) => generatePlan(seed)).find(
  ({ workload }) => workload === 'messaging',
)!
const node = { id: 1, roles: ['controller', 'broker'] }
const fault = { id: 1, trigger: { on: 'time', atMs: 1 }, strike: { kind: 'reset-connections' } }
const outage = { kind: 'power-outage', nodes: [1, 3], downMs: 1 }
const topic = { name: 'orders', partitions: 1, settings: {} }
const first = plan.operations.find((operation) => operation.topic !== '')!
const parsed = (changes: Partial<Record<keyof Plan, unknown>>) => parsePlan({ ...plan, ...changes })

describe('reading a plan', () => {
  test('gives back every plan that was kept as JSON', () => {
    for (let seed = 0; seed < 50; seed++) {
      const kept = generatePlan(seed, { profile: seed % 2 === 0 ? 'default' : 'beyond-the-promise' })
      expect(parsePlan(JSON.parse(JSON.stringify(kept)))).toEqual({ plan: kept })
    }
    expect(parsed({ mutant: mutants[0]!.name })).toHaveProperty('plan.mutant', mutants[0]!.name)
  })

  test.each([
    ['no object at all', null],
    ['a list', []],
    ['a text', 'plan'],
  ])('refuses %s, because a plan must be an object', (_what, json) => {
    expect(parsePlan(json)).toEqual({ at: [], problem: 'a plan is a JSON object' })
  })

  test.each<[Partial<Record<keyof Plan, unknown>>, string]>([
    [{ version: 1 }, 'it has version 1, and this samsa reads versions 2 and 3'],
    [{ version: undefined }, 'it has no version'],
    [{ seed: -1 }, 'seed must be a whole number, 0 or more, not -1'],
    [{ seed: 2 ** 53 }, 'seed must be'],
    [{ seed: '7' }, 'seed must be a whole number, 0 or more, not "7"'],
    [{ profile: 'lenient' }, 'profile must be one of default, beyond-the-promise, not "lenient"'],
    [{ mutant: 'nobody-knows-me' }, 'mutant must be null or the name of a mutant'],
    [{ workload: 'sleeping' }, 'workload must be one of activity-tracking, messaging,'],
    [{ producers: 7 }, 'producers must be an object'],
    [{ producers: { firstSequence: 2 ** 31 } }, 'producers.firstSequence must be a whole number, from 0 to 2147483647'],
    [{ producers: { deliveryTimeoutMs: 0 } }, 'producers.deliveryTimeoutMs must be a whole number of milliseconds'],
    [{ nodes: 7 }, 'nodes must be a list, not 7'],
    [{ nodes: [] }, 'nodes must include a controller'],
    [{ nodes: [{ id: 1, roles: ['broker'] }] }, 'nodes must include a controller'],
    [{ nodes: [{ id: 1, roles: ['controller', 'cook'] }] }, 'nodes[0].roles[1] must be one of controller, broker'],
    [{ nodes: [{ id: 1, roles: ['broker', 'broker'] }] }, 'nodes[0].roles must be a list of controller, broker or'],
    [{ nodes: [{ id: 10, roles: ['controller'] }] }, 'nodes[0].id must be a whole number, from 1 to 9, not 10'],
    [{ nodes: [node, node] }, 'nodes[1].id must be unique among the nodes, not 1'],
    [
      { nodes: [{ ...node, disk: { syncMeanUs: -1 } }] },
      'nodes[0].disk.syncMeanUs must be a whole number of microseconds, from 0',
    ],
    [{ leftBroken: [{ node: 2, how: 'down' }] }, 'leftBroken[0].node must be a node of the plan (1), not 2'],
    [{ finalRestarts: ['voter'] }, 'finalRestarts[0] must be one of controller, broker'],
    [{ overtimeMs: -1 }, 'overtimeMs must be a whole number of milliseconds'],
    [{ leftBroken: [{ node: 1, how: 'sad' }] }, 'leftBroken[0].how must be one of down, deaf, mute, cut-off'],
    [{ settings: [] }, 'settings must be an object, not an empty list'],
    [{ settings: { 'log.segment.byte': '7' } }, 'unknown setting log.segment.byte'],
    [{ settings: { 'log.segment.bytes': 'many' } }, 'log.segment.bytes'],
    [{ settings: { 'log.segment.bytes': 1000 } }, 'settings["log.segment.bytes"] must be a string, not 1000'],
    [{ network: null }, 'network must be an object, not null'],
    [{ network: { latencyMeanMs: 3 } }, 'network.latencyMeanMs is unknown; did you mean latencyMeanUs?'],
    [{ disk: { pageKeptPerMillion: 2_000_000 } }, 'disk.pageKeptPerMillion must be a whole number, from 0 to 1000000'],
    [{ clock: undefined }, 'clock is missing; it must be an object'],
    [{ clock: { driftPpm: 100_000 } }, 'clock.driftPpm must be a whole number, from -99999 to 99999'],
    [{ topics: {} }, 'topics must be a list'],
    [
      { topics: [{ partitions: 1, settings: {} }] },
      "topics[0].name is missing; it must be a topic's name: 1 to 249 of",
    ],
    [{ topics: [{ ...topic, name: '' }] }, "topics[0].name must be a topic's name: 1 to 249 of"],
    [{ topics: [{ ...topic, name: 'a b' }] }, 'topics[0].name must be'],
    [{ topics: [topic, topic] }, 'topics[1].name must be unique among the topics'],
    [{ topics: [{ ...topic, partitions: 0 }] }, 'topics[0].partitions must be a whole number, from 1 to 1000, not 0'],
    [{ topics: [{ ...topic, settings: { 'retention.mss': '1' } }] }, 'Unknown topic config name: retention.mss'],
    [{ operations: [1] }, 'operations[0] must be an object, not 1'],
    [{ operations: [first, first] }, 'operations[1].id must be unique among the operations'],
    [{ operations: [{ ...first, id: 'x' }] }, 'operations[0].id must be a whole number'],
    [{ operations: [{ ...first, atMs: -5 }] }, 'operations[0].atMs must be a whole number of milliseconds, from 0'],
    [{ operations: [{ ...first, kind: 'dance' }] }, 'operations[0].kind must be one of '],
    [{ operations: [{ ...first, topic: 'elsewhere' }] }, 'operations[0].topic must be a topic of the plan ('],
    [
      { operations: [{ ...first, partition: 999 }] },
      `operations[0].partition must be a partition of ${first.topic}, from 0`,
    ],
    [{ operations: [{ ...first, compression: 'zip' }] }, 'operations[0].compression must be one of none, gzip,'],
    [{ faults: 'none' }, 'faults must be a list'],
    [{ faults: [{ id: 1, trigger: fault.trigger }] }, 'faults[0].strike is missing; it must be an object'],
    [{ faults: [{ id: 1, strike: { kind: 'power-loss' } }] }, 'faults[0].trigger is missing'],
    [{ faults: [{ ...fault, id: 'x' }] }, 'faults[0].id must be'],
    [{ faults: [fault, fault] }, 'faults[1].id must be unique among the faults'],
    [{ faults: [{ ...fault, after: 'it' }] }, 'faults[0].after must be'],
    [{ faults: [{ ...fault, strike: { kind: 'earthquake' } }] }, 'faults[0].strike.kind must be one of process-kill, '],
    [{ faults: [{ ...fault, strike: { kind: 'toString' } }] }, 'faults[0].strike.kind must be one of'],
    [{ faults: [{ ...fault, strike: { kind: 'slow-operation' } }] }, 'faults[0].strike.byMs is missing'],
    [
      { faults: [{ ...fault, strike: { kind: 'pause', forMs: -1 } }] },
      'faults[0].strike.forMs must be a whole number of',
    ],
    [{ faults: [{ ...fault, strike: { kind: 'stall', forMs: 1 } }] }, 'faults[0].strike.direction is missing'],
    [
      { faults: [{ ...fault, trigger: { on: 'Friday' } }] },
      'faults[0].trigger.on must be one of time, event, state, disk',
    ],
    [{ faults: [{ ...fault, trigger: { on: 'time', atMs: 0.5 } }] }, 'faults[0].trigger.atMs must be a whole number'],
    [{ faults: [{ ...fault, trigger: { on: 'disk', operation: 'sync', nth: 0 } }] }, 'faults[0].trigger.nth must be'],
    [
      { faults: [{ ...fault, trigger: { on: 'disk', operation: 'fsync', nth: 1 } }] },
      'faults[0].trigger.operation must',
    ],
    [
      { faults: [{ ...fault, trigger: { on: 'event', type: 'Rolled', nth: 1 } }] },
      'faults[0].trigger.type must be one of',
    ],
    [{ faults: [{ ...fault, node: 7 }] }, 'faults[0].node must be a node of the plan (1), not 7'],
    [{ faults: [{ ...fault, strike: outage }] }, 'faults[0].strike.nodes[1] must be a node of the plan (1), not 3'],
    [{ faults: [{ ...fault, client: 7 }] }, 'faults[0].client must be a string'],
    [{ faults: [{ ...fault, client: 'shop-0', node: 1 }] }, 'faults[0].client and node cannot both be given'],
    [
      { faults: [{ ...fault, client: 'shop-0', strike: { kind: 'lost-disk' } }] },
      'is allowed only with pause, partition',
    ],
  ])('says what is wrong with %j, and where', (changes, problem) => {
    expect(parsed(changes)).toEqual({ at: expect.any(Array), problem: expect.stringContaining(problem) })
  })

  test('takes a shrunk plan that has lost the operation that created a topic', () => {
    for (let seed = 0; seed < 80; seed++) {
      const { operations, ...rest } = generateClusterPlan(seed, {})
      const kept = { ...rest, operations: operations.filter(({ kind }) => kind !== 'create-topic') }
      expect(parsePlan(kept)).toEqual({ plan: kept })
    }
  })
})
