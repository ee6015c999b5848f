/**
 * The `simple` assignor of share groups. Every partition gets a member and every member a partition, so a partition is shared by up
 * to ⌈members / partitions⌉ of them. Loads differ by at most one, and members keep their partitions where that allows it.
 *
 * If all members have the same subscription, this holds for all topics together, and otherwise for each topic. Source: KIP-932.
 */

import type { Uuid } from '../../../protocol/uuid.ts'
import { type Assignment, assignmentFrom, partitionKey, type TopicPartitions } from '../consumer/assignment.ts'
import type { Applicant } from '../consumer/assignors/assignor.ts'

export const SIMPLE_ASSIGNOR = 'simple'

/** One partition, and the number of members that it still takes. */
interface Place extends TopicPartitions {
  vacancies: number
}

interface Load {
  readonly id: string
  readonly previous: readonly Place[]
  readonly places: Set<Place>
}

/** Every topic in `assignable` has a subscriber. */
export function assignSimply(
  applicants: readonly Applicant[],
  assignable: Assignment,
): ReadonlyMap<string, Assignment> {
  const ids = [...assignable.keys()]
  const isUniform = applicants.every(({ topicIds }) => ids.every((id) => topicIds.has(id)))
  const assigned = new Map(applicants.map(({ id }): [string, Place[]] => [id, []]))
  for (const together of isUniform && ids.length > 0 ? [ids] : ids.map((id) => [id])) {
    const subscribers = applicants.filter(({ topicIds }) => topicIds.has(together[0]!))
    for (const { id, places } of spread(subscribers, together, assignable))
      for (const place of places) assigned.get(id)!.push(place)
  }
  return new Map(Array.from(assigned, ([id, places]) => [id, assignmentFrom(places)]))
}

function spread(members: readonly Applicant[], topicIds: readonly Uuid[], assignable: Assignment): readonly Load[] {
  const partitionsOf = (assignment: Assignment) =>
    topicIds.flatMap((topicId) => Array.from(assignment.get(topicId) ?? [], (index) => ({ topicId, index })))
  const all = partitionsOf(assignable)
  const sharing = Math.ceil(members.length / all.length)
  const places = new Map<string, Place>(
    all.map(({ topicId, index }) => [
      partitionKey(topicId, index),
      { topicId, partitions: [index], vacancies: sharing },
    ]),
  )
  const loads = members.map(({ id, target }) => ({
    id,
    previous: partitionsOf(target).flatMap(({ topicId, index }) => places.get(partitionKey(topicId, index)) ?? []),
    places: new Set<Place>(),
  }))
  const least = Math.floor((sharing * all.length) / members.length)
  let extras = (sharing * all.length) % members.length
  for (const load of loads) keep(load, least)
  for (const load of loads) {
    if (extras > 0) keep(load, least + 1)
    if (load.places.size > least) extras--
  }
  const open = [...places.values()].flatMap((place) => new Array<Place>(place.vacancies).fill(place)).reverse()
  for (const load of loads) while (load.places.size < least) load.places.add(open.pop()!)
  for (const place of open)
    loads.find((load) => load.places.size === least && !load.places.has(place))?.places.add(place)
  return loads
}

function keep({ previous, places }: Load, sizeMax: number): void {
  for (const place of previous) {
    if (places.size >= sizeMax) return
    if (place.vacancies === 0 || places.has(place)) continue
    place.vacancies--
    places.add(place)
  }
}
