/** Runs an application three times without faults, to learn what must come out and where faults can strike. */

import type { Plan } from '../../../sim/plan/plan.ts'
import type { RunResult } from '../../../sim/run/verdict.ts'
import { busyFor, healthyPlans } from '../../../sim/swarm/application/application-plan.ts'
import { cellsOf } from '../../../sim/swarm/application/cells.ts'
import type { ApplicationProfile, SiteSearch } from '../../../sim/swarm/application/profile.ts'
import { expectationOf } from '../../../verdicts/judge/expectation.ts'
import { ApplicationError, CAN_BE_SIMULATED } from '../application-error.ts'
import type { Simulation } from '../definition.ts'
import type { FeedOptions } from '../inputs/feeder.ts'
import type { Baseline, Observed } from './comparison.ts'

export interface Learned {
  readonly baseline: Baseline
  /** Returns the cells. They depend on the session timeout, which the profile has. */
  searchFor(profile: ApplicationProfile): SiteSearch
}

export type RunHealthy = (
  plan: Plan,
  feeding: FeedOptions,
) => Promise<{ readonly result: RunResult; readonly observed: Observed | undefined }>

/** The healthy runs have ended well, but their outcomes give nothing to compare with. */
export class NothingExpected extends ApplicationError {}

/** Times that are rounded to a minute differ too, and so do batches, and the ids that follow the order of the inputs. */
const feedings: readonly FeedOptions[] = [{}, { isReversed: true, isAtOnce: true }, { delayMs: 70_000 }]

/** `profile` must wait long before a run counts as idle. @throws {ApplicationError} if a comparison would test nothing */
export async function learn(
  simulation: Simulation<unknown>,
  profile: ApplicationProfile,
  run: RunHealthy,
): Promise<Learned> {
  const { compare, inputs = {} } = simulation
  const options = typeof compare === 'object' ? compare : {}
  const runs: Observed[] = []
  for (const [index, plan] of healthyPlans(profile).entries()) {
    const feeding = feedings[index]!
    const application = busyFor(
      plan.application!,
      feeding.delayMs === undefined ? 0 : Math.max(feeding.delayMs, profile.busyMs),
    )
    const { result, observed } = await run({ ...plan, application }, feeding)
    const [violation] = result.violations
    if (violation?.invariant === CAN_BE_SIMULATED) throw new ApplicationError(violation.message)
    if (violation !== undefined)
      throw notTested(
        `"${violation.invariant}" fails without any fault: ${violation.message}; without \`compare\`, samsa shows that run`,
      )
    if (observed === undefined)
      throw notTested('without any fault, a table stays locked; end the transaction that locks it')
    checkHealthy(observed)
    runs.push(observed)
  }
  const expectation = expectationOf(runs, options)
  if (typeof expectation === 'string') throw new NothingExpected(`NOT TESTED: ${expectation}`)
  const [{ sites, outcome }] = runs as [Observed]
  if (sites.steps.length === 0)
    throw notTested('no process that faults may target takes a step; remove `faults: false` from the service')
  const fedTopics = Object.keys(inputs).filter((name) => !name.includes(' '))
  const scope = { ...expectation.scope, masked: [...expectation.scope.masked, ...outcome.omitted] }
  return {
    baseline: {
      expectation,
      commitsAll: runs.every(({ commitsAll }) => commitsAll),
      keepsConsuming: runs.every(({ keepsConsuming }) => keepsConsuming),
    },
    searchFor: (observed) => ({ scope, ...cellsOf({ ...sites, fedTopics, ignored: options.ignore ?? [] }, observed) }),
  }
}

/** @throws {ApplicationError} */
export function checkHealthy(observed: Observed | undefined): void {
  if (observed?.trouble !== undefined) throw notTested(`without any fault, ${observed.trouble}`)
}

function notTested(why: string): ApplicationError {
  return new ApplicationError(`NOT TESTED: ${why}`)
}
