/** `samsa/sim`: run your own application in the simulator. */

import type { Simulation } from '../application/definition.ts'

export type {
  CheckContext,
  Checks,
  HttpHandler,
  ProcessContext,
  SimulatedCluster,
  SimulatedProcess,
  Simulation,
} from '../application/definition.ts'
export type { ProcessFault } from '../sim/swarm/application/profile.ts'
export {
  assertSimulation,
  SimulationFailure,
  type SimulationOptions,
  type SimulationResult,
} from './assert-simulation.ts'

/** Describes a simulation. Make the result the default export of a file, and give that file to `samsa chaos --app`. */
export function defineSimulation<Outside = undefined>(simulation: Simulation<Outside>): Simulation<Outside> {
  return simulation
}
