/**
 * `samsa chaos`: runs a campaign, writes its report, and explains the first failure.
 *
 * The result goes to standard output, progress to standard error, and the page to `reports/chaos`.
 */

import { runCampaign } from '../../campaign/campaign.ts'
import type { CampaignTotals } from '../../campaign/campaign-fold.ts'
import { investigate } from '../../campaign/investigate.ts'
import { openWorkPool } from '../../campaign/open-work-pool.ts'
import { CRASHED } from '../../campaign/outcome.ts'
import { realSimulator } from '../../campaign/real-simulator.ts'
import { chaosJson } from '../../reporters/campaign/chaos-json.ts'
import { startProgress } from '../../reporters/campaign/progress.ts'
import { brokenLines, differenceLines, sizeLine, tallyLines, verdictLines } from '../../reporters/campaign/tally.ts'
import type { ChaosReport, Provenance, ShrunkFailure } from '../../reporters/chaos-report.ts'
import { counted } from '../../reporters/figures.ts'
import { storyLines } from '../../reporters/story.ts'
import { type WrittenReport, withoutCharts, writeJson, writeReport } from '../../reporters/write-report.ts'
import type { Topology } from '../../sim/plan/topology.ts'
import { ExitCode, exitCodeFor } from '../exit-codes.ts'
import { Interruption } from '../interruption.ts'
import { knownMutant } from '../known-mutant.ts'
import { checkWritable } from '../option-values.ts'
import { type PlanOptions, seedOptions, topologyOf } from '../plan-options.ts'
import { chaosReport, shrunkFailure } from './chaos-report.ts'

export interface ChaosOptions extends PlanOptions {
  /** Default 200, or as many as `minutes` allow. */
  readonly seeds?: number
  readonly from: number
  readonly jobs: number
  readonly minutes?: number
  readonly mutant?: string
  readonly twice?: boolean
  /** Where to write the result as JSON. */
  readonly json?: string
}

const SEEDS_DEFAULT = 200

/** Runs the command and returns its exit code. */
export async function chaos(options: ChaosOptions, provenance: Provenance): Promise<ExitCode> {
  if (options.json !== undefined) checkWritable(options.json)
  const mutant = options.mutant === undefined ? undefined : knownMutant(options.mutant)
  if (mutant !== undefined) print(`The bug that is put back: ${mutant.story} (${mutant.source})`)
  const { report, folder } = await campaignReport(options, mutant?.name ?? null, provenance)
  if (options.json !== undefined) writeJson(options.json, chaosJson(report))
  const written = await writeReport(folder, [{ title: titleOf(report), report }])
  printReport(report)
  await printPage(written)
  return exitCodeOf(report)
}

/** Runs the campaign and shrinks its first failure. Prints only the header and progress. */
export async function campaignReport(
  options: ChaosOptions,
  mutant: string | null,
  provenance: Provenance,
): Promise<{ readonly report: ChaosReport; readonly folder: string }> {
  const { from, jobs, twice = false, minutes } = options
  // A mutant runs in the topology in which it shows, unless the options override that.
  const topology = topologyOf(options, mutant === null ? undefined : knownMutant(mutant).topology)
  const seeds = options.seeds ?? (minutes === undefined ? SEEDS_DEFAULT : undefined)
  // A user who gives a number of seeds or minutes wants to know how often the mutant is caught.
  const untilFailure = mutant !== null && options.seeds === undefined && minutes === undefined
  const bounds = { from, jobs, minutes, twice, seeds, topology, untilFailure }
  const interruption = new Interruption()
  const startedMs = performance.now()
  print(`Seeds from ${from}, ${described(bounds)}, ${mutant ?? 'the correct broker'}${seedOptions(topology)}.`)
  try {
    const totals = await runSeeds(bounds, mutant, interruption)
    const wallMs = performance.now() - startedMs
    const folder = `reports/chaos/${reportNameOf(totals, mutant, from)}`
    const shrunk = await shrinkFirstFailure(totals, { mutant, topology }, folder, interruption)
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
    }
    return { report: chaosReport({ ...parts, simulator: realSimulator() }), folder }
  } finally {
    interruption.dispose()
  }
}

