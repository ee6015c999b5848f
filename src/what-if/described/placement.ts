/** What the partitions of an existing topic say about it. */

import { gap } from '../gap.ts'
import type { TopicDescription, Unknown } from './description.ts'

export interface Placed {
  readonly partition: number
  /** During a reassignment, the old and the new ones. */
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

const MOVING =
  'Not modelled: a reassignment that is running. The answers are for the replicas before it; ask again after its end.'
const OUT_OF_SYNC =
  'Some replicas are out of sync now, so it takes less than the answers say. They begin with a healthy cluster.'

/** There must be a partition. The one with the fewest replicas stands for the topic. */
export function placementOf(placed: readonly Placed[], at: string) {
  const partitions = placed.toSorted((a, b) => a.partition - b.partition)
  const assignment = partitions.map(({ replicas, adding }) => replicas.filter((id) => !adding.includes(id)))
  const counts = new Set(assignment.map(({ length }) => length))
  const isMoving = partitions.some(({ adding, removing }) => adding.length + removing.length > 0)
  const isInSync = assignment.every((ids, at) => ids.every((id) => partitions[at]!.inSync.includes(id)))
  return {
    partitions: { value: partitions.length, at },
    replicas: { value: Math.min(...counts), at },
    assignment,
    unknowns: [
      isMoving ? gap(MOVING) : [],
      isInSync ? [] : gap(OUT_OF_SYNC),
      counts.size > 1 ? unevenReplicas(counts) : [],
    ].flat(),
  } satisfies Partial<TopicDescription>
}

/** Fewer replicas are not weaker in every way: with `acks=1`, only a partition that has a follower loses records when its leader moves. */
function unevenReplicas(counts: ReadonlySet<number>): Unknown {
  const [fewest, ...others] = [...counts].sort((a, b) => a - b)
  const reason = `Not modelled: the partitions with ${others.join(' or ')} replicas. The answers are for those with ${fewest}; ask for each number with --replicas.`
  return { ...gap(reason, { level: 'routine' }), about: 'replicas' }
}
