/** `samsa replay --search`: looks for a failure near a plan that passes, and saves the plan that fails. */

import { planText } from '../../campaign/plan-text.ts'
import { changesOf, isSavedViolation, violationLine } from '../../campaign/report/replayed.ts'
import { type SearchResult, searchNearby } from '../../campaign/search-nearby.ts'
import type { Simulator } from '../../campaign/simulator.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { counted } from '../../render/figures.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { withFailure } from '../plan-file.ts'
import { Interruption } from '../process/interruption.ts'

export interface Searched extends SearchResult {
  readonly wasInterrupted: boolean
  /** Where the failing plan was saved. */
  readonly path: string | undefined
}

const RUNS_DEFAULT = 500
const PROGRESS_EVERY_RUNS = 50
const FOLDER = 'reports/replay'

/** Searches with at most `runs` runs, or the default number. */
export async function search(
  plan: Plan,
  runs: number | true,
  simulator: Simulator,
  outputs: Outputs,
): Promise<Searched> {
  const runsMax = runs === true ? RUNS_DEFAULT : runs
  process.stderr.write(`Trying up to ${counted(runsMax, 'nearby timing')}.\n`)
  using interruption = new Interruption('finishing this run')
  const result = await searchNearby(plan, simulator, {
    runsMax,
    isWanted: (violation) => isSavedViolation(plan, violation),
    onProgress: (done) => {
      if (done % PROGRESS_EVERY_RUNS === 0) process.stderr.write(`${done} of ${counted(runsMax, 'run')}\n`)
    },
    shouldStop: () => interruption.wasAsked,
  })
  const { found } = result
  const path =
    found && outputs.write(`${FOLDER}/${found.hash}.json`, () => planText(withFailure(found.plan, found)), 'plan')
  return { ...result, path, wasInterrupted: interruption.wasAsked }
}

export function searchLines(plan: Plan, { runs, found, path }: Searched): readonly string[] {
  if (found === undefined) return ['', `No invariant was violated in ${counted(runs, 'run')} with nearby timings.`]
  const what = isSavedViolation(plan, found.violation) ? 'A failure' : 'A different failure'
  return [
    '',
    `${what} shows with ${changesOf(plan, found.plan).join(', ')} (${counted(runs, 'run')} tried):`,
    violationLine(found.violation),
    `Replay it: ${samsaCommand()} replay ${asTyped(path!)}`,
  ]
}

export function searchJson(plan: Plan, { runs, found, path }: Searched): object {
  if (found === undefined) return { runs, found: null }
  const { violation, hash } = found
  return { runs, found: { violation, hash, changes: changesOf(plan, found.plan), path } }
}
