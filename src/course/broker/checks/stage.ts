/** A stage of the project: checks that run one after the other on the same brokers unless one asks for new ones, each with topics of its own. */

import type { Bilingual } from '../../../lab/bilingual.ts'
import type { Cluster } from '../cluster/cluster.ts'

export interface Check {
  readonly title: Bilingual
  /** Whether it gets new brokers with empty folders. */
  readonly startsAfresh?: boolean
  /** If the next check uses the same brokers, it must leave them as that one needs them: running, and usually connected. @throws {Mistake} */
  run(cluster: Cluster, seed: number): Promise<void>
}

export interface Stage {
  readonly number: number
  /** The name of its handout, without the ending. */
  readonly handout: string
  readonly title: Bilingual
  readonly brokers: 1 | 3
  readonly checks: readonly Check[]
}
