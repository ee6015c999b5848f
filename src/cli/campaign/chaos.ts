/**
 * `samsa chaos`: runs a campaign or one shard of it, writes its report, and explains the first failure.
 *
 * The result goes to standard output, and progress to standard error.
 */

import { runCampaign } from '../../campaign/campaign.ts'
import type { CampaignTotals } from '../../campaign/campaign-fold.ts'
import { investigate } from '../../campaign/investigate.ts'
import { realSimulator } from '../../campaign/real-simulator.ts'
import { FAILURE_FILES } from '../../campaign/report/campaign-files.ts'
import { chaosJson } from '../../campaign/report/chaos-json.ts'
import { cellsFrom, chosenSeeds, isChosen, SEEDS_DEFAULT, seedsByDefault } from '../../campaign/seed-choice.ts'
import { type SeedRange, type Shard, seedsOfShard } from '../../campaign/shards.ts'
import { applicationChoiceOf, applicationOf, type PlanChoice, type Simulator } from '../../campaign/simulator.ts'
import { openWorkPool, simulatorIn } from '../../campaign/workers/open-work-pool.ts'
import type { WorkPool } from '../../campaign/workers/work-pool.ts'
import { counted, duration } from '../../render/figures.ts'
import type { ChaosReport, Provenance } from '../../sim/report/chaos-report.ts'
import { wrongUsage } from '../command-error.ts'
import type { ExitCode } from '../exit-codes.ts'
import { knownMutant } from '../known-mutant.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { Interruption } from '../process/interruption.ts'
import type { FindingOptions } from '../service/options.ts'
import { checkSimulated, rehearsed } from './application/application-option.ts'
import { Explanations } from './application/explanations.ts'
import { chaosReport, shrunkFailure } from './chaos-report.ts'
import { type PlanOptions, seedOptions, topologyOf } from './plan-options.ts'
import { startProgress } from './progress.ts'
import { annotate, exitCodeOf, type OutputOptions, print, publish, reportFolder } from './publish.ts'
import { SHARD_SEEDS_MAX, withShard } from './shard-file.ts'

export interface ChaosOptions extends PlanOptions, OutputOptions, FindingOptions {
  /** Default 200, or as many as `minutes` allow. With `shard`, the seeds of all shards together. */
  readonly seeds?: number
  readonly from: number
  readonly jobs: number
  readonly minutes?: number
  readonly mutant?: string
  readonly twice?: boolean
  readonly shard?: Shard
  /** Tries every cell of an application, however few seeds or minutes are given. */
  readonly complete?: boolean
  /** The same, and anything unjudged fails too. Shards split the cells among them. */
  readonly strict?: boolean
}

/** A campaign that has ended. */
interface FinishedCampaign {
  readonly report: ChaosReport
  readonly totals: CampaignTotals
  readonly topology: PlanChoice | undefined
  /** The seed whose finding was printed when it failed. */
  readonly printedSeed: number | undefined
}

/** Runs the command and returns its exit code. */
export async function chaos(options: ChaosOptions, provenance: Provenance): Promise<ExitCode> {
  if (options.shard !== undefined) return await runShard(options, options.shard, provenance)
  const { mutant, outputs } = prepare(options)
  const { report, printedSeed } = await campaignReport(options, mutant, provenance)
  await publish(report, chaosJson(report), { ...options, printedSeed }, outputs)
  annotate(report)
  return outputs.exitCode(exitCodeOf(report, options.complete))
}

/** A shard writes no annotations, because `samsa merge` writes one for each cause. */
async function runShard(options: ChaosOptions, shard: Shard, provenance: Provenance): Promise<ExitCode> {
  const given = seedsOfAllShards(options, shard)
  const own = { ...options, ...seedsOfShard(given, shard) }
  const { mutant, outputs } = prepare(own)
  const runHashes: string[] = []
  const { report, totals, topology, whole, printedSeed } = await withPlans(own, mutant, async (pool, topology) => {
    const whole = {
      ...given,
      seeds: Math.max(given.seeds, options.strict ? cellsFrom(given.from, applicationOf(topology)?.search) : 0),
    }
    const chosen = {
      ...options,
      ...seedsOfShard(whole, shard),
      whole,
      topology,
      onRunHash: (hash: string) => runHashes.push(hash),
    }
    return { ...(await campaignIn(pool, chosen, mutant, provenance)), whole }
  })
  const { twice, wallMs, wasInterrupted, shrunk, furtherShrunk } = report
  const campaign = { ...whole, mutant, topology, twice }
  const result = { ...shard, campaign, totals, runHashes, wallMs, wasInterrupted, shrunk, furtherShrunk }
  await publish(report, withShard(chaosJson(report), result), { ...options, printedSeed }, outputs)
  return outputs.exitCode(exitCodeOf(report))
}

