/** Runs the seeds of a campaign in workers, and investigates its failures. It writes no file but those of a ledger. */

import { runCampaign } from '../../../campaign/campaign.ts'
import type { CampaignTotals } from '../../../campaign/campaign-fold.ts'
import { type Investigation, investigate } from '../../../campaign/investigate.ts'
import { firstOfEachCause, investigateCause } from '../../../campaign/shrink-causes.ts'
import { applicationChoiceOf, type PlanChoice, type Simulator } from '../../../campaign/simulator.ts'
import { causeOf } from '../../../campaign/violation-cause.ts'
import { openWorkPool, simulatorIn } from '../../../campaign/workers/open-work-pool.ts'
import type { WorkPool } from '../../../campaign/workers/work-pool.ts'
import type { WithLedger } from '../../../search/ledger/summary.ts'
import type { ChaosReport, Provenance } from '../../../sim/report/chaos-report.ts'
import type { ShrinkFailureOptions } from '../../../sim/shrink/shrink-failure.ts'
import { ownMutants } from '../../extension-option.ts'
import { knownMutant } from '../../known-mutant.ts'
import { Interruption } from '../../process/interruption.ts'
import { print } from '../../process/standard-output.ts'
import type { Publication } from '../../search/publish.ts'
import { type Shrinking, whileShrinkingPlan } from '../../search/shrinking.ts'
import { checkSimulated } from '../../user-files.ts'
import { chaosReport, shrunkFailure } from '../chaos-report.ts'
import { seedOptions, topologyOf } from '../plan-options.ts'
import { startProgress } from '../progress.ts'
import { chosenBroker, reportFolder } from '../publication.ts'
import type { ChosenSubject, Explained, Explainer } from '../subject.ts'
import { type Bounds, boundsOf, type ChaosOptions, type ChosenCampaign, headerLines } from './bounds.ts'
import { CampaignLedger } from './campaign-ledger.ts'

/** A campaign that has ended. */
interface FinishedCampaign {
  readonly report: ChaosReport & WithLedger
  readonly totals: CampaignTotals
  readonly topology: PlanChoice | undefined
  readonly publication: Publication
}

/** Runs the campaign and shrinks its first failure. Prints only the header, progress and an application's findings. */
export function campaignReport(
  options: ChaosOptions,
  mutant: string | null,
  provenance: Provenance,
): Promise<FinishedCampaign> {
  return withSubject(options, mutant, (pool, subject) =>
    campaignIn(pool, { ...options, subject, onRunHash: () => undefined }, mutant, provenance),
  )
}

/** Opens the workers, and chooses the plans. Only the campaign of an application loads the service tester. */
export async function withSubject<T>(
  options: ChaosOptions,
  mutant: string | null,
  work: (pool: WorkPool, subject: ChosenSubject) => Promise<T>,
): Promise<T> {
  const { app, jobs, seeds = jobs } = options
  if (app !== undefined)
    return await (await import('../../service/simulated/chosen-application.ts')).withApplication(app, options, work)
  await using pool = openWorkPool(Math.min(jobs, seeds))
  // A mutant runs in the topology in which it shows, unless the options override that.
  const own = mutant === null ? undefined : knownMutant(mutant, ownMutants(options)).topology
  return await work(pool, chosenBroker(topologyOf(options, own)))
}

export async function campaignIn(
  pool: WorkPool,
  options: ChosenCampaign,
  mutant: string | null,
  provenance: Provenance,
): Promise<FinishedCampaign> {
  const asked = boundsOf(options.only === undefined ? options : { ...options, jobs: pool.jobs }, mutant)
  const { twice, topology } = asked
  const { subject } = options
  using interruption = new Interruption(undefined, { repeatMs: 50 })
  const simulator = simulatorIn(pool, subject)
  const shrinking = { shrinks: options.shrink ?? true, isQuiet: asked.isQuiet, interruption }
  const explanations = subject.explainer?.({ mutant, simulator, shrinking })
  const campaign = { mutant, topology, twice, pool, interruption, shrinking }
  const state = options.state === undefined ? undefined : await CampaignLedger.open(options.state, campaign)
  const replayed = (await state?.replayEarlier()) ?? { broken: [], explained: [], differences: [] }
  const claimed = await state?.claim(asked, options.isFromGiven ? asked.from : undefined)
  const bounds = { ...asked, from: claimed?.from ?? asked.from }
  const { from } = bounds
  const startedMs = performance.now()
  print(headerLines(options, bounds, mutant).join(bounds.isQuiet ? ' ' : '\n'))
  const totals = await runSeeds(pool, bounds, {
    mutant,
    subject,
    interruption,
    explanations,
    state,
    seedsMax: claimed?.seeds,
  })
  await state?.ledger.release()
  for (const { seed, violations } of totals.failures) checkSimulated(violations[0]!, `in seed ${seed}, `)
  const wallMs = performance.now() - startedMs
  const application = applicationChoiceOf(topology)?.application.file
  const folder = reportFolder(options, { mutant, application, from, seeds: totals.seeds })
  const isByCause = bounds.keepsGoing || state !== undefined
  const explained = await (explanations?.ofEachCause(totals.failures) ??
    (isByCause
      ? shrinkEachCause(simulator, totals, { ...campaign, state }, replayed.explained)
      : shrinkFirst(simulator, totals, campaign)))
  const [shrunk, ...furtherShrunk] = explained.map((each, rank) => shrunkFailure(each.seed, each, folder, rank))
  const ofSeeds = chaosReport({
    totals,
    mutant,
    topology,
    seedOptions: seedOptions(topology),
    from,
    twice,
    wallMs,
    wasInterrupted: interruption.wasAsked,
    provenance,
    shrunk,
    ...((explanations || isByCause) && { furtherShrunk }),
    isShard: options.shard !== undefined,
    allowedGaps: options.allowIncomplete ? (options.complete ? 'unjudged' : 'all') : undefined,
    simulator,
  })
  const broken = [...replayed.broken, ...ofSeeds.broken]
  const differences = [...replayed.differences, ...ofSeeds.differences]
  const report = { ...ofSeeds, broken, differences, ledger: await state?.ledger.summary() }
  return { report, totals, topology, publication: subject.publication(report, options, explanations?.printedSeeds) }
}

