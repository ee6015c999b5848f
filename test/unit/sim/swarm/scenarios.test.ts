import { describe, expect, test } from 'vitest'
import { isInternalTopic } from '../../../../src/protocol/constants.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import type { Topology } from '../../../../src/sim/plan/topology.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { chooserOf } from '../../../../src/sim/swarm/draft.ts'
import { afterMs, type Chain, delayedBy, numberChains } from '../../../../src/sim/swarm/faults/chain.ts'
import type { Scenario } from '../../../../src/sim/swarm/faults/scenario.ts'
import { type FaultScope, faultScopeOf } from '../../../../src/sim/swarm/faults/scope.ts'
import { drawOutageMs } from '../../../../src/sim/swarm/faults/times.ts'
import { drawFeatures } from '../../../../src/sim/swarm/features.ts'
import { crashAfterSlowSync, restartsOnFullDisk } from '../../../../src/sim/swarm/scenarios/disks.ts'
import { absentMember, slowCoordinatorFailover } from '../../../../src/sim/swarm/scenarios/groups.ts'
import { repeatedRecoveries, retriesMeetRecovery } from '../../../../src/sim/swarm/scenarios/recoveries.ts'
import { failingPartitionLeaders } from '../../../../src/sim/swarm/scenarios/replicas.ts'
import { scenarios } from '../../../../src/sim/swarm/scenarios/table.ts'
import { leadershipReturns, partitionMoves } from '../../../../src/sim/swarm/scenarios/undone-changes.ts'
import { workloadNamed } from '../../../../src/workloads/table.ts'

interface Round {
  readonly plan: Plan
  readonly scope: FaultScope
  readonly chain: Chain
}

const plans = Array.from({ length: 60 }, (_, seed) => generateClusterPlan(seed, {}))

const single: Plan['nodes'] = [{ id: 1, roles: ['controller', 'broker'] }]

function scopeOf(plan: Plan): FaultScope {
  return faultScopeOf(chooserOf(plan.seed), { ...plan, workload: workloadNamed(plan.workload)!, lastMs: 10_000 })
}

/** One round of the scenario for each plan that it suits. */
function roundsOf({ weight, draw }: Scenario): readonly Round[] {
  const rounds = plans.flatMap((plan) => {
    const choose = chooserOf(plan.seed)
    const scope = scopeOf(plan)
    return weight(scope) > 0 ? [{ plan, scope, chain: draw(choose, scope) }] : []
  })
  expect(rounds.length).toBeGreaterThan(0)
  return rounds
}

const kindsOf = (chain: Chain) => chain.map(({ strike }) => strike.kind)

describe('chains', () => {
  const link = { trigger: afterMs(5), strike: { kind: 'reset-connections' } } as const

  test('get consecutive ids, and each link follows the one before unless it names another', () => {
    const faults = numberChains([[link], [link, link, { ...link, follows: 0 }]])
    expect(faults.map(({ id, after }) => `${id} after ${after}`)).toEqual([
      '1 after undefined',
      '2 after undefined',
      '3 after 2',
      '4 after 2',
    ])
  })

  test('are delayed at their first link only', () => {
    const counting = { ...link, trigger: { on: 'disk', operation: 'sync', nth: 1 } } as const
    expect(delayedBy(10, [link, link])).toEqual([{ ...link, trigger: afterMs(15) }, link])
    expect(delayedBy(10, [counting, link])).toEqual([{ ...counting, waitMs: 10 }, link])
    expect(delayedBy(10, [{ ...counting, waitMs: 3 }])).toEqual([{ ...counting, waitMs: 13 }])
  })
})

