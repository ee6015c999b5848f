/** The features of generated plans. `npm run test:long coverage` checks that they also meet in the runs. */

import { expect, test } from 'vitest'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { nodesIn } from '../../../../src/sim/plan/topology.ts'
import { featurePairs, type UsedFeature } from '../../../../src/sim/run/used-features.ts'
import { defaultPlan, drawnPlan, mixedClusterPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { membersOf, shareOperationsOf, transactionsOf } from '../../../../src/sim/swarm/draft.ts'
import { cleanupOf } from '../../../../src/workloads/cleanup/topic-cleanup.ts'

const isPlanned: Record<UsedFeature, (plan: Plan) => boolean> = {
  retention: (plan) => cleanupOf(plan).deletes,
  compaction: (plan) => cleanupOf(plan).compacts,
  transactions: (plan) => transactionsOf(plan).length > 0,
  'classic groups': (plan) => membersOf(plan).some(({ profile }) => profile.protocol !== 'consumer'),
  'consumer groups': (plan) => membersOf(plan).some(({ profile }) => profile.protocol === 'consumer'),
  'share groups': (plan) => shareOperationsOf(plan).length > 0,
  SASL: ({ security }) => security?.clients !== undefined,
  ACLs: ({ security }) => security?.withoutAcls !== undefined,
  quotas: ({ security }) => security?.steps.some(({ kind }) => kind === 'set-quota') === true,
  'static quorum': (plan) => plan.initialVoters === undefined && nodesIn(plan, 'controller').length > 1,
  'dynamic quorum': ({ initialVoters }) => initialVoters !== undefined,
  reassignment: ({ faults, topics }) =>
    faults.some(({ strike }) => strike.kind === 'reassignment' && topics.some(({ name }) => name === strike.topic)),
  administration: ({ operations }) => operations.some(({ request }) => request !== undefined),
}

const featuresOf = (plan: Plan) => Object.entries(isPlanned).flatMap(([name, has]) => (has(plan) ? [name] : []))
const unmetIn = (plans: readonly (readonly string[])[]) =>
  featurePairs.filter((pair) => !plans.some((features) => pair.every((each) => features.includes(each))))
const plansFrom = (first: number, length: number, planOf: (seed: number) => Plan) =>
  Array.from({ length }, (_, index) => planOf(first + index))

const drawn = plansFrom(5_000_000, 200, drawnPlan)

test('every pair of features that can meet does so in the plans of the first 100 seeds', () => {
  expect(unmetIn(plansFrom(1, 100, defaultPlan).map(featuresOf))).toEqual([])
})

test('and in those of any 100 consecutive seeds, in a sample of such ranges', () => {
  const features = drawn.map(featuresOf)
  for (let from = 0; from <= 100; from++) expect(unmetIn(features.slice(from, from + 100)), `${from}`).toEqual([])
})

test('most seeds have a limit of events, and one in any twelve has none', () => {
  const isWhole = drawn.map(({ eventsMax }) => eventsMax === undefined)
  expect(isWhole.filter(Boolean).length).toBeLessThan(drawn.length / 3)
  for (let from = 0; from + 12 <= drawn.length; from++) expect(isWhole.slice(from, from + 12)).toContain(true)
})

test('plans with a fixed number of nodes have every feature too, and their runs are whole', () => {
  const plans = plansFrom(0, 20, (seed) => mixedClusterPlan(seed, { controllers: 3, brokers: 3 }))
  expect(new Set(plans.flatMap(featuresOf))).toEqual(new Set(Object.keys(isPlanned)))
  expect(plans.filter(({ eventsMax }) => eventsMax !== undefined)).toEqual([])
})
