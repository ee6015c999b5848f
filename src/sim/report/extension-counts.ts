/** What runs have used of a user's extension, from their counters. Without that, a pass could mean that nothing was tested. */

import { counted, grouped } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { PlannedExtension } from '../plan/plan.ts'
import { type ExtensionCount, extensionCounter } from '../run/counters.ts'
import type { RunTallies } from '../run/verdict.ts'
import type { ChaosReport } from './chaos-report.ts'

type Counts = Pick<RunTallies, 'coverage'>

/** The counters of one kind, by the name of the rule or the invariant. */
export function extensionCounts({ coverage }: Counts, what: ExtensionCount): ReadonlyMap<string, number> {
  const prefix = extensionCounter(what, '')
  return new Map(
    [...coverage].flatMap(([name, count]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), count]] : [])),
  )
}

/** A clause for each part that has made no difference. */
export function unusedParts(counts: Counts): readonly string[] {
  return [...idleRules(counts), ...uncheckedParts(counts)]
}

/** The name of the design that the runs had in place of a planted bug, or undefined. */
export function designOf(counts: Counts): string | undefined {
  return [...extensionCounts(counts, 'design').keys()][0]
}

/** How often a design decided otherwise than Kafka. Returns undefined without a design. */
export function designFigures(counts: Counts) {
  const name = designOf(counts)
  if (name === undefined) return undefined
  const of = (what: ExtensionCount, subject: string) => counts.coverage.get(extensionCounter(what, subject)) ?? 0
  const rules = [...extensionCounts(counts, 'rule').keys()]
    .sort()
    .map((rule) => ({ rule, decisions: of('called', rule), differing: of('changed', rule) }))
  return { name, cases: of('design', name), differingCases: of('differed', name), rules }
}

/** The sentence that follows the number of cases or runs in which a design held. */
export function differenceSentence(counts: Counts, unit: 'case' | 'run'): string {
  const { differingCases, rules } = designFigures(counts)!
  const shares = rules.map(
    ({ rule, decisions, differing }) => `${rule} in ${grouped(differing)} of ${counted(decisions, 'decision')}`,
  )
  return `It decided otherwise than Kafka in ${counted(differingCases, unit)}: ${shares.join(', ')}. A random search is no proof.`
}

/** A clause for each rule of the mutant or the design that has changed no decision. */
export function idleRules(counts: Counts): readonly string[] {
  const calls = extensionCounts(counts, 'called')
  const isDesign = designOf(counts) !== undefined
  const unchanged = isDesign ? 'never decided otherwise than Kafka' : 'changed nothing: it returned the correct result'
  return without(counts, 'rule', 'changed').map((rule) => {
    const what = calls.has(rule) ? `${unchanged} in ${counted(calls.get(rule)!, 'call')}` : 'was never called'
    return `the ${isDesign ? 'design' : 'mutant'}'s rule ${rule} ${what}`
  })
}

/** A clause for each invariant or property that was never checked, or not to the end. */
export function uncheckedParts(counts: Counts): readonly string[] {
  return [
    ...without(counts, 'invariant', 'checked').map(
      (name) => `the invariant "${name}" was never checked: none of its listeners returned true`,
    ),
    ...without(counts, 'awaits the end', 'saw the end').map(
      (name) => `the invariant "${name}" listens to RunEnded, but no run went on to its end`,
    ),
    ...without(counts, 'property', 'check').map(
      (name) => `the property ${name} checked nothing: it has no invariant, and no case called check`,
    ),
  ]
}

/** The names that have the first counter, but not the second. */
function without(counts: Counts, has: ExtensionCount, lacks: ExtensionCount): readonly string[] {
  return [...extensionCounts(counts, has).keys()].filter((name) => !counts.coverage.has(extensionCounter(lacks, name)))
}

/** What ran: `the mutant NAME`, `the design NAME` or `this build`. */
export function brokerName({ mutant, extension }: Pick<ChaosReport, 'mutant' | 'extension'>): string {
  return mutant === null ? 'this build' : `the ${extension?.isOfDesign ? 'design' : 'mutant'} ${mutant}`
}

/** The verdict of runs of the broker that have passed. */
export function noViolationClause(extension: PlannedExtension | undefined): string {
  if (!extension?.isAlone) return 'No invariant was violated'
  return `No invariant of ${printable(extension.file)} was violated, and the built-in ones were not checked`
}

/** A sentence for each part that was used. */
export function usedLines(counts: Counts): readonly string[] {
  const calls = extensionCounts(counts, 'called')
  const ofMutant = [...extensionCounts(counts, 'changed')].map(
    ([rule, count]) =>
      `The mutant was not caught, although ${rule} changed ${count} of ${counted(calls.get(rule)!, 'decision')}.`,
  )
  return [
    ...(designOf(counts) === undefined ? ofMutant : [differenceSentence(counts, 'run')]),
    ...[...extensionCounts(counts, 'checked')].map(([name, count]) => `"${name}" held in ${counted(count, 'check')}.`),
  ]
}
