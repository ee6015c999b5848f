import { describe, expect, test } from 'vitest'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { nodesIn, settingsOf } from '../../../../src/sim/plan/topology.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { defaultPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'

const seeds = Array.from({ length: 200 }, (_, seed) => seed)
const plans: readonly Plan[] = seeds.map((seed) => generateClusterPlan(seed, {}))
const counts = (of: (plan: Plan) => number | string) => new Set(plans.map(of))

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

  test('has every kind of fault between nodes, struck at a number, the leader, or where the trigger is met', () => {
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

  test('has chains of faults in some plans, each link waiting for the one before, and ids of their own', () => {
    for (const { faults } of plans) {
      const ids = faults.map(({ id }) => id)
      expect(new Set(ids).size).toBe(ids.length)
      for (const { after } of faults) if (after !== undefined) expect(ids).toContain(after)
    }
    const withChain = (first: number) => plans.filter(({ faults }) => faults.some(({ id }) => id === first)).length
    for (const first of [17, 33, 49, 65, 81, 113]) {
      expect(withChain(first)).toBeGreaterThan(30)
      expect(withChain(first)).toBeLessThan(100)
    }
    const again = plans
      .flatMap(({ faults }) => faults)
      .filter(({ trigger }) => 'node' in trigger && trigger.node === 'same')
    expect(again.length).toBeGreaterThan(30)
  })

  test('strikes replicas in chains, where partitions have several, and leaders among them', () => {
    const chains = plans.flatMap(({ faults, settings }) => {
      const links = faults.filter(({ id }) => id >= 97 && id < 113)
      if (links.length > 0) expect(settings).toHaveProperty(['default.replication.factor'])
      return links.length > 0 ? [links] : []
    })
    expect(chains.length).toBeGreaterThan(40)
    for (const links of chains) {
      expect(links.length).toBeGreaterThan(1)
      expect(links.slice(1).every(({ id, after }) => after === id - 1)).toBe(true)
    }
    const isOfLeader = ({ trigger, node }: Plan['faults'][number]): boolean =>
      trigger.on === 'event' && trigger.api === 0 && node === undefined
    expect(chains.filter((links) => links.every(isOfLeader)).length).toBeGreaterThan(10)
  })

  test('lets groups process records in one plan of four, with coordinators that faults can find', () => {
    const ofGroups = [...plans, ...seeds.map((seed) => generatePlan(seed))].filter(({ operations }) =>
      operations.some(({ member }) => member !== undefined),
    )
    expect(ofGroups.length).toBeGreaterThan(60)
    expect(ofGroups.length).toBeLessThan(120)
    for (const { settings, nodes } of ofGroups) {
      expect(Number(settings['offsets.topic.num.partitions'])).toBeLessThan(4)
      const brokers = nodes.filter(({ roles }) => roles.includes('broker')).length
      expect(Number(settings['offsets.topic.replication.factor'])).toBeLessThanOrEqual(brokers)
    }
    const triggers = ofGroups.flatMap(({ faults }) => faults.map(({ trigger }) => trigger))
    expect(triggers.some((trigger) => 'partition' in trigger && trigger.partition === '__consumer_offsets-0')).toBe(
      true,
    )
  })

  test('has operators at work in some, and no eligible leader replicas in some', () => {
    const work = plans.flatMap(({ faults }) =>
      faults.filter(({ id }) => id >= 300 && id < 400).map(({ strike }) => strike.kind),
    )
    expect(new Set(work)).toEqual(new Set(['reassignment', 'preferred-election', 'clean-restart', 'replaced-disk']))
    expect(new Set(plans.map(({ eligibleLeaders }) => eligibleLeaders))).toEqual(new Set([undefined, false]))
  })

  test('fills the disk of a node in some, and has its broker stop and fall meanwhile', () => {
    const full = plans
      .map(({ faults }) => faults.filter(({ id }) => id >= 161 && id < 300))
      .filter(({ length }) => length > 0)
    expect(full.length).toBeGreaterThan(plans.length / 12)
    expect(full.every(([first]) => first!.strike.kind === 'full-disk')).toBe(true)
    expect(new Set(full.flatMap((chain) => chain.slice(1).map(({ strike }) => strike.kind)))).toEqual(
      new Set(['clean-restart', 'process-kill', 'power-loss']),
    )
    expect(full.every((chain) => new Set(chain.map(({ node }) => node)).size === 1)).toBe(true)
  })

  test('strikes members of groups, and coordinators at what members ask', () => {
    const ofGroups = plans.filter(({ workload }) => workload === 'order-processing')
    const chains = ofGroups
      .map(({ faults }) => faults.filter(({ id }) => id >= 129 && id < 161))
      .filter(({ length }) => length > 0)
    expect(chains.length).toBeGreaterThan(15)
    const [ofClients, ofNodes] = [true, false].map((isOfClient) =>
      chains.flat().filter(({ client }) => (client !== undefined) === isOfClient),
    )
    expect(new Set(ofClients!.map(({ strike }) => strike.kind))).toEqual(
      new Set(['pause', 'partition', 'stall', 'reset-connections']),
    )
    const ends = ofNodes!.filter(({ strike }) => strike.kind !== 'slow-operation')
    expect(ends.length).toBeGreaterThan(10)
    expect(ofNodes!.length).toBe(2 * ends.length)
  })

  test('has groups in some that move to the other protocol while they work, and back, as brokers allow it or not', () => {
    const groups = plans.flatMap(({ operations, settings }) => {
      const members = operations.flatMap(({ member }) => (member === undefined ? [] : [member]))
      return [...new Set(members.map(({ group }) => group))].map((group) => ({
        protocols: new Set(members.filter((member) => member.group === group).map(({ protocol }) => protocol)),
        policy: settings['group.consumer.migration.policy'],
      }))
    })
    const moving = groups.filter(({ protocols }) => protocols.size === 2)
    expect(moving.length).toBeGreaterThan(groups.length / 8)
    expect(moving.length).toBeLessThan(groups.length / 3)
    expect(moving.every(({ policy }) => policy !== undefined)).toBe(true)
    expect(new Set(moving.map(({ policy }) => policy)).size).toBeGreaterThan(1)
  })

  test('is what a seed gives where nobody asks for a topology, but for every fourth, which is a broker alone', () => {
    expect(defaultPlan(5)).toEqual(generateClusterPlan(5, {}))
    expect(defaultPlan(8)).toEqual(generatePlan(8))
    const mutant = 'kafka-1112-torn-tail-trusted'
    expect(defaultPlan(5, { mutant })).toEqual(generatePlan(5, { mutant }))
  })

  test('leaves some nodes broken in some plans, in every way', () => {
    const ways = new Set(plans.flatMap(({ leftBroken = [] }) => leftBroken.map(({ how }) => how)))
    expect(ways).toEqual(new Set(['down', 'deaf', 'mute', 'cut-off']))
    expect(plans.filter(({ leftBroken = [] }) => leftBroken.length === 0).length).toBeGreaterThan(50)
  })

  test('tells each node its id, its roles and the voters; a node alone is told of no quorum', () => {
    const plan = generateClusterPlan(1, { controllers: 3, brokers: 1 })
    const voters = '1@node-1:9093,2@node-2:9093,3@node-3:9093'
    const { rack: _, ...second } = plan.nodes[1]!
    const settings = { ...plan.settings, 'internal.disk.reserve.bytes': '16384' }
    expect(settingsOf(plan, second)).toEqual({
      ...settings,
      ...{ 'node.id': '2', 'process.roles': second.roles.join(','), 'controller.quorum.voters': voters },
    })
    const alone: Plan = { ...plan, nodes: [{ id: 1, roles: ['controller', 'broker'] }] }
    expect(settingsOf(alone, alone.nodes[0]!)).toEqual(settings)
  })
})
