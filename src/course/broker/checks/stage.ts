/** A stage of the project: checks that run one after the other on the same brokers, each with topics of its own. */

import type { Bilingual } from '../../../lab/bilingual.ts'
import type { Cluster } from '../cluster/cluster.ts'

export interface Check {
  readonly title: Bilingual
  /** Unless it is the last, it must leave all brokers running and connected. @throws {Mistake} */
  run(cluster: Cluster): Promise<void>
}

export interface Stage {
  readonly number: number
  /** The name of its handout, without the ending. */
  readonly handout: string
  readonly title: Bilingual
  readonly brokers: 1 | 3
  readonly checks: readonly Check[]
}
