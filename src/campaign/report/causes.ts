/**
 * Groups the failed seeds of a campaign by cause, so that one bug is reported once however many seeds hit it.
 *
 * Two seeds have the same cause if their first violations name the same part of the same invariant. A bug that violates
 * different invariants first therefore counts more than once, and two bugs that violate the same one count once.
 */

import { causeName } from '../../search/ledger/cause.ts'
import { categories } from '../../sim/facts/violation.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import type { Violation } from '../../sim/run/verdict.ts'
import { getOrInsert } from '../../world/maps.ts'
import { SAMSA_IN_PROJECT } from '../../world/shell.ts'
import { causeOf } from '../violation-cause.ts'

export interface Cause {
  /** The invariant and the part of it that was violated. It is the same in every campaign. */
  readonly name: string
  /** The violation of the lowest seed. */
  readonly violation: Violation
  /** In ascending order; at least one. */
  readonly seeds: readonly number[]
  /** The command that replays the lowest seed. */
  readonly command: string
}

/** Returns the causes in the order of their lowest seeds. */
export function causesOf(
  report: Pick<ChaosReport, 'broken' | 'mutant' | 'seedOptions' | 'samsa' | 'only'>,
): readonly Cause[] {
  const causes = new Map<string, Cause & { readonly seeds: number[] }>()
  for (const { seed, violation, command = replayCommand(seed, report) } of report.broken) {
    const name = causeName(causeOf(violation))
    const key = `${violation.kind} ${name}`
    getOrInsert(causes, key, () => ({ name, violation, seeds: [], command })).seeds.push(seed)
  }
  return [...causes.values()]
}

/**
 * The causes for a reader: violated guarantees come before the other categories, and after the violations without one, such as
 * bugs in the simulator. `ownRank` may order those.
 */
export function gravestCauses(
  report: Parameters<typeof causesOf>[0],
  ownRank: (violation: Violation) => number = () => -1,
): readonly Cause[] {
  const rankOf = ({ violation }: Cause) =>
    violation.category === undefined ? ownRank(violation) : categories.indexOf(violation.category)
  return causesOf(report).toSorted((left, right) => rankOf(left) - rankOf(right))
}

/** The command that runs one seed of the campaign again. `only` gives the cells other numbers, so it takes the campaign's own command. */
export function replayCommand(
  seed: number,
  report: Pick<ChaosReport, 'mutant' | 'seedOptions' | 'samsa' | 'only'>,
): string {
  const command = report.only === undefined ? `replay ${seed}` : `chaos --seed ${seed} --seeds 1`
  return `${report.samsa ?? SAMSA_IN_PROJECT} ${command}${planOptions(report)}`
}

/** The options that make a seed generate the campaign's plan, each with a leading space. */
export function planOptions({ mutant, seedOptions = '' }: Pick<ChaosReport, 'mutant' | 'seedOptions'>): string {
  return mutant === null ? seedOptions : `${seedOptions} --mutant ${mutant}`
}
