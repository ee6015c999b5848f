/** The interface of server-side assignors. */

import type { Uuid } from '../../../../protocol/uuid.ts'
import type { Assignment } from '../assignment.ts'

export interface Applicant {
  readonly id: string
  readonly instanceId: string | null
  /** The topics that the member subscribes to. */
  readonly topicIds: ReadonlySet<Uuid>
  /** Its previous target, which may include topics that it no longer subscribes to. */
  readonly target: Assignment
}

/** The number of partitions of each topic. */
export type PartitionCounts = ReadonlyMap<Uuid, number>

/** Assigns each partition of a subscribed topic to one of its subscribers. `counts` has every subscribed topic. */
export type Assignor = (applicants: readonly Applicant[], counts: PartitionCounts) => ReadonlyMap<string, Assignment>