function seedsOfAllShards(
  { from, seeds = SEEDS_DEFAULT, minutes, time, only, complete }: ChaosOptions,
  { count }: Shard,
): SeedRange {
  if (complete === true)
    throw wrongUsage('--shard and --complete cannot be combined; give --strict to each shard and to samsa merge')
  if (only !== undefined) throw wrongUsage('--shard and --only cannot be combined with --app; run the ids in one job')
  if ((minutes ?? time) !== undefined) {
    throw wrongUsage(
      `--shard and ${minutes === undefined ? '--time' : '--minutes'} cannot be combined, because the seeds would depend on the speed of each machine; give --seeds instead`,
    )
  }
  if (seeds < count) {
    throw wrongUsage(`${counted(seeds, 'seed')} cannot be split into ${count} shards; give more seeds or fewer shards`)
  }
  if (seeds > count * SHARD_SEEDS_MAX) {
    throw wrongUsage(`a shard runs at most ${counted(SHARD_SEEDS_MAX, 'seed')}; give fewer seeds or more shards`)
  }
  return { from, seeds }
}

/** Checks the options and introduces the mutant. Its name is null for the correct broker. */
function prepare(options: ChaosOptions): { readonly mutant: string | null; readonly outputs: Outputs } {
  const { app: application, from, seeds = SEEDS_DEFAULT } = options
  const known = options.mutant === undefined ? undefined : knownMutant(options.mutant)
  const mutant = known?.name ?? null
  // A campaign that ends early gets another folder beside this one.
  const defaultReport = reportFolder({}, { mutant, application, from, seeds })
  const outputs = prepareOutputs(options, { defaultReport, reportParts: FAILURE_FILES })
  if (known !== undefined) print(`The planted bug: ${known.story} (${known.source})`)
  return { mutant, outputs }
}

/** Runs the campaign and shrinks its first failure. Prints only the header, progress and an application's first finding. */
export function campaignReport(
  options: ChaosOptions,
  mutant: string | null,
  provenance: Provenance,
): Promise<FinishedCampaign> {
  return withPlans(options, mutant, (pool, topology) =>
    campaignIn(pool, { ...options, topology, onRunHash: () => undefined }, mutant, provenance),
  )
}

/** Opens the workers, and chooses the plans. */
async function withPlans<T>(
  options: ChaosOptions,
  mutant: string | null,
  work: (pool: WorkPool, topology: PlanChoice | undefined) => Promise<T>,
): Promise<T> {
  const { app, jobs, only } = options
  // Each worker makes its own healthy runs, which cost more than a cell.
  const seeds = isChosen(undefined, only) ? (options.seeds ?? jobs) : 1
  const pool = openWorkPool(Math.min(jobs, seeds))
  try {
    // A mutant runs in the topology in which it shows, unless the options override that.
    const topology =
      app === undefined
        ? topologyOf(options, mutant === null ? undefined : knownMutant(mutant).topology)
        : await rehearsed(app, options, pool, print)
    return await work(pool, topology)
  } finally {
    await pool.close()
  }
}

type ChosenCampaign = ChaosOptions & Pick<Bounds, 'topology' | 'onRunHash'> & { readonly whole?: SeedRange }

async function campaignIn(
  pool: WorkPool,
  options: ChosenCampaign,
  mutant: string | null,
  provenance: Provenance,
): Promise<FinishedCampaign> {
  const bounds = boundsOf(options.only === undefined ? options : { ...options, jobs: pool.jobs }, mutant)
  const { from, twice, topology } = bounds
  const choice = applicationChoiceOf(topology)
  const interruption = new Interruption(undefined, { repeatMs: 50 })
  const simulator = simulatorIn(pool)
  const explanations = choice && new Explanations({ choice, mutant, simulator, interruption })
  const startedMs = performance.now()
  print(headerLines(options, bounds, mutant).join(bounds.isQuiet ? ' ' : '\n'))
  try {
    const totals = await runSeeds(pool, bounds, { mutant, interruption, explanations })
    for (const { seed, violations } of totals.failures) checkSimulated(violations[0]!, `in seed ${seed}, `)
    const wallMs = performance.now() - startedMs
    const folder = reportFolder(options, { mutant, application: choice?.application.file, from, seeds: totals.seeds })
    const explained = await (explanations?.ofEachCause(totals.failures) ??
      shrinkFirst(simulator, totals, { mutant, topology }, interruption))
    const [shrunk, ...furtherShrunk] = explained.map((each, rank) => shrunkFailure(each.seed, each, folder, rank))
    const report = chaosReport({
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
      ...(choice && { furtherShrunk }),
      strictFor: options.strict ? (options.shard === undefined ? 'all' : 'shard') : undefined,
      simulator: realSimulator(),
    })
    return { report, totals, topology, printedSeed: explanations?.printedSeed }
  } finally {
    interruption.dispose()
  }
}

