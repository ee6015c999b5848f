/**
 * Runs an application without faults, to learn what must come out and where faults can strike. The reference is serial: one instance
 * gets one input at a time. What goes wrong only in a concurrent run is a race, which the cells then report.
 */

import { CAN_BE_SIMULATED } from '../../../sim/facts/violation.ts'
import type { Plan } from '../../../sim/plan/plan.ts'
import type { RunResult } from '../../../sim/run/verdict.ts'
import { type CompareOptions, isDeadLetters } from '../../judge/comparison/compare-options.ts'
import { expectationOf } from '../../judge/comparison/expectation.ts'
import { covers, stillUnjudged } from '../../judge/comparison/unjudged.ts'
import { writersIn } from '../../judge/findings/damage.ts'
import type { Outcome, Place } from '../../judge/outcome/outcome.ts'
import { type StepHealth, stepHealthOf } from '../../judge/sites/step-health.ts'
import { ApplicationError, NotTested } from '../application-error.ts'
import type { Simulation } from '../definition.ts'
import type { FeedOptions } from '../inputs/feeder.ts'
import { busyFor, healthyPlan } from '../plans/application-plan.ts'
import type { ApplicationProfile } from '../plans/profile.ts'
import type { Sites } from '../plans/sites.ts'
import type { Baseline, Observed, RunComparison } from './comparison.ts'
import { deadEnds } from './dead-ends.ts'
import { compareOptionsOf } from './search-limits.ts'

export interface Learned {
  readonly baseline: Baseline
  readonly sites: Sites
  /** The outcome of a backlog without a fault, in a run that lasts this much longer. Undefined if that run is not healthy. */
  backlogAfter(moreMs: number): Promise<Outcome | undefined>
  /** How the serial runs were made. */
  readonly serial: RunManner
}

/** How a run differs from what its plan says. */
export interface RunManner {
  readonly feeding?: FeedOptions
  /** The processes of which only one instance runs, whatever their `count` is. */
  readonly alone?: readonly string[]
}

export interface UnjudgedRun {
  readonly result: RunResult
  readonly comparison: RunComparison
}

export type RunUnjudged = (plan: Plan, manner?: RunManner) => Promise<UnjudgedRun>

/** The healthy runs have ended well, but their outcomes give nothing to compare with. */
export class NothingExpected extends NotTested {}

/** Times that are rounded to a minute differ too. */
const DELAY_MS = 70_000
const ofBacklog: RunManner = { feeding: { pace: 'at-once', isImmediate: true } }

/** `profile` must wait long before a run counts as idle. @throws {ApplicationError} if a comparison would test nothing */
export async function learn(
  simulation: Simulation<unknown>,
  profile: ApplicationProfile,
  run: RunUnjudged,
): Promise<Learned> {
  const { inputs = {} } = simulation
  const options = compareOptionsOf(simulation)
  const { base, first, atOnce, serial, runs } = await healthyRuns(profile, Object.keys(inputs).length > 0, run)
  const { steps, requests, dependencies } = base.comparison.sites()
  const health = healthOf(runs, simulation, options)
  const hasParked = ({ outcome }: Observed) =>
    outcome.places.some((place) => isDeadLetters(place, options) && place.items.length > 0)
  // An input that is parked only in another order or in a race is no mistake of the sample.
  const expectation = expectationOf(
    runs.filter((each) => each.variation === undefined || !hasParked(each)),
    options,
  )
  // A service may use Kafka only later than these runs have lasted.
  if (health.notTested !== undefined && runs[0]!.usesKafka) throw new NotTested(health.notTested)
  if (typeof expectation === 'string') throw new NothingExpected(expectation)
  if (steps.length === 0)
    throw new NotTested('no process that faults may target takes a step; remove `faults: false` from the service')
  if (health.notTested !== undefined) throw new NothingExpected(health.notTested)
  const { masked, doubts, unjudged } = expectation.scope
  const unread = runs.flatMap(({ outcome }) => [...outcome.unjudged, ...outcome.transient])
  const ends = deadEnds(runs[0]!.tallies, simulation)
  const scope = {
    ...expectation.scope,
    masked: [...masked, ...runs[0]!.outcome.omitted],
    doubts: [...doubts, ...health.warnings, ...ends.warnings],
    unjudged: stillUnjudged([...unjudged, ...health.unjudged, ...unread, ...ends.unjudged], options),
  }
  const { steps: serialSteps, gaps } = first.comparison.sites()
  const trail = first.comparison.steps()
  const ofSerial = new Map(serialSteps.map((step) => [step.site, step.first]))
  const ofBatches = new Map(atOnce?.comparison.sites().steps.map((step) => [step.site, step.first]))
  const outcomeOf = (each: UnjudgedRun) => (isHealthy(each) ? each.comparison.observed!.outcome : undefined)
  const backlogs = new Map([[0, Promise.resolve(outcomeOf(base))]])
  const longer = (moreMs: number) => healthyPlan('base', { ...profile, timerMs: (profile.timerMs ?? 0) + moreMs })
  return {
    serial,
    backlogAfter: (moreMs) =>
      backlogs.getOrInsertComputed(moreMs, () => run(longer(moreMs), ofBacklog).then(outcomeOf)),
    baseline: {
      expectation: { ...expectation, scope },
      commitsAll: runs.every(({ commitsAll }) => commitsAll),
      keepsConsuming: runs.every(({ keepsConsuming }) => keepsConsuming),
      knownSites: new Set(base.comparison.tallies.all.map(({ site }) => site)),
      steps: trail,
      writers: writersIn(trail),
      sharedTopics: runs.flatMap(({ outcome }) => outcome.sharedTopics),
    },
    sites: {
      steps: steps.map((step) => ({
        ...step,
        first: ofSerial.get(step.site) ?? step.first,
        atOnce: ofBatches.get(step.site),
      })),
      gaps,
      requests,
      dependencies,
      fedTopics: Object.keys(inputs).filter((name) => !name.includes(' ')),
      ignored: options.ignore ?? [],
      outageMs: options.outageMs,
      backlog: base.comparison.isRepeatable ? options.backlog : 0,
    },
  }
}

