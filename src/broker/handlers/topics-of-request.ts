/**
 * Finds the topics and partitions of a request of any API: by name, by id, or through its fetch session.
 *
 * Requests list them in arrays called `topics`, `topicData`, `topicPartitions` or `v3AndBelowTopics`, whose elements have
 * a `name`, a `topic` or a `topicId`; in `topicNames`; or, for configs, among their `resources`.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { FetchRequest } from '../../protocol/messages/01-fetch.ts'
import type { OffsetFetchRequest } from '../../protocol/messages/09-offset-fetch.ts'
import type { ShareFetchRequest } from '../../protocol/messages/78-share-fetch.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { Services } from './services.ts'

interface Numbered {
  readonly partition?: number
  readonly partitionIndex?: number
  readonly index?: number
}

interface Named extends Numbered {
  readonly partitions?: readonly (Numbered | number)[]
  readonly partitionData?: readonly Numbered[]
  readonly partitionIndexes?: readonly number[]
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: Uuid
  readonly resourceType?: number
  readonly resourceName?: string
}

/** Returns each name once, in the order of the request. Unknown ids are left out. */
export function topicsOfRequest(services: Services, apiKey: number, body: Decoded<Message>): readonly string[] {
  return [...new Set(entriesOf(services, apiKey, body).flatMap((each) => nameOf(services, each)))]
}

/** A partition of a fetch session may be returned twice. Those of unknown topic ids are left out. */
export function partitionsOfRequest(services: Services, apiKey: number, body: Decoded<Message>) {
  return entriesOf(services, apiKey, body).flatMap((entry) => {
    const [topic] = nameOf(services, entry)
    if (topic === undefined || typeof entry === 'string') return []
    const listed = entry.partitions ?? entry.partitionData ?? entry.partitionIndexes ?? [entry]
    return listed.flatMap((each) => {
      const partition = typeof each === 'number' ? each : (each.partition ?? each.partitionIndex ?? each.index)
      return partition === undefined ? [] : [{ topic, partition }]
    })
  })
}

function entriesOf(services: Services, apiKey: number, body: Decoded<Message>): readonly (Named | string)[] {
  const { topics, topicData, topicPartitions, v3AndBelowTopics, topicNames, resources } = body
  const ofGroups = apiKey === apis.offsetFetch.key ? (body as OffsetFetchRequest).groups.map((each) => each.topics) : []
  const named = [topics, topicData, topicPartitions, v3AndBelowTopics, topicNames, resources, ...ofGroups].flatMap(
    (each) => (Array.isArray(each) ? (each as readonly (Named | string)[]) : []),
  )
  const fetched = apiKey === apis.fetch.key ? services.fetchSessions.targets((body as FetchRequest).sessionId) : []
  const shared = apiKey === apis.shareFetch.key ? shareTargets(services, body as ShareFetchRequest) : []
  return [...named, ...fetched, ...shared]
}

function shareTargets({ queues }: Services, { groupId, memberId }: ShareFetchRequest): Iterable<Named> {
  return queues.sessions.get(groupId ?? '', memberId ?? '')?.targets.values() ?? []
}

function nameOf({ image }: Services, named: Named | string): readonly string[] {
  if (typeof named === 'string') return [named]
  const { name, topic, topicId, resourceType, resourceName } = named
  if (resourceType !== undefined) return resourceType === CONFIG_RESOURCE.topic ? [resourceName!] : []
  const found = name || topic || (topicId === undefined ? undefined : image.topicById(topicId)?.name)
  return found === undefined ? [] : [found]
}