function boundsOf(options: ChosenCampaign, mutant: string | null): Bounds {
  const { from, jobs, twice = false, minutes, time, only, app, topology, onRunHash } = options
  const search = applicationOf(topology)?.search
  // A user who gives a number of seeds or minutes wants to know how often the bug shows.
  const untilFailure = (mutant ?? app) !== undefined && (search ?? options.seeds ?? minutes) === undefined
  const timeMs = minutes === undefined ? time : Math.min(minutes * 60_000, time ?? Number.POSITIVE_INFINITY)
  const isQuiet = app !== undefined && !options.verbose
  const common = { jobs, timeMs, twice, topology, untilFailure, isQuiet, onRunHash }
  if (only !== undefined) {
    const chosen = chosenSeeds(only, search, options)
    return { ...common, ...chosen, seedsMin: chosen.seeds }
  }
  const needsAll = options.complete || (options.strict && options.shard === undefined)
  const seedsMin = needsAll ? cellsFrom(from, search) : 0
  const byDefault = minutes === undefined ? seedsByDefault(from, search) : undefined
  const seeds = options.seeds === undefined ? byDefault : Math.max(options.seeds, seedsMin)
  return { ...common, from, seeds, seedsMin: Math.max(seedsMin, time === undefined ? 0 : 1) }
}

function headerLines({ shard, whole, only }: ChosenCampaign, bounds: Bounds, mutant: string | null): readonly string[] {
  const { file, search } = applicationOf(bounds.topology) ?? {}
  const subject = file ?? `${mutant ?? 'no planted bug'}${seedOptions(bounds.topology)}`
  if (only !== undefined) return [`Only ${only.join(', ')}: ${described(bounds)}, ${subject}.`]
  const cells =
    search && `Seeds 1 to ${search.cells.length} try each fault at each of ${counted(search.sites.length, 'site')}.`
  return [
    ...(shard && whole
      ? [`Shard ${shard.index}/${shard.count} of ${counted(whole.seeds, 'seed')} from ${whole.from}.`]
      : []),
    `Seeds from ${bounds.from}, ${described(bounds)}, ${subject}.`,
    ...(cells === undefined ? [] : [`${cells} Later ones mix faults at random.`]),
  ]
}

type Bounds = Pick<ChaosOptions, 'from' | 'jobs'> & {
  readonly timeMs: number | undefined
  /** Whether progress leaves no lines behind. */
  readonly isQuiet: boolean
  readonly twice: boolean
  readonly seeds: number | undefined
  /** No time limit ends the campaign before this many seeds. */
  readonly seedsMin: number
  readonly topology: PlanChoice | undefined
  readonly untilFailure: boolean
  readonly onRunHash: (hash: string) => void
}

interface Running {
  readonly mutant: string | null
  readonly interruption: Interruption
  readonly explanations: Explanations | undefined
}

async function runSeeds(
  pool: WorkPool,
  bounds: Bounds,
  { mutant, interruption, explanations }: Running,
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
      seeds: seeds ?? Number.MAX_SAFE_INTEGER,
      mutant,
      topology,
      twice,
      untilFailure,
      onRunHash,
      pool,
      nowMs,
      shouldStop: () => interruption.wasAsked || (nowMs() >= deadlineMs && done >= seedsMin),
      reportEarly: explanations && ((settled) => explanations.printFirst(settled, progress)),
      onProgress: (state) => {
        done = state.seeds
        progress.update(state)
      },
    })
  } finally {
    progress.stop()
  }
}

/** Shrinks the broker's first failure whose run came to an end, if there is one. */
async function shrinkFirst(
  simulator: Simulator,
  { failures }: CampaignTotals,
  { mutant, topology }: { readonly mutant: string | null; readonly topology: PlanChoice | undefined },
  interruption: Interruption,
) {
  const first = failures.find(({ hash }) => hash !== undefined)
  if (first === undefined) return []
  const { seed, violations } = first
  process.stderr.write(`Seed ${seed} failed; shrinking its plan.\n`)
  const plan = simulator.plan(seed, mutant, topology)
  return [
    { ...(await investigate(plan, violations[0]!, simulator, { shouldStop: () => interruption.wasAsked })), seed },
  ]
}

function described({ seeds, timeMs, twice, jobs, untilFailure }: Bounds): string {
  const parts = [seeds === undefined ? 'as many as time allows' : counted(seeds, 'seed')]
  if (untilFailure) parts.push('stopping at the first failure')
  if (timeMs !== undefined) parts.push(`at most ${duration(timeMs)}`)
  if (twice) parts.push('each twice')
  return [...parts, counted(jobs, 'job')].join(', ')
}
