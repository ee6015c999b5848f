/**
 * `samsa replay`: one run, of a seed or of a plan in a file, as a readable timeline that ends with the hash; or as one JSON
 * object. The same plan gives the same lines every time.
 */

import { realSimulator } from '../campaign/real-simulator.ts'
import type { Simulator } from '../campaign/simulator.ts'
import { instant } from '../reporters/figures.ts'
import { timelineLines } from '../reporters/timeline.ts'
import { writeRunPage } from '../reporters/write-report.ts'
import type { Plan } from '../sim/plan/plan.ts'
import type { RunResult, Violation } from '../sim/run/verdict.ts'
import { print } from './chaos.ts'
import { CommandError, messageOf, operatingFailure, wrongUsage } from './command-error.ts'
import { ExitCode, exitCodeFor } from './exit-codes.ts'
import { knownMutant } from './known-mutant.ts'
import { planInFile } from './plan-file.ts'
import { type PlanOptions, topologyOf } from './plan-options.ts'

export interface ReplayOptions extends PlanOptions {
  /** Takes the place of the plan's own. */
  readonly mutant?: string
  readonly json?: boolean
  /** Where the page is written that shows the run in a browser. Then its timeline is not printed. */
  readonly html?: string
}

/** Runs the command on a seed (digits) or the path of a plan; gives back its exit code. */
export async function replay(what: string, options: ReplayOptions): Promise<ExitCode> {
  const mutant = options.mutant === undefined ? undefined : knownMutant(options.mutant).name
  const simulator = realSimulator()
  const plan = /^\d+$/.test(what)
    ? planOfSeed(what, mutant ?? null, options, simulator)
    : planInFile(what, 'give a seed, or the path of a plan', mutant)
  const { html, json = false } = options
  if (html !== undefined) writePage(html, plan)
  const result = await runPlan(plan, !json && html === undefined, simulator)
  if (json) print(JSON.stringify(resultJson(plan, result)))
  else printResult(plan, result)
  if (html !== undefined && !json) print(`Watch it in a browser: ${html}`)
  return exitCodeFor(result.violations.slice(0, 1).map(({ kind }) => kind))
}

function planOfSeed(digits: string, mutant: string | null, options: PlanOptions, simulator: Simulator): Plan {
  const seed = Number(digits)
  if (Number.isSafeInteger(seed)) return simulator.plan(seed, mutant, topologyOf(options))
  throw wrongUsage(`${digits} is too large for a seed; seeds are integers from 0 to ${Number.MAX_SAFE_INTEGER}`)
}

function writePage(path: string, plan: Plan): void {
  try {
    writeRunPage(path, plan)
  } catch (error) {
    throw operatingFailure(`cannot write ${path}: ${messageOf(error)}; choose another file with --html FILE`, error)
  }
}

async function runPlan(plan: Plan, record: boolean, simulator: Simulator): Promise<RunResult> {
  try {
    return await simulator.run(plan, { record })
  } catch (error) {
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error)
    throw new CommandError(ExitCode.simulatorBug, `a bug of the simulator ended the run; please report it:\n${stack}`)
  }
}

function printResult(plan: Plan, result: RunResult): void {
  const { events, virtualUs, violations, hash, timeline } = result
  for (const line of timelineLines(timeline)) print(line)
  if (timeline.length > 0) print('')
  print(
    `seed ${plan.seed}, ${plan.mutant ?? 'correct broker'}: ${events} events, ${instant(virtualUs)} of virtual time`,
  )
  if (violations.length === 0) print('no promise was broken')
  for (const violation of violations) print(violationLine(violation))
  print(`hash ${hash}`)
}

function violationLine({ kind, invariant, message, atUs, event }: Violation): string {
  return `${kind}: ${invariant} (at ${instant(atUs)}, event ${event}): ${message}`
}

function resultJson(plan: Plan, result: RunResult): object {
  return {
    seed: plan.seed,
    mutant: plan.mutant,
    hash: result.hash,
    violations: result.violations,
    events: result.events,
    virtualMs: Math.round(result.virtualUs / 1_000),
    struck: Object.fromEntries(result.struck),
    coverage: Object.fromEntries(result.coverage),
  }
}
