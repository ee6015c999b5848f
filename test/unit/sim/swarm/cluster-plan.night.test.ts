import { describe, expect, test } from 'vitest'
import { namedStates } from '../../../../src/broker/observe/states.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { nodesIn, settingsOf } from '../../../../src/sim/plan/topology.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { defaultPlan, drawnPlan, mixedClusterPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { membersOf } from '../../../../src/sim/swarm/draft.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'
import { themeOf } from '../../../../src/sim/swarm/themes.ts'
import { workloadMix } from '../../../../src/sim/swarm/workload-mix.ts'
import { cleanupOf } from '../../../../src/workloads/cleanup/topic-cleanup.ts'

const seeds = Array.from({ length: 200 }, (_, seed) => seed)
const plans: readonly Plan[] = seeds.map((seed) => generateClusterPlan(seed, {}))
/** Every seventh seed has no theme. */
const free: readonly Plan[] = seeds.map((seed) => generateClusterPlan(7 * seed, {}))
const defaults = seeds.map((seed) => drawnPlan(seed))
const counts = (of: (plan: Plan) => number | string) => new Set(free.map(of))

describe('the plan of a cluster', () => {
  test('is a function of its seed, and can be kept as JSON and read again', () => {
    for (const [seed, plan] of plans.entries()) {
      expect(generateClusterPlan(seed, {})).toEqual(plan)
      expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual({ plan })
    }
  })

  test('has 1 to 5 controllers and 0 to 5 brokers, apart or together, or as many as are asked for', () => {
    expect(counts((plan) => nodesIn(plan, 'controller').length)).toEqual(new Set([1, 2, 3, 4, 5]))
    expect(counts((plan) => nodesIn(plan, 'broker').length)).toEqual(new Set([0, 1, 2, 3, 4, 5]))
    expect(plans.some(({ nodes }) => nodes.some(({ roles }) => roles.length === 2))).toBe(true)
    expect(plans.some(({ nodes }) => nodes.length > 3 && nodes.every(({ roles }) => roles.length === 1))).toBe(true)
    expect(generateClusterPlan(7, { controllers: 5, brokers: 5 }).nodes).toHaveLength(5)
    const fixed = generateClusterPlan(7, { controllers: 3, brokers: 2 })
    expect([nodesIn(fixed, 'controller'), nodesIn(fixed, 'broker').length]).toEqual([[1, 2, 3], 2])
  })

  test('has every kind of fault between nodes, with a node id, the leader, or the node of the trigger as the target', () => {
    const faults = plans.flatMap((plan) => plan.faults)
    const kinds = new Set(faults.map(({ strike }) => strike.kind))
    for (const kind of ['network-split', 'deaf', 'mute', 'held-messages', 'power-outage', 'lost-disk', 'power-loss']) {
      expect(kinds).toContain(kind)
    }
    for (const kind of ['failed-apply', 'slow-operation', 'late-message']) expect(kinds).toContain(kind)
    expect(new Set(faults.map(({ node }) => typeof node))).toEqual(new Set(['number', 'string', 'undefined']))
    for (const { strike } of faults) {
      if (strike.kind !== 'network-split' && strike.kind !== 'held-messages') continue
      expect(Math.min(strike.a.length, strike.b.length)).toBeGreaterThan(0)
      expect(strike.a.filter((node) => strike.b.includes(node))).toEqual([])
    }
  })

  test('gives every fault its own id, and lets faults follow only earlier ones', () => {
    for (const { faults } of plans) {
      expect(faults.map(({ id }) => id)).toEqual(faults.map((_, index) => index + 1))
      for (const { id, after } of faults) expect(after ?? 0).toBeLessThan(id)
    }
  })

  test('usually has replicas, often together with groups or compaction, and rarely has no broker', () => {
    const replicated = plans.filter(({ settings }) => 'default.replication.factor' in settings)
    expect(replicated.length).toBeGreaterThan(plans.length * 0.6)
    expect(replicated.filter((plan) => membersOf(plan).length > 0).length).toBeGreaterThan(plans.length / 8)
    expect(replicated.filter((plan) => cleanupOf(plan).compacts).length).toBeGreaterThan(plans.length / 16)
    expect(plans.filter((plan) => nodesIn(plan, 'broker').length === 0).length).toBeLessThan(plans.length / 12)
  })

  test('has faults on every named state, and in some plans nothing else follows them', () => {
    const more = Array.from({ length: 200 }, (_, seed) => generatePlan(seed))
    const statesOf = ({ faults }: Plan) =>
      faults.flatMap(({ trigger }) => (trigger.on === 'state' ? [trigger.state] : []))
    expect(new Set([...plans, ...more].flatMap(statesOf))).toEqual(new Set(Object.keys(namedStates)))
    const quiet = [...free, ...more].filter(
      (plan) => statesOf(plan).length > 0 && statesOf(plan).length >= plan.faults.length - 1,
    )
    expect(quiet.length).toBeGreaterThan(4)
  })

  test('has groups in many plans, with coordinators that faults can find', () => {
    const ofGroups = [...plans, ...seeds.map((seed) => generatePlan(seed))].filter(({ operations }) =>
      operations.some(({ member }) => member !== undefined),
    )
    expect(ofGroups.length).toBeGreaterThan(60)
    expect(ofGroups.length).toBeLessThan(300)
    for (const { settings, nodes } of ofGroups) {
      expect(Number(settings['offsets.topic.num.partitions'])).toBeLessThan(4)
      const brokers = nodes.filter(({ roles }) => roles.includes('broker')).length
      // The default of three adapts to fewer brokers only if there is one controller.
      const adapts = nodes.filter(({ roles }) => roles.includes('controller')).length === 1
      const factor = settings['offsets.topic.replication.factor'] ?? (adapts ? Math.min(3, brokers) : undefined)
      expect(Number(factor)).toBeLessThanOrEqual(brokers)
    }
    const triggers = ofGroups.flatMap(({ faults }) => faults.map(({ trigger }) => trigger))
    expect(triggers.some((trigger) => 'partition' in trigger && trigger.partition === '__consumer_offsets-0')).toBe(
      true,
    )
  })

  test('has operator actions in some plans, and no eligible leader replicas in some', () => {
    const kinds = new Set(plans.flatMap(({ faults }) => faults.map(({ strike }) => strike.kind)))
    for (const kind of ['reassignment', 'preferred-election', 'replaced-disk']) expect(kinds).toContain(kind)
    expect(new Set(plans.map(({ eligibleLeaders }) => eligibleLeaders))).toEqual(new Set([undefined, false]))
  })

  test('has groups in some plans that migrate to the other protocol and back, under various migration policies', () => {
    const ordering = seeds.slice(0, 40).map((seed) => generateClusterPlan(seed, { workloads: ['order-processing'] }))
    const groups = ordering.flatMap(({ operations, settings }) => {
      const members = operations.flatMap(({ member }) => (member === undefined ? [] : [member]))
      return [...new Set(members.map(({ group }) => group))].map((group) => ({
        protocols: new Set(members.filter((member) => member.group === group).map(({ protocol }) => protocol)),
        policy: settings['group.consumer.migration.policy'],
      }))
    })
    const moving = groups.filter(({ protocols }) => protocols.size === 2)
    expect(moving.length).toBeGreaterThan(groups.length / 8)
    expect(moving.length).toBeLessThan(groups.length / 2)
    expect(moving.every(({ policy }) => policy !== undefined)).toBe(true)
    expect(new Set(moving.map(({ policy }) => policy)).size).toBeGreaterThan(1)
  })

  test('alternates with a single broker and with services as the default plan', () => {
    expect(defaultPlan(110)).toMatchObject(mixedClusterPlan(110, {}))
    expect(defaultPlan(111).nodes).toEqual(generatePlan(111).nodes)
    expect(defaultPlan(117).services).toHaveLength(3)
    const mutant = 'kafka-1112-torn-tail-trusted'
    expect(defaultPlan(5, { mutant })).toEqual(generatePlan(5, { mutant }))
  })

  test('changes the voters of a dynamic quorum in some default plans', () => {
    const dynamic = defaults.filter(({ initialVoters }) => initialVoters !== undefined)
    const kinds = dynamic.flatMap(({ faults }) => faults.map(({ strike }) => strike.kind))
    expect(kinds).toEqual(expect.arrayContaining(['voter-addition', 'voter-removal', 'replaced-disk']))
    for (const plan of dynamic) expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual({ plan })
  })

  test('has every workload of the mix within 60 consecutive plans, in a sample of such ranges', () => {
    const names = defaults.map(({ workload }) => workload)
    for (let from = 0; from + 60 <= names.length; from += 19) {
      expect(new Set(names.slice(from, from + 60)).size).toBe(workloadMix.length)
    }
  })

  test('has the typical faults of the themes, and five plans with services, within any 40 consecutive default plans', () => {
    const marks: readonly ((fault: Plan['faults'][number]) => boolean)[] = [
      ({ strike }) => strike.kind === 'blocked-port',
      ({ strike }) => strike.kind === 'failed-apply',
      ({ strike, trigger }) => strike.kind === 'lost-message' && trigger.on === 'response',
      ({ trigger }) => trigger.on === 'state' && trigger.state === 'metadata-transaction',
      ({ trigger }) => trigger.on === 'disk' && trigger.afterState === 'persisting-vote',
      ({ trigger }) => trigger.on === 'state' && trigger.state === 'marker-unreplicated',
    ]
    for (let from = 0; from + 40 <= defaults.length; from++) {
      const window = defaults.slice(from, from + 40)
      expect(window.filter(({ services }) => services !== undefined).length).toBeGreaterThanOrEqual(5)
      for (const mark of marks) expect(window.filter(({ faults }) => faults.some(mark)).length).toBeGreaterThan(1)
    }
  })

  test('has replicas and separate brokers if its theme is about replicas', () => {
    const themed = plans.filter(({ seed }) => themeOf(seed)?.isAboutReplicas)
    expect(themed.length).toBeGreaterThan(plans.length / 3)
    for (const { settings, nodes } of themed) {
      expect(Number(settings['default.replication.factor'])).toBeGreaterThan(1)
      expect(nodes.every(({ roles }) => roles.length === 1)).toBe(true)
    }
  })

  test('leaves some nodes broken in some plans, in every way', () => {
    const ways = new Set(plans.flatMap(({ leftBroken = [] }) => leftBroken.map(({ how }) => how)))
    expect(ways).toEqual(new Set(['down', 'deaf', 'mute', 'cut-off']))
    expect(plans.filter(({ leftBroken = [] }) => leftBroken.length === 0).length).toBeGreaterThan(50)
  })

  test('gives each node its id, its roles and the voters, unless it is the only node', () => {
    const plan = generateClusterPlan(1, { controllers: 3, brokers: 1 })
    const voters = '1@node-1:9093,2@node-2:9093,3@node-3:9093'
    const { rack: _, ...second } = plan.nodes[1]!
    const settings = { ...plan.settings, 'internal.disk.reserve.bytes': '16384' }
    expect(settingsOf(plan, second)).toEqual({
      ...settings,
      ...second.settings,
      'node.id': '2',
      'process.roles': second.roles.join(','),
      'controller.quorum.voters': voters,
    })
    const alone: Plan = { ...plan, nodes: [{ id: 1, roles: ['controller', 'broker'] }] }
    expect(settingsOf(alone, alone.nodes[0]!)).toEqual(settings)
  })
})
