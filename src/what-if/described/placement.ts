/** What the partitions of an existing topic say about it. */

import { gap } from '../gap.ts'
import type { TopicDescription } from './description.ts'

export interface Placed {
  readonly replicas: readonly number[]
  readonly isInSync: boolean
}

const OUT_OF_SYNC =
  'Some replicas are out of sync now, so it takes less than the answers say. They begin with a healthy cluster.'

/** There must be a partition. The weakest stands for the topic. */
export function placementOf(partitions: readonly Placed[], at: string) {
  const counts = new Set(partitions.map(({ replicas }) => replicas.length))
  return {
    partitions: { value: partitions.length, at },
    replicas: { value: Math.min(...counts), at },
    assignment: partitions.map(({ replicas }) => replicas),
    caveats: counts.size > 1 ? ['The partitions have different numbers of replicas. The lowest is used.'] : [],
    unknowns: partitions.every(({ isInSync }) => isInSync) ? [] : [gap(OUT_OF_SYNC)],
  } satisfies Partial<TopicDescription>
}
