/** `samsa/sim`: run your own application in the simulator. */

import type { Simulation } from './definition.ts'
import type { Invariant, Workload } from './extensions.ts'
import type { DatabaseKinds } from './outside/databases/definition.ts'

export type { ProcessFault } from '../../sim/swarm/application/profile.ts'
export type { CompareOptions } from '../../verdicts/judge/compare-options.ts'
export {
  assertSimulation,
  SimulationFailure,
  type SimulationOptions,
  type SimulationResult,
} from './assert-simulation.ts'
export type {
  CheckContext,
  Checks,
  HttpHandler,
  ProcessContext,
  SimulatedCluster,
  SimulatedProcess,
  SimulatedRegistry,
  Simulation,
} from './definition.ts'
export type { Fact, Invariant, OperationContext, RecordCommitted, Workload } from './extensions.ts'
export type {
  MongodbDefinition,
  MongodbView,
  PostgresDefinition,
  PostgresView,
  RedisDefinition,
  RedisView,
} from './outside/databases/definition.ts'

/** Describes a simulation. Make the result the default export of a file, and give that file to `samsa chaos --app`. */
export function defineSimulation<Outside = undefined, Kinds extends DatabaseKinds = DatabaseKinds>(
  simulation: Simulation<Outside, Kinds>,
): Simulation<Outside, Kinds> {
  return simulation
}

/** Describes a workload, for the `workloads` of a simulation. */
export function defineWorkload<Operation>(workload: Workload<Operation>): Workload<Operation> {
  return workload
}

/** Describes an invariant, for the `invariants` of a simulation. */
export function defineInvariant<State = undefined>(invariant: Invariant<State>): Invariant<State> {
  return invariant
}
