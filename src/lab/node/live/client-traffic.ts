/** What each client id has written to and fetched from each partition. It keeps counts, and no records. */

import type { InterceptedRequest, Interception } from '../../../broker/handlers/interceptor.ts'
import { isFromClient } from '../../../cluster/requests/client-requests.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../../protocol/messages/00-produce.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import { BATCH_HEADER_BYTES, batchRecordCount } from '../../../protocol/record-batch.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Reads, Writes } from '../../live/snapshot.ts'
import { shortened } from './shortened.ts'

/** A partition by the id of its topic, so that a topic that is created again starts without traffic. */
export type PartitionId = `${Uuid} ${number}`

export interface Traffic {
  readonly writes: Map<PartitionId, Omit<Writes, 'partition'>>
  readonly reads: Map<PartitionId, Omit<Reads, 'partition'>>
  /** In the time of `performance.now`. */
  wroteMs: number
  fetchedMs: number
  hasJoined: boolean
}

/** Of client ids, and of the partitions of each. The least recently used are forgotten. */
const ENTRIES_MAX = 500
const SEEN = ['Produce', 'Fetch', 'JoinGroup', 'ConsumerGroupHeartbeat']

export class ClientTraffic {
  /** By shortened client id. */
  readonly clients = new Map<string, Traffic>()

  /** It changes nothing about the request. */
  readonly see = (request: InterceptedRequest, broker: number): Interception | undefined => {
    const { api, context } = request
    if (!SEEN.includes(api.name) || !isFromClient(request)) return undefined
    const clientId = shortened(context.clientId ?? '')
    const traffic = this.clients.get(clientId) ?? {
      writes: new Map(),
      reads: new Map(),
      wroteMs: -Infinity,
      fetchedMs: -Infinity,
      hasJoined: false,
    }
    remember(this.clients, clientId, traffic)
    if (api.name === 'Produce') return seeProduce(traffic, request, broker)
    if (api.name === 'Fetch') seeFetch(traffic, request)
    else traffic.hasJoined = true
    return undefined
  }
}

function seeProduce(traffic: Traffic, { body, topicIdOf }: InterceptedRequest, broker: number): Interception {
  const { topicData, acks } = body as ProduceRequest
  const { writes } = traffic
  traffic.wroteMs = performance.now()
  for (const { name, topicId, partitionData } of topicData) {
    for (const { index, records: batch } of partitionData) {
      const id: PartitionId = `${topicIdOf(name) ?? topicId} ${index}`
      const count = batch !== null && batch.length >= BATCH_HEADER_BYTES ? batchRecordCount(batch, 0) : 0
      const old = writes.get(id) ?? { records: 0, responses: 0 }
      remember(writes, id, { ...old, records: old.records + count, broker, acks })
    }
  }
  const amend: Interception['amend'] = (response) => {
    for (const { name = '', topicId, partitionResponses } of (response as ProduceResponseInput).responses) {
      for (const { index, errorCode } of partitionResponses) {
        const id: PartitionId = `${topicIdOf(name) ?? topicId!} ${index}`
        const old = writes.get(id)
        if (old !== undefined)
          writes.set(id, {
            ...old,
            responses: old.responses + 1,
            error: errorCode === 0 ? undefined : errorName(errorCode),
          })
      }
    }
    return response
  }
  return { carriedOut: true, answer: undefined, delayUs: 0, amend }
}

/** A consumer asks for the offset after the last one that it has received. */
function seeFetch(traffic: Traffic, { body, topicIdOf }: InterceptedRequest): void {
  traffic.fetchedMs = performance.now()
  for (const { topic, topicId, partitions } of (body as FetchRequest).topics) {
    for (const { partition, fetchOffset: until } of partitions) {
      const id: PartitionId = `${topicIdOf(topic) ?? topicId} ${partition}`
      const old = traffic.reads.get(id)
      remember(traffic.reads, id, { from: old === undefined || until < old.until ? until : old.from, until })
    }
  }
}

function remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > ENTRIES_MAX) map.delete(map.keys().next().value!)
}
