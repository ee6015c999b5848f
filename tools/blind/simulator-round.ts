/** Runs default seeds as `samsa chaos --jobs 1` does, one for each request. */

import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { runSeeds } from '../../src/campaign/run-seeds.ts'
import { withShortStacks } from '../../src/campaign/short-stacks.ts'

const simulator = withShortStacks(realSimulator())

export async function runRound(seed: number) {
  const [outcome] = await runSeeds({ from: seed, count: 1, mutant: null, twice: false }, simulator)
  const { hash, events, coverage, failure } = outcome!
  const first = failure?.violations[0]
  const violation = first === undefined ? null : `${first.invariant}: ${first.message}`
  return { hash, events, counters: [...coverage.keys()], violation }
}
