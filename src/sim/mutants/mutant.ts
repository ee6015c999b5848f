/** A known bug, expressed as a replacement of one or more rules. */

import type { Topology } from '../plan/topology.ts'
import { allRules, type Rules } from './rules.ts'

/** Some rules of some parts. */
type Replacements = { readonly [Part in keyof Rules]?: Partial<Rules[Part]> }

/** A known bug, as the rules that it replaces in a simulated broker. */
export interface Mutant {
  /** The source and a short description, such as `kafka-10471-marker-outlives-the-start`. */
  readonly name: string
  /** The bug and its consequences. */
  readonly story: string
  /** The ticket of this bug, "analogous to" a ticket, the design that the bug violates, or "constructed". */
  readonly source: string
  /** The minimal faults that expose the bug. */
  readonly fault: string
  /** How many faults its smallest plans have, if that is more than three. */
  readonly faultCount?: number
  /** The kind of cluster in which the bug shows soonest. Default: a single node. */
  readonly topology?: Topology
  /** The invariants or anomalies that the bug is expected to violate; any one of them counts. */
  readonly invariants: readonly string[]
  /** Set for a user's design, which is meant to hold and not to be caught. */
  readonly isDesign?: true
  /** Returns the rules that have the bug. They may call those that they replace, which are in `rules`. */
  replace(rules: Rules): Replacements
}

/** Returns `rules` with the mutant's bug in them. */
export function rulesWith(mutant: Mutant, rules = allRules): Rules {
  const parts = Object.entries(mutant.replace(rules)).map(([name, part]) => [
    name,
    { ...rules[name as keyof Rules], ...part },
  ])
  return { ...rules, ...Object.fromEntries(parts) }
}
