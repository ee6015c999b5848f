/**
 * Generates the plans of a user's application. The cluster is configured as a careful operator would: it keeps every record
 * that it has acknowledged with acks=all, so that a failure is the application's.
 */

import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { messaging } from '../../../workloads/messaging/messaging.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { APPLICATION, PLAN_VERSION, type Plan, type PlannedNode, RUN_OPERATION } from '../../plan/plan.ts'
import { chooserOf, type Draft, type Settings } from '../draft.ts'
import { numberChains } from '../faults/chain.ts'
import { drawApplicationFaults } from './application-faults.ts'
import type { ApplicationProfile } from './profile.ts'

const REPLICAS_MAX = 3
/** The operations of a workload begin within this time, in milliseconds. */
const OPERATIONS_MS = 5000

/** The plan of a seed. */
export function generateApplicationPlan(seed: number, profile: ApplicationProfile, mutant: string | null): Plan {
  const choose = chooserOf(seed)
  const plan = withoutFaults(choose, seed, profile)
  const offsets = { name: OFFSETS_TOPIC, partitions: 1, settings: {} }
  const draft: Draft = {
    ...plan,
    workload: messaging,
    topics: [...plan.topics, offsets],
    lastMs: Math.max(1000, profile.busyMs),
  }
  return { ...plan, mutant, faults: numberChains(drawApplicationFaults(choose.within('faults'), seed, profile, draft)) }
}

/** The plan in which the application is first observed. */
export function rehearsalPlan(profile: ApplicationProfile): Plan {
  return withoutFaults(chooserOf(0), 0, profile)
}

function withoutFaults(choose: Chooser, seed: number, profile: ApplicationProfile): Plan {
  const { file, busyMs, quietMs, databases } = profile
  const needed = Math.max(1, ...profile.topics.map(({ replicas = 1 }) => replicas))
  const brokers = profile.brokers ?? Math.max(needed, choose.pick('brokers', [1, 3, 3]))
  return {
    version: PLAN_VERSION,
    profile: 'default',
    seed,
    mutant: null,
    nodes: drawNodes(choose, brokers),
    settings: { ...clusterSettings(brokers), ...profile.settings },
    network: {
      latencyMeanUs: choose.pick('latency', [300, 500, 2000, 15_000]),
      splitPerMillion: choose.pick('split', [0, 0, 50_000]),
    },
    disk: { syncMeanUs: choose.pick('sync', [700, 1500, 8000]) },
    clock: {},
    workload: APPLICATION,
    application: {
      file,
      busyMs,
      quietMs,
      ...(databases && { databases, commitMeanUs: choose.pick('commit', [300, 2000, 4000]) }),
    },
    topics: profile.topics.map((topic) => {
      return { ...topic, partitions: topic.partitions ?? choose.within(topic.name).pick('partitions', [1, 2, 3, 4]) }
    }),
    operations: drawOperations(choose.within('operations'), profile),
    faults: [],
  }
}

/** The arguments of an operation are drawn when it runs, from its id. */
function drawOperations(choose: Chooser, { workloads }: ApplicationProfile): Plan['operations'] {
  const drawn = workloads.flatMap(({ actors, operations }, index) =>
    choose.several(`${index}`, operations, operations, (each) => ({
      atMs: each.between('time', 0, OPERATIONS_MS),
      actor: each.pick('actor', actors),
    })),
  )
  return drawn
    .sort((a, b) => a.atMs - b.atMs)
    .map((operation, index) => ({
      id: index + 1,
      ...operation,
      kind: RUN_OPERATION,
      topic: '',
      partition: 0,
      count: 1,
    }))
}

/** A client cannot tell how many controllers there are, so most plans have one, which costs fewer events. */
function drawNodes(choose: Chooser, brokers: number): readonly PlannedNode[] {
  const controllers = brokers >= 3 && choose.oneIn('quorum', 8) ? 3 : 1
  return Array.from({ length: brokers }, (_, index) => {
    return { id: index + 1, roles: index < controllers ? ['controller', 'broker'] : ['broker'] }
  })
}

/** Most of a run is spent waiting for clients' sessions to expire, so an idle cluster does as little as it can. */
function clusterSettings(brokers: number): Settings {
  const replicas = Math.min(brokers, REPLICAS_MAX)
  return {
    'default.replication.factor': String(replicas),
    'min.insync.replicas': String(Math.max(1, replicas - 1)),
    'replica.lag.time.max.ms': '10000',
    'replica.fetch.wait.max.ms': '4000',
    'internal.replica.side.fetch.wait.ms': '500',
    'metadata.max.idle.interval.ms': '0',
  }
}
