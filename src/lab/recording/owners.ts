/** Which member of a group owned which partition, and when, as the members themselves saw it. */

import type { Step } from './change.ts'

export interface Ownership {
  /** Such as `orders-0`. */
  readonly partition: string
  readonly client: string
  readonly fromUs: number
  /** Infinity if the member still owned the partition at the end of the run. */
  readonly untilUs: number
}

/** Ordered by start time. */
export function ownershipsIn(steps: readonly Step[]): readonly Ownership[] {
  const all: { -readonly [Field in keyof Ownership]: Ownership[Field] }[] = []
  for (const { atUs, change } of steps) {
    if (change.kind !== 'member') continue
    const { client, state, partitions } = change
    if (state === 'reading') {
      for (const partition of partitions ?? [])
        all.push({ partition, client, fromUs: atUs, untilUs: Number.POSITIVE_INFINITY })
      continue
    }
    for (const each of all) {
      const isEnded = each.client === client && (partitions?.includes(each.partition) ?? true)
      if (isEnded) each.untilUs = Math.min(each.untilUs, atUs)
    }
  }
  return all
}

/** The partitions that a member owns at that time. */
export function ownedBy(ownerships: readonly Ownership[], member: string, atUs: number): readonly string[] {
  const own = ownerships.filter(({ client }) => client === member)
  return [...ownersAt(own, atUs).keys()].sort()
}

/** The reader of each partition at that time. Partitions without a reader are omitted. */
export function ownersAt(ownerships: readonly Ownership[], atUs: number): ReadonlyMap<string, string> {
  return new Map(
    ownerships.flatMap(({ partition, client, fromUs, untilUs }): [string, string][] =>
      fromUs <= atUs && atUs < untilUs ? [[partition, client]] : [],
    ),
  )
}
