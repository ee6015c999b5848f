/** What the model knows apart from its nodes: the time, the topology and the committed metadata. Each part picks what it reads. */

import type { Uuid } from '../../protocol/uuid.ts'
import type { UndisturbedClock } from './clock.ts'
import type { IsExcused } from './excuses.ts'
import type { Catalogs } from './groups/catalog.ts'
import type { ClusterState } from './metadata/cluster-state.ts'
import type { MetadataHistory } from './metadata/metadata-history.ts'
import type { Settings } from './metadata/settings.ts'
import type { View } from './view.ts'

export interface Basis {
  readonly nowUs: number
  readonly clock: View<UndisturbedClock>
  readonly isCluster: boolean
  /** Whether the brokers follow a user's design. Being in the ISR then says nothing about a replica's log. */
  readonly isOfDesign: boolean
  readonly voters: readonly number[]
  readonly metadata: ClusterState
  readonly metadataHistory: View<MetadataHistory>
  readonly settings: Settings
  readonly topicNames: ReadonlyMap<Uuid, string>
  readonly catalogs: View<Catalogs>
  readonly isExcused: IsExcused
}
