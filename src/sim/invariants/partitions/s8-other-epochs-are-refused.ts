/**
 * S8, told of readers: who names a leader epoch gets records and offsets only from a replica that is in this epoch. Another one
 * may have a log that parted from the one that was read before. Source: KIP-320.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import type { ListOffsetsRequest, ListOffsetsResponse } from '../../../protocol/messages/02-list-offsets.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { PartitionInvariant } from './partition-invariant.ts'

/** A partition in a request, `orders-0`, and the leader epoch that is named for it; in a response, and its error. */
type Told = readonly [partition: string, epochOrError: number]

export function otherEpochsAreRefused(): PartitionInvariant {
  /** Since when each replica is in its epoch, by partition and node. */
  const replicas = new Map<string, { readonly epoch: number; readonly sinceUs: number }>()
  return {
    name: 'S8 other leader epochs are refused',
    source: 'KIP-320',
    onEvent(judged, { log, node }, event) {
      if (event.type !== 'ReplicaRoleChanged') return
      const key = `${log.key}/${node}`
      const { leaderEpoch: epoch } = event
      if (replicas.get(key)?.epoch !== epoch) replicas.set(key, { epoch, sinceUs: judged.nowUs() })
    },
    onResponse(judged, response) {
      const { server, atUs } = response.request
      const { asked, answered } = toldIn(response, judged.ghostOf(server).topicNames)
      const named = new Map(asked)
      for (const [partition, error] of answered) {
        const epoch = named.get(partition) ?? -1
        const replica = replicas.get(`${judged.logAt(server, partition)?.key}/${server}`)
        if (error !== errorCode.NONE || epoch < 0 || replica === undefined || replica.epoch === epoch) continue
        // Where the epoch has changed since the request was sent, nobody can say in which one it was taken.
        if (replica.sinceUs >= atUs) continue
        judged.broken(
          `${judged.nameOf(server)}, in leader epoch ${replica.epoch} of ${partition}, served a request for epoch ${epoch}`,
          { partition },
        )
      }
    },
  }
}

function toldIn(
  { request, body }: SeenResponse,
  topicNames: ReadonlyMap<Uuid, string>,
): { readonly asked: readonly Told[]; readonly answered: readonly Told[] } {
  if (request.api === apis.fetch) {
    const nameOf = (of: { readonly topic: string; readonly topicId: Uuid }) => of.topic || topicNames.get(of.topicId)
    const { topics } = request.body as FetchRequest
    const { responses } = body as FetchResponse
    return {
      asked: topics.flatMap((topic) =>
        topic.partitions.map((one): Told => [`${nameOf(topic)}-${one.partition}`, one.currentLeaderEpoch]),
      ),
      answered: responses.flatMap((topic) =>
        topic.partitions.map((one): Told => [`${nameOf(topic)}-${one.partitionIndex}`, one.errorCode]),
      ),
    }
  }
  if (request.api !== apis.listOffsets) return { asked: [], answered: [] }
  const { topics } = request.body as ListOffsetsRequest
  return {
    asked: topics.flatMap(({ name, partitions }) =>
      partitions.map((one): Told => [`${name}-${one.partitionIndex}`, one.currentLeaderEpoch]),
    ),
    answered: (body as ListOffsetsResponse).topics.flatMap(({ name, partitions }) =>
      partitions.map((one): Told => [`${name}-${one.partitionIndex}`, one.errorCode]),
    ),
  }
}
