/**
 * `samsa mutants`: checks that the simulator detects bugs. Each mutant is a bug that is planted in the
 * broker. It must be caught, and its plan must shrink to a readable size. Ctrl-C ends the command with the results so
 * far.
 */

import { availableParallelism } from 'node:os'
import type { HuntOutcome } from '../../campaign/hunt.ts'
import type { Investigation } from '../../campaign/investigate.ts'
import { planText } from '../../campaign/plan-text.ts'
import { openWorkPool } from '../../campaign/workers/open-work-pool.ts'
import type { WorkPool } from '../../campaign/workers/work-pool.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { counted, duration } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { Mutant } from '../../sim/mutants/mutant.ts'
import { mutants as allMutants } from '../../sim/mutants/table.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { unusedParts } from '../../sim/report/extension-counts.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type ExtensionOptions, ownMutants } from '../extension-option.ts'
import { knownMutant } from '../known-mutant.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { withFailure } from '../plan-file.ts'
import { Interruption } from '../process/interruption.ts'
import { print } from '../process/standard-output.ts'
import { whileWorkerShrinks } from '../search/shrinking.ts'
import { checkSimulated } from '../user-files.ts'
import { matrixLines } from './mutants-matrix.ts'
import { topologyOf } from './plan-options.ts'

export interface MutantsOptions extends ExtensionOptions {
  /** The maximum number of seeds for each mutant. */
  readonly seeds: number
  /** The first one. */
  readonly seed: number
  readonly jobs: number
  readonly shrink: boolean
  readonly only?: string
  /** Search with the plans of the correct broker, instead of each mutant's own topology. */
  readonly defaultPlans?: boolean
  /** Only print the mutants. */
  readonly list?: boolean
  readonly json?: string
}

/** A rough time for one search on one core. Most of it goes into shrinking. */
const HUNT_SECONDS = { shrunk: 45, whole: 5 }

/** A mutant and its result. `error` is set if the search itself failed; neither field is set if it was interrupted. */
interface Hunted {
  readonly mutant: Mutant
  readonly outcome?: HuntOutcome
  readonly error?: string
}

/** Runs the command and returns its exit code. */
export async function mutants(options: MutantsOptions, provenance: Provenance): Promise<ExitCode> {
  const hunted = chosenMutants(options)
  const outputs = prepareOutputs(options, { plans: options.list === true ? [] : hunted.map(planPathOf) })
  if (options.list === true) return list(hunted, options, outputs)
  const startedMs = performance.now()
  using interruption = new Interruption('printing the results so far')
  print(expectation(hunted.length, options))
  const results = await huntAll(hunted, options, interruption, outputs)
  const wallMs = Math.round(performance.now() - startedMs)
  const caught = results.filter(({ outcome }) => outcome?.caught !== undefined).length
  if (results.length > 1) for (const line of ['', ...matrixLines(results)]) print(line)
  print(`${counted(caught, 'mutant')} of ${results.length} caught.`)
  const { json, seeds, defaultPlans = false } = options
  outputs.writeJson(json, { seeds, defaultPlans, mutants: results.map(resultJson), wallMs, ...provenance })
  if (interruption.wasAsked) return ExitCode.interrupted
  if (results.some(isSimulatorAtFault)) return ExitCode.simulatorBug
  const failsWithoutMutant = results.some(({ outcome }) => outcome?.withoutMutant !== undefined)
  return outputs.exitCode(caught < results.length || failsWithoutMutant ? ExitCode.promiseBroken : ExitCode.ok)
}

/** A list has all mutants. A search takes only those of the extension, if it has any. @throws {CommandError} */
function chosenMutants(options: MutantsOptions): readonly Mutant[] {
  const own = ownMutants(options)
  const only = options.only === undefined ? undefined : knownMutant(options.only, own)
  if (only?.isDesign)
    throw wrongUsage(
      `${only.name} is a design, which is not meant to be caught; test it with "samsa properties --mutant"`,
    )
  if (only !== undefined) return [only]
  const bugs = own.filter(({ isDesign }) => !isDesign)
  return options.list === true || bugs.length === 0 ? [...allMutants, ...bugs] : bugs
}

/** One line for each mutant, beginning with its name. */
function list(listed: readonly Mutant[], { json }: MutantsOptions, outputs: Outputs): ExitCode {
  const width = Math.max(...listed.map(({ name }) => name.length))
  for (const { name, story } of listed) print(`${name.padEnd(width)}  ${story}`)
  outputs.writeJson(json, { mutants: listed.map(mutantJson) })
  return outputs.exitCode(ExitCode.ok)
}

/** An estimate of the duration, printed before the search starts. */
function expectation(count: number, { jobs, shrink }: MutantsOptions): string {
  const together = Math.min(count, jobs, availableParallelism())
  const minutes = Math.ceil((count * HUNT_SECONDS[shrink ? 'shrunk' : 'whole']) / together / 60)
  return `${counted(count, 'mutant')}, ${together} at a time: about ${minutes} min. Ctrl-C shows the results so far.`
}

