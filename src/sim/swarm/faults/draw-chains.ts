/**
 * Draws the faults of a plan from the table of scenarios, in one of four styles.
 *
 * - `focused`: two to four scenarios repeat throughout the run. Their rounds rarely overlap, so each unfolds as designed.
 * - `storm`: many scenarios overlap at random. This finds the combinations that no scenario describes.
 * - `quiet`: one round on a named state, and then nothing, so that no later fault repairs what the first has broken.
 * - `none`: no faults.
 */

import type { Api } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Draft } from '../draft.ts'
import { faultsInStates } from '../scenarios/named-states.ts'
import { operatorRoutine } from '../scenarios/operator-routine.ts'
import { randomFaults } from '../scenarios/random-faults.ts'
import { rarePaths } from '../scenarios/rare-paths.ts'
import { scenarios } from '../scenarios/table.ts'
import { type Chain, delayedBy } from './chain.ts'
import type { Scenario } from './scenario.ts'
import { type FaultScope, faultScopeOf } from './scope.ts'

const styles = [
  { draw: focused, weight: 18 },
  { draw: storm, weight: 11 },
  { draw: quiet, weight: 2 },
  { draw: () => [], weight: 1 },
]

/** The most rounds of a focused plan. */
const ROUNDS_MAX = 16

/** `serviceApis` are the APIs that the plan's services call. */
export function drawChains(choose: Chooser, draft: Draft, serviceApis?: readonly Api[]): readonly Chain[] {
  const scope = faultScopeOf(choose, draft, serviceApis)
  const chains = choose.weighted('style', styles, ({ weight }) => weight).draw(choose, scope)
  const hasOperator = chains.length > 1 && serviceApis === undefined
  if (!hasOperator) return chains
  return [...chains, ...operatorRoutine(choose.within('operator'), scope), ...rarePaths(choose.within('rare'), scope)]
}

function focused(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const chosen = choose.several('scenarios', 2, 4, (each) => drawScenario(each, scope))
  const chains: Chain[] = []
  const { lastMs } = scope.draft
  // Short rounds are spread out, so that they do not all come before the first records.
  const stepMsMin = Math.ceil(lastMs / ROUNDS_MAX)
  let atMs = choose.between('start', 0, lastMs >> 3)
  do {
    const round = choose.within(chains.length)
    const { draw, roundMs } = round.pick('scenario', chosen)
    chains.push(delayedBy(atMs, draw(round, scope)))
    atMs += Math.max(stepMsMin, round.between('step', roundMs >> 1, roundMs))
  } while (atMs < lastMs)
  return chains
}

function storm(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const atRandomTime = (each: Chooser, { draw }: Scenario) => {
    return delayedBy(each.between('start', 0, scope.draft.lastMs), draw(each, scope))
  }
  return [
    ...choose.several('random', 1, 6, (each) => atRandomTime(each, randomFaults)),
    ...choose.several('scenarios', 2, 9, (each) => atRandomTime(each, drawScenario(each, scope))),
  ]
}

function quiet(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { draw } = faultsInStates.weight(scope) > 0 ? faultsInStates : randomFaults
  return [delayedBy(choose.between('start', 0, scope.draft.lastMs >> 1), draw(choose, scope))]
}

function drawScenario(choose: Chooser, scope: FaultScope): Scenario {
  return choose.weighted('scenario', scenarios, ({ weight }) => weight(scope))
}
