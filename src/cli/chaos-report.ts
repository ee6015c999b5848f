/** From what a campaign or a hunt gave back to what reporters take. */

import type { CampaignTotals } from '../campaign/campaign-fold.ts'
import type { Investigation } from '../campaign/investigate.ts'
import type { Simulator } from '../campaign/simulator.ts'
import type { BrokenSeed, ChaosReport, Provenance, ToldFailure } from '../reporters/chaos-report.ts'
import type { Topology } from '../sim/plan/topology-draw.ts'
import { withFailure } from './plan-file.ts'

/** Plans are large; of so many seeds they are kept in a report. */
const PLANS_KEPT_MAX = 200

export interface ReportParts {
  readonly totals: CampaignTotals
  readonly mutant: string | null
  readonly topology?: Topology | undefined
  /** See `ChaosReport`. */
  readonly seedOptions?: string
  readonly from: number
  readonly twice: boolean
  readonly wallMs: number
  readonly wasInterrupted: boolean
  readonly provenance: Provenance
  readonly told: ToldFailure | undefined
  /** Makes the plans of broken seeds again. */
  readonly simulator: Pick<Simulator, 'plan'>
}

/** Puts the parts together. */
export function chaosReport(parts: ReportParts): ChaosReport {
  const { totals, simulator, mutant, topology, told, ...rest } = parts
  const { failures, ...counts } = totals
  const broken = failures.map(({ seed, violations, hash }, index): BrokenSeed => {
    const violation = violations[0]!
    if (told?.seed === seed) return { seed, mutant, violation, plan: told.plan }
    if (index >= PLANS_KEPT_MAX) return { seed, mutant, violation, plan: null }
    const plan = simulator.plan(seed, mutant, topology)
    return { seed, mutant, violation, plan: hash === undefined ? plan : withFailure(plan, { violation, hash }) }
  })
  return { ...rest, ...counts, mutant, told, broken }
}

/** An investigation as it is told; its plan will lie in `folder`. */
export function toldFailure(seed: number, investigation: Investigation, folder: string): ToldFailure {
  const plan = withFailure(investigation.plan, investigation)
  return { ...investigation, plan, seed, command: `npx samsa replay ${folder}/plan.json` }
}
