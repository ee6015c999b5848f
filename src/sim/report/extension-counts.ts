/** What runs have used of a user's extension, from their counters. Without that, a pass could mean that nothing was tested. */

import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import type { PlannedExtension } from '../plan/plan.ts'
import { type ExtensionCount, extensionCounter } from '../run/counters.ts'
import type { RunTallies } from '../run/verdict.ts'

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

/** A clause for each rule of the mutant that has changed no decision. */
export function idleRules(counts: Counts): readonly string[] {
  const calls = extensionCounts(counts, 'called')
  return without(counts, 'rule', 'changed').map((rule) =>
    calls.has(rule)
      ? `the mutant's rule ${rule} changed nothing: it returned the correct result in ${counted(calls.get(rule)!, 'call')}`
      : `the mutant's rule ${rule} was never called`,
  )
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

/** The verdict of runs of the broker that have passed. */
export function noViolationClause(extension: PlannedExtension | undefined): string {
  if (!extension?.isAlone) return 'No invariant was violated'
  return `No invariant of ${printable(extension.file)} was violated, and the built-in ones were not checked`
}

/** A sentence for each part that was used. */
export function usedLines(counts: Counts): readonly string[] {
  const calls = extensionCounts(counts, 'called')
  return [
    ...[...extensionCounts(counts, 'changed')].map(
      ([rule, count]) =>
        `The mutant was not caught, although ${rule} changed ${count} of ${counted(calls.get(rule)!, 'decision')}.`,
    ),
    ...[...extensionCounts(counts, 'checked')].map(([name, count]) => `"${name}" held in ${counted(count, 'check')}.`),
  ]
}