/** Prints the paths of the report and the failure page, and how to add charts if they are missing. */
export async function printPage({ page, failure }: WrittenReport): Promise<void> {
  if (failure !== undefined) print(`Watch it happen in a browser: ${failure}`)
  print(`Report: ${page}`)
  const missing = await withoutCharts()
  if (missing !== undefined) print(missing)
}

/** Prints the result and what was covered. */
export function printReport(report: ChaosReport): void {
  for (const line of [...verdictLines(report), ...brokenLines(report)]) print(line)
  print(sizeLine(report))
  for (const line of tallyLines(report)) print(line)
  for (const line of differenceLines(report)) print(line)
  if (report.shrunk !== undefined) for (const line of ['', ...storyLines(report.shrunk), '']) print(line)
}

/** Returns the exit code of a campaign. An interruption takes precedence over failures. */
export function exitCodeOf(report: ChaosReport): ExitCode {
  if (report.wasInterrupted) return ExitCode.interrupted
  const kinds = report.broken.map(({ violation }) => violation.kind)
  return exitCodeFor(kinds, report.differences.length)
}

/** The title of a report. */
export function titleOf({ mutant, seeds, from }: ChaosReport): string {
  return `${counted(seeds, 'seed')} from ${from} of ${mutant === null ? 'the correct broker' : `the mutant ${mutant}`}`
}

/** One line on standard output. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

type Bounds = Pick<ChaosOptions, 'from' | 'jobs'> & {
  readonly minutes: number | undefined
  readonly twice: boolean
  readonly seeds: number | undefined
  readonly topology: Topology | undefined
  readonly untilFailure: boolean
}

async function runSeeds(bounds: Bounds, mutant: string | null, interruption: Interruption): Promise<CampaignTotals> {
  const { from, jobs, twice, seeds, minutes, topology, untilFailure } = bounds
  const nowMs = () => performance.now()
  const deadlineMs = minutes === undefined ? Number.POSITIVE_INFINITY : nowMs() + minutes * 60_000
  const pool = openWorkPool(seeds === undefined ? jobs : Math.min(jobs, seeds))
  const progress = startProgress({ seeds, stream: process.stderr, nowMs })
  try {
    return await runCampaign({
      from,
      seeds: seeds ?? Number.MAX_SAFE_INTEGER,
      mutant,
      topology,
      twice,
      untilFailure,
      pool,
      nowMs,
      shouldStop: () => interruption.wasAsked || nowMs() >= deadlineMs,
      onProgress: (state) => progress.update(state),
    })
  } finally {
    progress.stop()
    await pool.close()
  }
}

/** Shrinks the first failure that is not a crash of the simulator. */
async function shrinkFirstFailure(
  totals: CampaignTotals,
  { mutant, topology }: { readonly mutant: string | null; readonly topology: Topology | undefined },
  folder: string,
  interruption: Interruption,
): Promise<ShrunkFailure | undefined> {
  const first = totals.failures.find(({ violations }) => violations[0]!.invariant !== CRASHED)
  if (first === undefined) return undefined
  const simulator = realSimulator()
  process.stderr.write(`Seed ${first.seed} failed; shrinking its plan.\n`)
  const investigation = await investigate(
    simulator.plan(first.seed, mutant, topology),
    first.violations[0]!,
    simulator,
    {
      shouldStop: () => interruption.wasAsked,
    },
  )
  return shrunkFailure(first.seed, investigation, folder)
}

function reportNameOf(totals: CampaignTotals, mutant: string | null, from: number): string {
  return `${mutant ?? 'correct'}-seeds-${from}-to-${from + Math.max(totals.seeds, 1) - 1}`
}

function described({ seeds, minutes, twice, jobs, untilFailure }: Bounds): string {
  const parts = [seeds === undefined ? 'as many as time allows' : counted(seeds, 'seed')]
  if (untilFailure) parts.push('stopping at the first failure')
  if (minutes !== undefined) parts.push(`at most ${minutes} min`)
  if (twice) parts.push('each twice')
  return [...parts, counted(jobs, 'job')].join(', ')
}