interface Running {
  readonly mutant: string | null
  readonly interruption: Interruption
  readonly subject: ChosenSubject
  readonly explanations: Explainer | undefined
  readonly state: CampaignLedger | undefined
  /** The seeds that the ledger has reserved. */
  readonly seedsMax: number | undefined
}

async function runSeeds(
  pool: WorkPool,
  bounds: Bounds,
  { mutant, subject, interruption, explanations, state: ledger, seedsMax = Number.MAX_SAFE_INTEGER }: Running,
): Promise<CampaignTotals> {
  const {
    from,
    twice,
    seeds,
    seedsMin,
    timeMs = Number.POSITIVE_INFINITY,
    isQuiet,
    topology,
    untilFailure,
    onRunHash,
  } = bounds
  const nowMs = () => performance.now()
  const deadlineMs = nowMs() + timeMs
  const progress = startProgress({ seeds, isQuiet, stream: process.stderr, nowMs })
  let done = 0
  try {
    return await runCampaign({
      from,
      seeds: seeds ?? seedsMax,
      mutant,
      topology,
      twice,
      untilFailure,
      keepsGoing: bounds.keepsGoing,
      onRunHash,
      onOutcomes: ledger && ((outcomes) => ledger.count(outcomes)),
      pool,
      sharesRunsWithPrevious: subject.cells?.sharesRunsWithPrevious,
      nowMs,
      shouldStop: () => interruption.wasAsked || (nowMs() >= deadlineMs && done >= seedsMin),
      reportEarly: explanations && ((settled) => explanations.printNew(settled, progress)),
      onProgress: (state) => {
        done = state.seeds
        progress.update(state)
      },
    })
  } finally {
    progress.stop()
  }
}

interface Shrunk extends Pick<Running, 'mutant'>, Pick<Bounds, 'topology'> {
  readonly shrinking: Shrinking
}

async function announced(
  seed: number,
  shrinking: Shrinking,
  investigateSeed: (options: ShrinkFailureOptions) => Promise<Investigation>,
): Promise<Explained> {
  if (shrinking.shrinks) process.stderr.write(`Seed ${seed} failed; shrinking its plan.\n`)
  return { ...(await whileShrinkingPlan(seed, shrinking, investigateSeed)), seed }
}

/** Shrinks the broker's first failure whose run came to an end, if there is one. */
async function shrinkFirst(
  simulator: Simulator,
  { failures }: CampaignTotals,
  { mutant, topology, shrinking }: Shrunk,
) {
  const first = failures.find(({ hash }) => hash !== undefined)
  if (first === undefined) return []
  const { seed, violations } = first
  const plan = simulator.plan(seed, mutant, topology)
  return [await announced(seed, shrinking, (options) => investigate(plan, violations[0]!, simulator, options))]
}

/** Returns the earlier ones too. Those that need no planted bug come first. */
async function shrinkEachCause(
  simulator: Simulator,
  { failures }: CampaignTotals,
  { mutant, topology, shrinking, state }: Shrunk & Pick<Running, 'state'>,
  earlier: readonly Explained[],
): Promise<readonly Explained[]> {
  const all = [...earlier]
  const causes = earlier.map(({ violation }) => causeOf(violation))
  for (const { seed, violations } of firstOfEachCause(failures, causes)) {
    if (shrinking.interruption.wasAsked) break
    const plan = simulator.plan(seed, mutant, topology)
    const explained = await announced(seed, shrinking, (options) =>
      investigateCause(plan, violations[0]!, simulator, options),
    )
    await state?.save(explained)
    all.push(explained)
  }
  return all.sort((a, b) => Number(a.plan.mutant !== null) - Number(b.plan.mutant !== null))
}