describe('scenarios', () => {
  test('draw valid faults for every plan that they suit', () => {
    const rounds = scenarios.flatMap(roundsOf)
    for (const plan of plans) {
      const faults = numberChains(rounds.filter((round) => round.plan === plan).map(({ chain }) => chain))
      expect(parsePlan({ ...plan, faults })).toHaveProperty('plan')
    }
  })

  test('a slow sync is followed by a crash of the same node, in about half of the rounds after a retry', () => {
    const chains = roundsOf(crashAfterSlowSync).map(({ chain }) => chain)
    for (const chain of chains) {
      expect(kindsOf(chain).join(' ')).toMatch(/^slow-operation (reset-connections )?(power-loss|process-kill)$/)
      expect(chain.at(-1)!.node).toBe('same')
    }
    expect(Math.abs(chains.filter(({ length }) => length === 3).length - chains.length / 2)).toBeLessThan(
      chains.length / 5,
    )
  })

  test('a broker restarts after the responses to its writes were lost, in more than half of the rounds cleanly', () => {
    const rounds = roundsOf(retriesMeetRecovery).map(({ chain }) => kindsOf(chain).join(' '))
    for (const kinds of rounds) {
      expect(kinds).toMatch(/^late-message reset-connections (clean-restart|process-kill|power-loss)$/)
    }
    const clean = rounds.filter((kinds) => kinds.endsWith('clean-restart'))
    expect(clean.length).toBeGreaterThan(rounds.length / 2)
    expect(clean.length).toBeLessThan(rounds.length)
  })

  test('recoveries are repeated on most single brokers without groups and transactions, and nowhere else', () => {
    const share = (topology: Topology): number =>
      Array.from({ length: 16 }, (_, seed) => generateClusterPlan(7 * seed, topology))
        .map((plan) => ({ ...plan, nodes: topology.brokers === 1 ? single : plan.nodes }))
        .filter((plan) => repeatedRecoveries(chooserOf(plan.seed), scopeOf(plan)).length > 0).length / 16
    expect(share({ brokers: 1, workloads: ['messaging'] })).toBeGreaterThan(0.5)
    expect(share({ brokers: 3, workloads: ['messaging'] })).toBe(0)
    expect(share({ brokers: 1, workloads: ['order-processing', 'bank-transfers'] })).toBe(0)
  })

  test('a node with a full disk is stopped and crashed', () => {
    const chains = roundsOf(restartsOnFullDisk).map(({ chain }) => chain)
    expect(new Set(chains.map((chain) => kindsOf(chain)[0]))).toEqual(new Set(['full-disk']))
    expect(new Set(chains.flatMap((chain) => kindsOf(chain).slice(1)))).toEqual(
      new Set(['clean-restart', 'process-kill', 'power-loss']),
    )
    for (const chain of chains) expect(new Set(chain.map(({ node }) => node)).size).toBe(1)
  })

  test('several leaders of replicated partitions fail while they handle a Produce request', () => {
    for (const { scope, chain } of roundsOf(failingPartitionLeaders)) {
      expect(Math.min(scope.replicationFactor, chain.length)).toBeGreaterThan(1)
      for (const { trigger, node } of chain)
        expect([trigger, node]).toEqual([expect.objectContaining({ api: 0 }), undefined])
    }
  })

  test('every kind of leader loses its leadership during an append, and gets it back', () => {
    const topics = roundsOf(leadershipReturns).map(({ chain }) => {
      const moves = chain.flatMap(({ strike }) => (strike.kind === 'reassignment' ? [strike] : []))
      const [first, second, third] = moves.map(({ nodes }) => nodes![0])
      expect(chain[2]).toMatchObject({
        trigger: { type: 'BatchAppended', node: first },
        strike: { kind: 'blocked-port' },
      })
      expect([second === first, third]).toEqual([false, first])
      return isInternalTopic(moves[0]!.topic) ? moves[0]!.topic : 'of the workload'
    })
    expect(new Set(topics).size).toBeGreaterThanOrEqual(3)
  })

  test('outages end before a timeout, soon after it, and beyond the slack of the invariants', () => {
    const draft = { ...scopeOf(plans[0]!).draft, nodes: single, disk: { syncMeanUs: 1000 } }
    const lengthsMs = plans.map(({ seed }) => drawOutageMs(chooserOf(seed), { draft }, 1000))
    const kinds = lengthsMs.map((ms) => (ms < 1000 ? 'before' : ms <= 1256 ? 'around' : ms > 2560 ? 'beyond' : ms))
    expect(new Set(kinds)).toEqual(new Set(['before', 'around', 'beyond']))
  })

  test('with the feature reassignment, a cluster moves a partition early, and a single broker none', () => {
    const withTopics = plans.map(scopeOf).filter(({ topics }) => topics.length > 0)
    for (const scope of withTopics) {
      const movesOf = (reassignment: boolean) => {
        const features = { ...drawFeatures(scope.draft.seed), reassignment }
        return partitionMoves(chooserOf(scope.draft.seed), { ...scope, draft: { ...scope.draft, features } })
      }
      expect(movesOf(false)).toEqual([])
      const first = movesOf(true)[0]?.[0]
      expect(first?.strike.kind).toBe(scope.brokers.length > 1 ? 'reassignment' : undefined)
      expect(first?.trigger.on === 'time' ? first.trigger.atMs : (first?.waitMs ?? 0)).toBeLessThanOrEqual(1200)
    }
  })

  test('members are absent in every way, and a failed coordinator is followed by a slow read', () => {
    const absences = roundsOf(absentMember).flatMap(({ chain }) => chain)
    expect(absences.every(({ client }) => client !== undefined)).toBe(true)
    expect(new Set(kindsOf(absences))).toEqual(new Set(['pause', 'partition', 'stall', 'reset-connections']))
    for (const { chain } of roundsOf(slowCoordinatorFailover)) {
      expect(kindsOf(chain).join(' ')).toMatch(/^(power-loss|process-kill|clean-restart) slow-operation$/)
    }
  })
})
