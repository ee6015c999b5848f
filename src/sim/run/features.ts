/**
 * The features of Kafka that a run exercised. An invariant about a feature holds trivially in a run without it, so reports count
 * only the runs that had it. Features and requests are counted in the run's `coverage`.
 */

import type { StateName } from '../../broker/observe/states.ts'
import { apis } from '../../protocol/apis.ts'
import type { Plan } from '../plan/plan.ts'
import { isCluster, nodesIn } from '../plan/topology.ts'
import type { RunTallies } from './verdict.ts'

const CHECKED = 'checked '

type Seen = Pick<RunTallies, 'coverage' | 'struck'>
type Test = (plan: Plan, seen: Seen) => boolean

const saw =
  (...names: readonly string[]): Test =>
  (_plan, { coverage }) =>
    names.some((name) => coverage.has(name))
const called = (...some: readonly { readonly name: string }[]): Test => saw(...some.map(requestCounter))
const injected =
  (...kinds: readonly string[]): Test =>
  (_plan, { struck }) =>
    kinds.some((kind) => struck.has(kind))
const ran =
  (service: string): Test =>
  ({ services = [] }) =>
    services.some(({ kind }) => kind === service)

const produced = called(apis.produce)

const tests = {
  brokers: (plan) => nodesIn(plan, 'broker').length > 0,
  'several nodes': isCluster,
  records: produced,
  'replicated records': (plan, seen) => produced(plan, seen) && Number(plan.settings['default.replication.factor']) > 1,
  'idempotent producers': called(apis.initProducerId),
  'offset lookups': called(apis.listOffsets),
  'deleted records': saw('SegmentDeleted', 'LogStartMoved'),
  'deleted topics': called(apis.deleteTopics),
  compaction: saw('LogCleaned'),
  'metadata snapshots': saw('SnapshotWritten'),
  'consumer groups': called(apis.joinGroup, apis.consumerGroupHeartbeat),
  'the consumer group protocol': called(apis.consumerGroupHeartbeat),
  'offset commits': called(apis.offsetCommit),
  'a full disk': saw('DiskFilled'),
  'a damaged disk': injected('rot', 'wiped-disk'),
  'a mirror': ran('mirror'),
  'a registry': ran('registry'),
  'stream processors': ran('processors'),
  services: ({ services = [] }) => services.length > 0,
} satisfies Readonly<Record<string, Test>>

export type Feature = keyof typeof tests

/** Returns the counters to which a finished run adds one: its features, and the invariants that it checked. */
export function runCounters(plan: Plan, seen: Seen): readonly string[] {
  const features = (Object.keys(tests) as Feature[]).filter((feature) => tests[feature](plan, seen))
  const checked = [...seen.coverage.keys()].filter((counter) => counter.startsWith(CHECKED))
  return [...features.map(featureCounter), ...checked.map(runsCounter)]
}

/** The name under which `coverage` counts the runs that have `counter`. */
export function runsCounter(counter: string): string {
  return `runs that ${counter}`
}

/** The name under which `coverage` counts the runs that exercised a feature. */
export function featureCounter(feature: Feature): string {
  return `runs with ${feature}`
}

/** The name under which `coverage` counts how often an invariant's condition arose. */
export function checkedCounter({ name }: { readonly name: string }): string {
  return CHECKED + name
}

/** The name under which `coverage` counts the requests of an API. */
export function requestCounter({ name }: { readonly name: string }): string {
  return `${name} requests`
}

/** The name under which `coverage` counts how often a named state was entered. */
export function stateCounter(state: StateName): string {
  return `state ${state}`
}