/** Returns the results in the order of the table. Mutants whose search was interrupted have no outcome. */
async function huntAll(
  hunted: readonly Mutant[],
  options: MutantsOptions,
  interruption: Interruption,
  outputs: Outputs,
): Promise<readonly Hunted[]> {
  const pool = openWorkPool(Math.min(options.jobs, hunted.length))
  const results = new Map<Mutant, Hunted>()
  const hunts = hunted.map(async (mutant) => {
    const result = await huntOne(mutant, options, pool)
    // A search that failed because its worker was stopped has no result.
    if (interruption.wasAsked) return
    for (const { seed, violations } of result.outcome?.totals.failures ?? [])
      checkSimulated(violations[0]!, `in seed ${seed}, `)
    results.set(mutant, result)
    for (const line of outcomeLines(result, outputs)) print(line)
  })
  await Promise.race([Promise.all(hunts), interruption.asked]).finally(() => pool.close())
  return hunted.map((mutant) => results.get(mutant) ?? { mutant })
}

async function huntOne(mutant: Mutant, options: MutantsOptions, pool: WorkPool): Promise<Hunted> {
  const { name } = mutant
  const { seed: from, seeds, shrink, only: _, ...planOptions } = options
  const topology = topologyOf(planOptions, mutant.topology)
  try {
    const outcome = await whileWorkerShrinks(name, (tried) =>
      pool.hunt({ mutant: name, from, seeds, topology, shrinks: shrink, tried }),
    )
    return { mutant, outcome }
  } catch (error) {
    return { mutant, error: messageOf(error) }
  }
}

function planPathOf({ name }: Mutant): string {
  return `reports/mutants/${name}/plan.json`
}

/** Describes the result of a mutant, and writes the plan that caught it. */
function outcomeLines({ mutant, outcome, error }: Hunted, outputs: Outputs): readonly string[] {
  const writePlan = (found: Investigation): string =>
    outputs.write(planPathOf(mutant), () => planText(withFailure(found.plan, found)), 'plan')
  if (outcome === undefined) return [`ERROR     ${mutant.name}: the search failed: ${error}`]
  const { caught, withoutMutant, effort: took } = outcome
  if (withoutMutant !== undefined) {
    const { seed, investigation } = withoutMutant
    return [
      `VIOLATED  ${mutant.name}: seed ${seed} also fails without the mutant: ${investigation.violation.invariant}`,
      `          ${samsaCommand()} replay ${asTyped(writePlan(investigation))}`,
    ]
  }
  const effort = `${counted(took.seeds, 'seed')}, ${(took.virtualUs / 1_000_000).toFixed(1)} s of virtual time in ${duration(took.wallMs)}`
  if (caught === undefined) {
    const unused = unusedParts(outcome.totals).map((clause) => `          ${printable(clause)}`)
    return [`SURVIVED  ${mutant.name}: not caught in ${effort}`, ...unused]
  }
  const { violation, after, before } = caught.investigation
  const from = `seed ${caught.seed}, from ${before.faults} and ${before.operations}`
  return [
    `caught    ${mutant.name}: ${violation.invariant}, after ${effort}`,
    `          ${counted(after.faults, 'fault')} and ${counted(after.operations, 'operation')} (${from}): ${samsaCommand()} replay ${asTyped(writePlan(caught.investigation))}`,
  ]
}

function isSimulatorAtFault({ outcome, error }: Hunted): boolean {
  if (error !== undefined) return true
  return outcome?.totals.failures.some(({ violations }) => violations[0]!.kind === 'simulator') ?? false
}

function mutantJson({ name, story, source, invariants }: Mutant): object {
  return { name, story, source, expected: invariants }
}

function resultJson({ mutant, outcome, error }: Hunted): object {
  const about = mutantJson(mutant)
  if (outcome === undefined) return { ...about, caught: false, ...(error === undefined ? { tried: false } : { error }) }
  const { effort: took, caught } = outcome
  const effort = {
    seeds: took.seeds,
    virtualMs: Math.round(took.virtualUs / 1_000),
    events: took.events,
    wallMs: took.wallMs,
    seedThatFailsWithoutMutant: outcome.withoutMutant?.seed,
  }
  if (caught === undefined) return { ...about, caught: false, ...effort }
  const { violation, after, before, plan, hash, runs, reproduced, isMinimal } = caught.investigation
  return {
    ...about,
    caught: true,
    invariant: violation.invariant,
    category: violation.category,
    kind: violation.kind,
    message: violation.message,
    ...effort,
    seed: caught.seed,
    faults: after.faults,
    operations: after.operations,
    before,
    shrinkRuns: runs,
    isMinimal,
    reproduced,
    hash,
    plan: withFailure(plan, caught.investigation),
  }
}
