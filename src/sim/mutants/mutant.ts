/** What a mutant is. */

import type { Topology } from '../swarm/nodes.ts'
import type { Rules } from './rules.ts'

export interface Mutant {
  /** Source and story in a few words: `kafka-10471-marker-outlives-the-start`. */
  readonly name: string
  /** What somebody really shipped, and what came of it. */
  readonly story: string
  readonly source: string
  /** The least that must strike for it to show. */
  readonly fault: string
  /** How many faults its smallest plans have, if that is more than three. */
  readonly faultCount?: number
  /** The clusters it is hunted in; a single node where it is absent. */
  readonly topology?: Topology
  /** Invariants or anomalies of which one must break. */
  readonly invariants: readonly string[]
  /** The book with this bug put back. */
  replace(rules: Rules): Rules
}
