/**
 * Draws the faults of a plan from the table of scenarios, in one of five styles.
 *
 * - `toured`: each scenario of the plan's theme gets one round, in a random order.
 * - `focused`: two to four scenarios repeat throughout the run. Their rounds rarely overlap, so each unfolds as designed.
 * - `storm`: many scenarios overlap at random. This finds the combinations that no scenario describes.
 * - `quiet`: one round on a named state, and then nothing, so that no later fault repairs what the first has broken.
 * - `none`: no faults.
 */

import type { Api } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { type Draft, rotatingChooserOf } from '../draft.ts'
import { damageAtRest } from '../scenarios/damage.ts'
import { scannedFiles } from '../scenarios/disks.ts'
import { faultsInStates } from '../scenarios/named-states.ts'
import { operatorRoutine } from '../scenarios/operator-routine.ts'
import { addedOutages } from '../scenarios/outages.ts'
import { interruptedDeliveries, interruptedResets } from '../scenarios/queues.ts'
import { randomFaults } from '../scenarios/random-faults.ts'
import { rarePaths } from '../scenarios/rare-paths.ts'
import { repeatedRecoveries } from '../scenarios/recoveries.ts'
import { scenarios } from '../scenarios/table.ts'
import { lateVerifications, transactionVersions } from '../scenarios/transactions.ts'
import { partitionMoves } from '../scenarios/undone-changes.ts'
import { type Chain, delayedBy } from './chain.ts'
import type { Scenario } from './scenario.ts'
import { type FaultScope, faultScopeOf } from './scope.ts'
import { drawStartMs } from './times.ts'

const styles = [
  { draw: focused, weight: 18 },
  { draw: storm, weight: 11 },
  { draw: quiet, weight: 2 },
  { draw: () => [], weight: 1 },
]

/** The most rounds of a focused plan. */
const ROUNDS_MAX = 16

export interface ChainOptions {
  /** The APIs that the plan's services call. Default: it has no services. */
  readonly serviceApis?: readonly Api[]
  /** The scenarios of the plan's theme. Default: it has no theme, and its style is drawn. */
  readonly tour?: readonly Scenario[] | undefined
}

export function drawChains(choose: Chooser, draft: Draft, { serviceApis, tour = [] }: ChainOptions): readonly Chain[] {
  const scope = faultScopeOf(choose, draft, serviceApis)
  const suitable = tour.filter(({ weight }) => weight(scope) > 0)
  const chains =
    suitable.length > 0
      ? toured(choose, scope, suitable)
      : choose.weighted('style', styles, ({ weight }) => weight).draw(choose, scope)
  const hasOperator = chains.length > 1 && serviceApis === undefined
  const moves = partitionMoves(choose.within('moves'), scope)
  if (!hasOperator) return [...chains, ...moves]
  return [
    ...chains,
    ...moves,
    ...addedOutages(choose.within('outages'), scope),
    ...operatorRoutine(choose.within('operator'), scope),
    ...rarePaths(choose.within('rare'), scope),
    ...repeatedRecoveries(choose.within('recoveries'), scope),
    ...lateVerifications(choose.within('verifications'), scope),
    ...transactionVersions(choose.within('versions'), scope),
    ...interruptedDeliveries(choose.within('deliveries'), scope),
    ...damageAtRest(choose.within('damage'), scope),
    ...scannedFiles(choose.within('scanner'), scope),
    ...interruptedResets(choose.within('resets'), scope),
  ]
}

/** If the run is too short for the whole tour, consecutive seeds take different parts of it. */
function toured(choose: Chooser, scope: FaultScope, tour: readonly Scenario[]): readonly Chain[] {
  const { seed, lastMs } = scope.draft
  const first = rotatingChooserOf(seed, 'tour').between('first', 0, tour.length - 1)
  // A round starts when the faults of the one before are over, but not necessarily the recovery from them.
  const stepMs = ({ roundMs }: Scenario): number => roundMs >> 1
  const chosen: Scenario[] = []
  for (let totalMs = 0; totalMs < lastMs || chosen.length === 0; totalMs += stepMs(chosen.at(-1)!)) {
    chosen.push(tour[(first + chosen.length) % tour.length]!)
  }
  let atMs = choose.between('start', 0, lastMs >> 5)
  return choose.shuffled('order', chosen).map((scenario, index) => {
    const chain = drawRound(choose.within(index), scope, scenario, atMs)
    atMs += stepMs(scenario)
    return chain
  })
}

function focused(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const chosen = choose.several('scenarios', 2, 4, (each) => drawScenario(each, scope))
  const chains: Chain[] = []
  const { lastMs } = scope.draft
  // Short rounds are spread out, so that they do not all come before the first records.
  const stepMsMin = Math.ceil(lastMs / ROUNDS_MAX)
  let atMs = drawStartMs(choose, scope) >> 3
  do {
    const round = choose.within(chains.length)
    const scenario = round.pick('scenario', chosen)
    const { roundMs } = scenario
    chains.push(drawRound(round, scope, scenario, atMs))
    atMs += Math.max(stepMsMin, round.between('step', roundMs >> 1, roundMs))
  } while (atMs < lastMs)
  return chains
}

function storm(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const atRandomTime = (each: Chooser, scenario: Scenario) => drawRound(each, scope, scenario, drawStartMs(each, scope))
  return [
    ...choose.several('random', 1, 6, (each) => atRandomTime(each, randomFaults)),
    ...choose.several('scenarios', 2, 9, (each) => atRandomTime(each, drawScenario(each, scope))),
  ]
}

function quiet(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const scenario = faultsInStates.weight(scope) > 0 ? faultsInStates : randomFaults
  return [drawRound(choose, scope, scenario, drawStartMs(choose, scope) >> 1)]
}

function drawRound(choose: Chooser, scope: FaultScope, { draw }: Scenario, startMs: number): Chain {
  return delayedBy(startMs, draw(choose, { ...scope, startMs }))
}

function drawScenario(choose: Chooser, scope: FaultScope): Scenario {
  return choose.weighted('scenario', scenarios, ({ weight }) => weight(scope))
}
