/** Searches with the property of the example `majority.ts`, for its designs and for others. */

import { realSimulator } from '../../../src/campaign/real-simulator.ts'
import { type Tally, usedIn } from '../../../src/properties/runner/result.ts'
import { runRound } from '../../../src/properties/runner/round.ts'
import { unusedParts } from '../../../src/sim/report/extension-counts.ts'

export const EXAMPLE = 'examples/extensions/majority.ts'

/** Stops at the first failure, which is not shrunk. */
export async function searched(extension: string, mutant: string, roundsMax: number) {
  const tallies: Tally[] = []
  const task = { property: 'majorities-lose-nothing', extension, mutant, shrinks: false }
  while (tallies.length < roundsMax && tallies.at(-1)?.failure === undefined)
    tallies.push(await runRound({ seed: tallies.length + 1, ...task }, realSimulator()))
  const { failure, mistake } = tallies.at(-1)!
  return { failure: failure?.message, mistake, unused: unusedParts({ coverage: usedIn(tallies) }) }
}
