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
import { gravestCauses } from '../../campaign/report/causes.ts'
import { chaosJson } from '../../campaign/report/chaos-json.ts'
import { type SeedRange, type Shard, seedsOfShard } from '../../campaign/shards.ts'
import { applicationOf, type PlanChoice, type Simulator } from '../../campaign/simulator.ts'
import { openWorkPool, simulatorIn } from '../../campaign/workers/open-work-pool.ts'
import type { WorkPool } from '../../campaign/workers/work-pool.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { counted, duration } from '../../render/figures.ts'
import type { ChaosReport, Provenance, ShrunkFailure } from '../../sim/report/chaos-report.ts'
import { wrongUsage } from '../command-error.ts'
import type { ExitCode } from '../exit-codes.ts'
import { knownMutant } from '../known-mutant.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { Interruption } from '../process/interruption.ts'
import { checkSimulated, rehearsed } from './application/application-option.ts'
import { chaosReport, furtherFailure, shrunkFailure } from './chaos-report.ts'
import { type PlanOptions, seedOptions, topologyOf } from './plan-options.ts'
import { startProgress } from './progress.ts'
import { annotate, exitCodeOf, type OutputOptions, print, publish, reportFolder } from './publish.ts'
import { SHARD_SEEDS_MAX, withShard } from './shard-file.ts'

export interface ChaosOptions extends PlanOptions, OutputOptions {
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
}

const SEEDS_DEFAULT = 200
/** How many seeds with random faults follow the cells by default. */
const MIXTURES_DEFAULT = 50
/** The causes beyond this many get no story. */
const STORIES_MAX = 10
/** A cell has one or two faults, so shrinking gains little. */
const CELL_SHRINK_EVENTS = 50_000

/** Runs the command and returns its exit code. */
export async function chaos(options: ChaosOptions, provenance: Provenance): Promise<ExitCode> {
  if (options.shard !== undefined) return await runShard(options, options.shard, provenance)
  const { mutant, outputs } = prepare(options)
  const { report } = await campaignReport(options, mutant, provenance)
  await publish(report, chaosJson(report), options, outputs)
  annotate(report)
  return outputs.exitCode(exitCodeOf(report, options.complete))
}

/** A shard writes no annotations, because `samsa merge` writes one for each cause. */
async function runShard(options: ChaosOptions, shard: Shard, provenance: Provenance): Promise<ExitCode> {
  const given = seedsOfAllShards(options, shard)
  const own = { ...options, ...seedsOfShard(given, shard) }
  const { mutant, outputs } = prepare(own)
  const runHashes: string[] = []
  const { report, totals, topology, whole } = await withPlans(own, mutant, async (pool, topology) => {
    const whole = { ...given, seeds: Math.max(given.seeds, options.strict ? cellsFrom(given.from, topology) : 0) }
    print(`Shard ${shard.index}/${shard.count} of ${counted(whole.seeds, 'seed')} from ${whole.from}.`)
    const chosen = {
      ...options,
      ...seedsOfShard(whole, shard),
      topology,
      onRunHash: (hash: string) => runHashes.push(hash),
    }
    return { ...(await campaignIn(pool, chosen, mutant, provenance)), whole }
  })
  const { twice, wallMs, wasInterrupted, shrunk, furtherShrunk } = report
  const campaign = { ...whole, mutant, topology, twice }
  const result = { ...shard, campaign, totals, runHashes, wallMs, wasInterrupted, shrunk, furtherShrunk }
  const file = await publish(report, withShard(chaosJson(report), result), options, outputs)
  print(`For "samsa merge": ${asTyped(file)}`)
  return outputs.exitCode(exitCodeOf(report))
}

