/** The tasks of a campaign's worker thread. The pool calls them by name. */

import { type HuntOutcome, type HuntTask, hunt as huntWith } from './hunt.ts'
import type { SeedOutcome } from './outcome.ts'
import { type WithPulse, withPulse } from './pulse.ts'
import { realSimulator } from './real-simulator.ts'
import { runSeeds as runSeedsWith, type SeedBatch } from './run-seeds.ts'
import { withShortStacks } from './short-stacks.ts'

const simulator = withShortStacks(realSimulator())

/** Runs a batch of seeds in this thread. */
export function runSeeds({ pulse, ...batch }: WithPulse<SeedBatch>): Promise<SeedOutcome[]> {
  return withPulse(pulse, () => runSeedsWith(batch, simulator))
}

/** Searches for one mutant in this thread. */
export function hunt({ pulse, ...task }: WithPulse<HuntTask>): Promise<HuntOutcome> {
  return withPulse(pulse, () => huntWith(task, simulator))
}
