/** The data of a run of `samsa properties`, from which the terminal output, the JSON, the JUnit file and the page are made. */

import { asTyped } from '../../real/shell.ts'
import type { Shard } from '../../search/shard.ts'
import type { PlannedExtension } from '../../sim/plan/plan.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import type { Guarantee } from '../harness/property.ts'
import { isOfMutant, type PropertyResult, type RoundFailure } from '../runner/result.ts'

/** What the user has asked for. All shards of a search have the same. */
export interface SearchChoice {
  /** Guarantees, parts and properties; none for all. */
  readonly selection: readonly string[]
  readonly seed: number
  /** At most one of these two is set. */
  readonly rounds?: number | undefined
  readonly timeMs?: number | undefined
  /** Null for the correct broker. */
  readonly mutant: string | null
  /** The user's own mutants, invariants and properties. With `isAlone`, the selection is among those only. Default: none. */
  readonly extension?: PlannedExtension | undefined
}

export interface PropertiesReport {
  readonly choice: SearchChoice
  readonly shard?: Shard | undefined
  /** Those of which every property is selected. A shard has only some of their rounds. */
  readonly guarantees: readonly Guarantee[]
  readonly results: readonly PropertyResult[]
  /** Without shrinking. */
  readonly wallMs: number
  readonly wasInterrupted: boolean
  readonly provenance: Provenance
  /** The words that start samsa in the report's commands. */
  readonly samsa: string
}

export type FailedResult = PropertyResult & { readonly failure: RoundFailure }

/** Failures that need no planted bug come first. Then those of the parts, which are easier to read, and the shortest stories. */
export function failedOf({ results }: Pick<PropertiesReport, 'results'>): readonly FailedResult[] {
  const rankOf = ({ failure, isOfCluster }: FailedResult) => (isOfMutant(failure) ? 2 : 0) + (isOfCluster ? 1 : 0)
  const lengthOf = ({ failure }: FailedResult) => failure.story.length || Number.MAX_SAFE_INTEGER
  return results
    .filter((result): result is FailedResult => result.failure !== undefined)
    .sort((a, b) => rankOf(a) - rankOf(b) || lengthOf(a) - lengthOf(b))
}

/** The arguments of `samsa` that run this search. */
export function argumentsOf({ selection, seed, rounds, timeMs, mutant, extension }: SearchChoice): string {
  return [
    'properties',
    ...selection.map(asTyped),
    `--seed ${seed}`,
    ...(rounds === undefined ? [] : [`--rounds ${rounds}`]),
    ...(timeMs === undefined ? [] : [`--time ${timeMs / 1000}s`]),
    ...(mutant === null ? [] : [`--mutant ${asTyped(mutant)}`]),
    ...(extension === undefined ? [] : [`--extension ${asTyped(extension.file)}`]),
    ...(extension?.isAlone ? ['--only-extension'] : []),
  ].join(' ')
}

/** The command that runs only the failed round, on any machine. */
export function repeatCommand({ name, failure }: FailedResult, { samsa, choice }: PropertiesReport): string {
  const { seed, mutant } = failure
  return `${samsa} ${argumentsOf({ ...choice, selection: [name], seed, rounds: 1, timeMs: undefined, mutant })}`
}

/** Such as `ordering, log-damage with the mutant NAME`. */
export function titleOf({
  choice: { selection, mutant, extension },
  shard,
}: Pick<PropertiesReport, 'choice' | 'shard'>): string {
  const selected = selection.length === 0 ? 'all properties' : selection.join(', ')
  const part = shard === undefined ? '' : `, shard ${shard.index}/${shard.count}`
  const ofFile = extension?.isAlone ? ` of ${extension.file}` : ''
  return `${selected}${ofFile}${mutant === null ? '' : ` with the mutant ${mutant}`}${part}`
}