function seedsOfAllShards(
  { from, seeds = SEEDS_DEFAULT, minutes, complete }: ChaosOptions,
  { count }: Shard,
): SeedRange {
  if (complete === true)
    throw wrongUsage('--shard and --complete cannot be combined; give --strict to each shard and to samsa merge')
  if (minutes !== undefined) {
    throw wrongUsage(
      '--shard and --minutes cannot be combined, because the seeds would depend on the speed of each machine; give --seeds instead',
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

/** Runs the campaign and shrinks its first failure. Prints only the header and progress. */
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
  const { app, jobs, seeds = jobs } = options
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

/** How many of the seeds from this one on are needed to reach the last cell. */
function cellsFrom(seed: number, topology: PlanChoice | undefined): number {
  const search = applicationOf(topology)?.search
  return search === undefined ? 0 : Math.max(0, search.cells.length - seed + 1)
}

async function campaignIn(
  pool: WorkPool,
  options: ChaosOptions & Pick<Bounds, 'topology' | 'onRunHash'>,
  mutant: string | null,
  provenance: Provenance,
): Promise<FinishedCampaign> {
  const { from, jobs, twice = false, minutes, topology, onRunHash } = options
  const { file: application, search } = applicationOf(topology) ?? {}
  const cells = cellsFrom(from, topology)
  const strictFor = options.strict ? (options.shard === undefined ? 'all' : 'shard') : undefined
  const seedsMin = options.complete === true || strictFor === 'all' ? cells : 0
  const byDefault = search === undefined ? SEEDS_DEFAULT : cells + MIXTURES_DEFAULT
  const seeds =
    options.seeds === undefined ? (minutes === undefined ? byDefault : undefined) : Math.max(options.seeds, seedsMin)
  // A user who gives a number of seeds or minutes wants to know how often the bug shows.
  const untilFailure =
    (mutant ?? application) !== undefined &&
    search === undefined &&
    options.seeds === undefined &&
    minutes === undefined
  const bounds = { from, jobs, minutes, twice, seeds, seedsMin, topology, untilFailure, onRunHash }
  const interruption = new Interruption(undefined, { repeatMs: 50 })
  const startedMs = performance.now()
  print(
    `Seeds from ${from}, ${described(bounds)}, ${application ?? `${mutant ?? 'no planted bug'}${seedOptions(topology)}`}.`,
  )
  if (search !== undefined)
    print(
      `Seeds 1 to ${search.cells.length} try each fault at each of ${counted(search.sites.length, 'site')}. Later ones mix faults at random.`,
    )
  try {
    const totals = await runSeeds(pool, bounds, mutant, interruption)
    for (const { seed, violations } of totals.failures) checkSimulated(violations[0]!, `in seed ${seed}, `)
    const wallMs = performance.now() - startedMs
    const folder = reportFolder(options, { mutant, application, from, seeds: totals.seeds })
    const [shrunk, ...furtherShrunk] = await shrinkFailures(
      simulatorIn(pool),
      totals,
      { mutant, topology },
      folder,
      interruption,
    )
    const wasInterrupted = interruption.wasAsked
    const parts = {
      totals,
      mutant,
      topology,
      seedOptions: seedOptions(topology),
      from,
      twice,
      wallMs,
      wasInterrupted,
      provenance,
      shrunk,
      ...(search && { furtherShrunk }),
    }
    return { report: chaosReport({ ...parts, strictFor, simulator: realSimulator() }), totals, topology }
  } finally {
    interruption.dispose()
  }
}

type Bounds = Pick<ChaosOptions, 'from' | 'jobs'> & {
  readonly minutes: number | undefined
  readonly twice: boolean
  readonly seeds: number | undefined
  /** No time limit ends the campaign before this many seeds. */
  readonly seedsMin: number
  readonly topology: PlanChoice | undefined
  readonly untilFailure: boolean
  readonly onRunHash: (hash: string) => void
}

async function runSeeds(
  pool: WorkPool,
  bounds: Bounds,
  mutant: string | null,
  interruption: Interruption,
): Promise<CampaignTotals> {
  const { from, twice, seeds, seedsMin, minutes, topology, untilFailure, onRunHash } = bounds
  const nowMs = () => performance.now()
  const deadlineMs = minutes === undefined ? Number.POSITIVE_INFINITY : nowMs() + minutes * 60_000
  const progress = startProgress({ seeds, stream: process.stderr, nowMs })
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
      onProgress: (state) => {
        done = state.seeds
        progress.update(state)
      },
    })
  } finally {
    progress.stop()
  }
}

/** Shrinks the first failure whose run came to an end. If there are cells, it shrinks one of each cause, the worst first. */
async function shrinkFailures(
  simulator: Simulator,
  totals: CampaignTotals,
  { mutant, topology }: { readonly mutant: string | null; readonly topology: PlanChoice | undefined },
  folder: string,
  interruption: Interruption,
): Promise<readonly ShrunkFailure[]> {
  const ended = totals.failures.filter(({ hash }) => hash !== undefined)
  const broken = ended.map(({ seed, violations }) => ({ seed, mutant, violation: violations[0]!, plan: null }))
  const candidates = applicationOf(topology)?.search === undefined ? broken.slice(0, 1) : broken
  const causes = gravestCauses({
    broken: candidates,
    mutant,
    seedOptions: seedOptions(topology),
    samsa: samsaCommand(),
  })
  const shrunk: ShrunkFailure[] = []
  for (const { seeds, violation, command } of causes.slice(0, STORIES_MAX)) {
    if (shrunk.length > 0 && interruption.wasAsked) break
    const seed = seeds[0]!
    process.stderr.write(`Seed ${seed} failed; shrinking its plan.\n`)
    const plan = simulator.plan(seed, mutant, topology)
    const investigation = await investigate(plan, violation, simulator, {
      ...(plan.application?.cell !== undefined && { eventsMax: CELL_SHRINK_EVENTS }),
      shouldStop: () => interruption.wasAsked,
    })
    shrunk.push(
      shrunk.length === 0
        ? shrunkFailure(seed, investigation, folder)
        : furtherFailure(seed, investigation, command, plan),
    )
  }
  return shrunk
}

function described({ seeds, minutes, twice, jobs, untilFailure }: Bounds): string {
  const parts = [seeds === undefined ? 'as many as time allows' : counted(seeds, 'seed')]
  if (untilFailure) parts.push('stopping at the first failure')
  if (minutes !== undefined) parts.push(`at most ${duration(minutes * 60_000)}`)
  if (twice) parts.push('each twice')
  return [...parts, counted(jobs, 'job')].join(', ')
}
