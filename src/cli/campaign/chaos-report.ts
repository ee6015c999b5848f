/** Converts the result of a campaign or a mutant search into a `ChaosReport`. */

import { posix } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { CampaignTotals } from '../../campaign/campaign-fold.ts'
import type { Investigation } from '../../campaign/investigate.ts'
import { applicationOf, type PlanChoice, type Simulator } from '../../campaign/simulator.ts'
import { nodeCommand, samsaCommand, samsaScript } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import type { BrokenSeed, ChaosReport, Provenance, ShrunkFailure } from '../../sim/report/chaos-report.ts'
import { categoryOf } from '../../sim/run/category-of.ts'
import { withFailure } from '../plan-file.ts'

/** Plans are large, so a report keeps them for at most this many failed seeds. */
const PLANS_KEPT_MAX = 200

export interface ReportParts {
  readonly totals: CampaignTotals
  readonly mutant: string | null
  readonly topology?: PlanChoice | undefined
  /** See `ChaosReport`. */
  readonly seedOptions?: string
  readonly strictFor?: ChaosReport['strictFor']
  readonly from: number
  readonly twice: boolean
  readonly wallMs: number
  readonly wasInterrupted: boolean
  readonly provenance: Provenance
  readonly shrunk: ShrunkFailure | undefined
  readonly furtherShrunk?: readonly ShrunkFailure[] | undefined
  /** Regenerates the plans of failed seeds. Undefined if another build ran them. */
  readonly simulator: Pick<Simulator, 'plan'> | undefined
}

/** Assembles the report. */
export function chaosReport(parts: ReportParts): ChaosReport {
  const { totals, simulator, mutant, topology, shrunk, ...rest } = parts
  const { failures, ...counts } = totals
  const broken = failures.map(({ seed, violations, hash }, index): BrokenSeed => {
    const first = violations[0]!
    // A run that was ended from outside, in an endless loop, could not set the category itself.
    const isOfBroker = first.kind !== 'simulator' && applicationOf(topology) === undefined
    const violation = isOfBroker ? { category: categoryOf(first.invariant), ...first } : first
    if (shrunk?.seed === seed) return { seed, mutant, violation, plan: shrunk.plan }
    if (index >= PLANS_KEPT_MAX || simulator === undefined) return { seed, mutant, violation, plan: null }
    const plan = simulator.plan(seed, mutant, topology)
    return { seed, mutant, violation, plan: hash === undefined ? plan : withFailure(plan, { violation, hash }) }
  })
  return {
    ...rest,
    ...counts,
    samsa: samsaCommand(),
    mutant,
    application: applicationOf(topology)?.file,
    search: applicationOf(topology)?.search,
    shrunk,
    broken,
  }
}

/** Prepares a shrunk failure for the report. Its plan will be written to `folder`. */
export function shrunkFailure(seed: number, investigation: Investigation, folder: string): ShrunkFailure {
  const plan = withFailure(investigation.plan, investigation)
  const debugCommand = replayShrunkCommand(folder, `${nodeCommand()} --inspect-brk ${samsaScript()}`)
  return { ...investigation, plan, seed, command: replayShrunkCommand(folder), debugCommand }
}

/** Prepares the failure of a further cause, whose plan gets no file. `replay` is the command that replays its seed. */
export function furtherFailure(
  seed: number,
  investigation: Investigation,
  replay: string,
  original: Plan,
): ShrunkFailure {
  const isUnchanged = isDeepStrictEqual(investigation.plan.faults, original.faults)
  const command = isUnchanged ? replay : replayFaultsCommand(replay, investigation.plan)
  return { ...investigation, plan: withFailure(investigation.plan, investigation), seed, command }
}

/** The command that replays the shrunk plan of the report in `folder`. */
export function replayShrunkCommand(folder: string, samsa = samsaCommand()): string {
  return `${samsa} replay ${asTyped(posix.join(folder, 'plan.json'))}`
}

/** `replay` is the command that replays a seed. The result runs it with the faults of this plan. */
export function replayFaultsCommand(replay: string, { faults }: Plan): string {
  return `${replay} --faults ${asTyped(JSON.stringify(faults))}`
}
