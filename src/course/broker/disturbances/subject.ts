/** An exchange of the handouts, as the table of disturbances takes it. */

import type { Bilingual } from '../../../lab/bilingual.ts'
import type { Cluster } from '../cluster/cluster.ts'

/** What some disturbances need: a large response, something that is stored, or a partition's leader. */
export type Trait = 'large' | 'stores' | 'led'

export interface Subject<Scene> {
  readonly name: Bilingual
  /** The stage whose handout introduces it. */
  readonly stage: number
  readonly traits: readonly Trait[]
  /** Sets up what all its disturbances in a stage use, one after the other. */
  prepare(cluster: Cluster): Promise<Scene>
}
