/**
 * What `samsa properties` can run: the properties of the parts, and those of the whole simulated cluster. The two kinds catch
 * different bugs, so a guarantee selects both. The command and its workers take their list from here.
 */

import { namedStates, type StateName } from '../../broker/observe/states.ts'
import type { LoadedExtension } from '../../extension/load-extension.ts'
import type { Topology } from '../../sim/plan/topology.ts'
import { stateCounter } from '../../sim/run/counters.ts'
import { type Description, OWN_PART, type Property } from '../harness/property.ts'
import { properties } from '../table.ts'
import { ownDescription } from './own-property.ts'

/** A case is one run of the simulator, which checks all of its invariants. Its plans are those of `samsa chaos`. */
export interface ClusterProperty extends Description {
  /** Undefined for the default plans. */
  readonly topology: Topology | undefined
}

export type AnyProperty = Property | ClusterProperty

const stateNames = Object.keys(namedStates) as StateName[]
const ofCluster = { parts: ['cluster'], states: stateNames, cases: 1 }

const clusterProperties: readonly ClusterProperty[] = [
  {
    name: 'cluster-ordering',
    statement: "In a whole cluster under faults, an idempotent producer's records are stored once, in their order.",
    guarantees: ['ordering'],
    topology: { workloads: ['metrics-and-logs'] },
    ...ofCluster,
  },
  {
    name: 'cluster-durability',
    statement: 'In a whole cluster under faults, acknowledged records survive crashes, and power losses if flushed.',
    guarantees: ['durability'],
    topology: { workloads: ['activity-tracking'] },
    ...ofCluster,
  },
  {
    name: 'cluster-rebalance',
    statement: 'In a whole cluster under faults, a partition never has two owners, and the group settles.',
    guarantees: ['rebalance'],
    topology: { workloads: ['order-processing'] },
    ...ofCluster,
  },
  {
    name: 'cluster-mixed',
    statement: 'In a whole cluster under faults, every invariant holds while workloads and features are mixed.',
    guarantees: ['atomicity', 'leadership', 'security'],
    topology: undefined,
    ...ofCluster,
  },
]

export function allProperties(): readonly AnyProperty[] {
  return [...properties, ...clusterProperties]
}

/** The name of the property that checks only the invariants of an extension, in whole runs. */
export const OWN_INVARIANTS = 'own-invariants'

/** The properties that a user's extension adds. */
export function ownProperties({ file, properties, invariants }: LoadedExtension): readonly Description[] {
  const ofInvariants: ClusterProperty = {
    name: OWN_INVARIANTS,
    statement: `In a whole cluster under faults, the invariants of ${file} hold.`,
    guarantees: [],
    parts: [OWN_PART],
    states: [],
    cases: 1,
    topology: undefined,
  }
  return [...properties.map(ownDescription), ...(invariants.length > 0 ? [ofInvariants] : [])]
}

export function isOfCluster(property: Description): property is ClusterProperty {
  return 'topology' in property
}

/** The states of a cluster's property that a run has reached. */
export function statesIn(coverage: ReadonlyMap<string, number>): readonly string[] {
  return stateNames.filter((name) => coverage.has(stateCounter(name)))
}
