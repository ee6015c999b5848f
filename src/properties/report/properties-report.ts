/** The data of a run of `samsa properties`, from which the terminal output, the JSON, the JUnit file and the page are made. */

import { asTyped } from '../../real/shell.ts'
import { causeId } from '../../search/ledger/cause.ts'
import type { WithLedger } from '../../search/ledger/summary.ts'
import type { Shard } from '../../search/shard.ts'
import { mutantNames } from '../../sim/mutants/combined.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import type { PlannedExtension } from '../../sim/plan/plan.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { brokerName } from '../../sim/report/extension-counts.ts'
import { type Guarantee, OWN_PART } from '../harness/property.ts'
import { failuresOf, isOfMutant, type PropertyResult, type RoundFailure } from '../runner/result.ts'

/** What the user has asked for. All shards of a search have the same. */
export interface SearchChoice {
  /** Guarantees, parts and properties; none for all. */
  readonly selection: readonly string[]
  readonly seed: number
  /** At most one of these two is set. */
  readonly rounds?: number | undefined
  readonly timeMs?: number | undefined
  /** Null for the correct broker. `+` joins the names of several. */
  readonly mutant: string | null
  /** The user's own mutants, invariants and properties. With `isAlone`, the selection is among those only. Default: none. */
  readonly extension?: PlannedExtension | undefined
  /** Whether a property goes on after a failure. Default: false. */
  readonly keepsGoing?: boolean | undefined
  /** The folder of the ledger. Default: none. */
  readonly state?: string | undefined
}

export interface PropertiesReport extends WithLedger {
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

/**
 * A property that has kept going is listed once for each cause. Failures that need no planted bug come first. Then those of the
 * parts, which are easier to read, and the shortest stories.
 */
export function failedOf({ results }: Pick<PropertiesReport, 'results'>): readonly FailedResult[] {
  const rankOf = ({ failure, isOfCluster }: FailedResult) => (isOfMutant(failure) ? 2 : 0) + (isOfCluster ? 1 : 0)
  const lengthOf = ({ failure }: FailedResult) => failure.story.length || Number.MAX_SAFE_INTEGER
  return results
    .flatMap((result) => failuresOf(result).map((failure) => ({ ...result, failure })))
    .sort((a, b) => rankOf(a) - rankOf(b) || lengthOf(a) - lengthOf(b))
}

/** The failures that a reader is shown. After `--keep-going`, there is one for each cause and planted bug, with a story if any has one. */
export function shownOf(report: Pick<PropertiesReport, 'results' | 'choice'>): readonly FailedResult[] {
  const failed = failedOf(report)
  if (!report.choice.keepsGoing) return failed
  const keyOf = ({ failure }: FailedResult) => `${causeId(failure.cause)} ${isOfMutant(failure) && failure.mutant}`
  const toldFirst = failed.toSorted((a, b) => Math.sign(b.failure.story.length) - Math.sign(a.failure.story.length))
  return failed.filter((each) => each === toldFirst.find((other) => keyOf(other) === keyOf(each)))
}

/** The arguments of `samsa` that run this search. */
export function argumentsOf(choice: SearchChoice): string {
  const { selection, seed, rounds, timeMs, keepsGoing } = choice
  return [
    'properties',
    ...selection.map(asTyped),
    `--seed ${seed}`,
    ...(rounds === undefined ? [] : [`--rounds ${rounds}`]),
    ...(timeMs === undefined ? [] : [`--time ${timeMs / 1000}s`]),
    ...(keepsGoing ? ['--keep-going'] : []),
    ...planArguments(choice, asTyped),
  ].join(' ')
}

/** Those that decide what a round of a property does with its seed. They are the same on every system. */
export function planArguments({ mutant, extension }: SearchChoice, quoted = (word: string) => word): readonly string[] {
  return [
    ...mutantNames(mutant).map((name) => `--mutant ${name}`),
    ...(extension === undefined ? [] : [`--extension ${quoted(extension.file)}`]),
    ...(extension?.isAlone ? ['--only-extension'] : []),
  ]
}

/** The command that runs only the failed round, on any machine. A saved case needs its ledger instead. */
export function repeatCommand(result: FailedResult, { samsa, choice }: PropertiesReport): string {
  const { seed, mutant, isSaved } = result.failure
  // The command refuses an extension that adds nothing to the selected properties.
  const isBuiltIn = !result.isOfCluster && !result.parts.includes(OWN_PART) && (mutant === null || mutantNamed(mutant))
  if (!isSaved) {
    const extension = isBuiltIn ? undefined : choice.extension
    const round = { selection: [result.name], seed, rounds: 1, timeMs: undefined, mutant, extension }
    return `${samsa} ${argumentsOf({ ...choice, ...round })}`
  }
  const selection = isBuiltIn && choice.extension !== undefined ? choice.selection : [result.name]
  const words = [...selection.map(asTyped), '--rounds 1 --keep-going --state', asTyped(choice.state!)]
  return `${samsa} properties ${[...words, ...planArguments(choice, asTyped)].join(' ')}`
}

/** Such as `ordering, log-damage with the mutant NAME`. */
export function titleOf({
  choice: { selection, mutant, extension },
  shard,
}: Pick<PropertiesReport, 'choice' | 'shard'>): string {
  const selected = selection.length === 0 ? 'all properties' : selection.join(', ')
  const part = shard === undefined ? '' : `, shard ${shard.index}/${shard.count}`
  const ofFile = extension?.isAlone ? ` of ${extension.file}` : ''
  return `${selected}${ofFile}${mutant === null ? '' : ` with ${brokerName({ mutant, extension })}`}${part}`
}