/** The cells are based on the run `base`. `runs` begins with two serial ones, of which the second lasts longer. */
async function healthyRuns(profile: ApplicationProfile, isFed: boolean, run: RunUnjudged) {
  const hasBacklog = profile.backlog !== undefined
  const base = await run(healthyPlan('base', profile), hasBacklog ? ofBacklog : {})
  const refusal = base.result.violations.find(({ invariant }) => invariant === CAN_BE_SIMULATED)
  if (refusal !== undefined) throw new ApplicationError(refusal.message)
  const feeding = { pace: 'serial', tailMs: profile.busyMs } as const
  let alone = base.comparison.replicated()
  let first = await run(healthyPlan('serial', profile), { feeding, alone })
  // The instances may need each other.
  if (alone.length > 0 && !isHealthy(first)) {
    alone = []
    first = await run(healthyPlan('serial', profile), { feeding })
  }
  const longer = busyFor(profile, Math.max(DELAY_MS, profile.busyMs))
  const later = { ...feeding, delayMs: DELAY_MS + (profile.timerMs ?? 0), tailMs: longer.busyMs - DELAY_MS }
  // Runs with a backlog are costly, so one of them varies both the time and the order.
  const second = await run(healthyPlan('later', longer), { feeding: { ...later, isReversed: hasBacklog }, alone })
  const runs = [observedIn(first), observedIn(second)]
  if (!hasBacklog) {
    // The order of a user's own input varies only with the cluster.
    const plan = healthyPlan(isFed ? 'reversed' : 'spread', profile)
    const order = await run(plan, { feeding: { ...feeding, isReversed: true }, alone })
    if (isHealthy(order)) runs.push({ ...observedIn(order), variation: 'order' })
  }
  const batches =
    isFed && !hasBacklog ? [await run(healthyPlan('batches', profile), { feeding: { pace: 'at-once' }, alone })] : []
  for (const each of [base, ...batches].filter(isHealthy)) runs.push({ ...observedIn(each), variation: 'batches' })
  return { base, first, atOnce: (hasBacklog ? [base] : batches).find(isHealthy), serial: { feeding, alone }, runs }
}

function isHealthy({ result, comparison: { observed } }: UnjudgedRun): boolean {
  return result.violations.length === 0 && observed !== undefined && observed.trouble === undefined
}

/** @throws {ApplicationError} if the run is not healthy */
function observedIn({ result, comparison: { observed } }: UnjudgedRun): Observed {
  const [violation] = result.violations
  if (violation?.invariant === CAN_BE_SIMULATED) throw new ApplicationError(violation.message)
  if (violation !== undefined)
    throw new NotTested(
      `"${violation.invariant}" fails without any fault: ${violation.message}; without \`compare\`, samsa shows that run`,
    )
  if (observed === undefined)
    throw new NotTested('without any fault, a table stays locked; end the transaction that locks it')
  checkHealthy(observed)
  return observed
}

function healthOf(
  runs: readonly Observed[],
  { databases = {}, processes = {} }: Simulation<unknown>,
  { ignore = [] }: CompareOptions,
): StepHealth {
  const [{ tallies, usesKafka, hasRenamedIds, before, outcome }, longer] = runs as [Observed, Observed]
  const totals = new Map(longer.tallies.map(({ site, total }) => [site, total]))
  const contentOf = (database: string, places: readonly Place[]) =>
    places
      .filter(({ kind, name }) => (kind === 'table' || kind === 'keys') && name.startsWith(`${database}.`))
      .flatMap(({ items }) => items.map((item) => [...item].join()))
      .join()
  return stepHealthOf({
    usesKafka,
    renamingOption: hasRenamedIds ? 'samples: { renameIds: […] }' : undefined,
    tallies: tallies.map((tally) => {
      const isLeftOut = processes[tally.process]?.faults === false || ignore.some((entry) => covers(entry, tally.place))
      return { ...tally, isBackground: (totals.get(tally.site) ?? 0) > tally.total, ...(isLeftOut && { attempts: 0 }) }
    }),
    changedDatabases: Object.keys(databases).filter(
      (name) => contentOf(name, before) !== contentOf(name, outcome.places),
    ),
  })
}

/** @throws {ApplicationError} */
export function checkHealthy(observed: Observed | undefined): void {
  if (observed?.trouble !== undefined) throw new NotTested(`without any fault, ${observed.trouble}`)
}
