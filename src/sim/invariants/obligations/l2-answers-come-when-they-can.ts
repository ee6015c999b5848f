/**
 * L2: an operation that waits for something is answered when that has come about, not when something else happens to wake
 * it, nor at its deadline. A fetch with enough records, an error or a parting of logs to tell, and a produce whose records
 * are acknowledged, are answered a moment after the last change of their partitions, or after they were asked. And no fetch
 * is held for longer than it allows. What still waits when a broker stops is answered at its end, whatever there is to
 * tell. Source: Kafka's `DelayedOperationPurgatory`.
 */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ProduceResponse } from '../../../protocol/messages/00-produce.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { Obligation, Obliged } from './obligation.ts'

/** More syncs than the quorum makes between two events, slow ones counted several times. */
const QUORUM_SYNCS = 15
/** Requests that are remembered; those whose connection broke are never answered. */
const REMEMBERED_MAX = 512

/** What about a partition lets operations go on that wait for it. */
const changes: ReadonlySet<BrokerEvent['type']> = new Set<BrokerEvent['type']>([
  ...(['BatchAppended', 'LogFlushed', 'HighWatermarkMoved', 'ReplicaRoleChanged'] as const),
  ...(['LogStartMoved', 'LogTruncated', 'LogLoaded'] as const),
])

/** When the broker began with a request, and when it knew the answer. */
interface Times {
  readonly beganUs: number
  doneUs: number
}

const NEVER = Number.MAX_SAFE_INTEGER

/** What lets a node answer those that fetch its metadata log. */
const changesOfQuorum: ReadonlySet<BrokerEvent['type']> = new Set<BrokerEvent['type']>([
  ...(['QuorumRoleChanged', 'VotePersisted', 'MetadataCommitted', 'SnapshotWritten', 'SnapshotLoaded'] as const),
])

export function answersComeWhenTheyCan(): Obligation {
  /** When each partition changed last. */
  const changedUs = new Map<string, number>()
  /** By client, API and correlation id. */
  const known = new Map<string, Times>()
  /** When topics, settings or leaders changed last. */
  let imageUs = 0
  let isStopping = false
  return {
    name: 'L2 answers come when they can',
    source: 'Kafka’s DelayedOperationPurgatory',
    onEvent({ nowUs }, event) {
      if (event.type === 'BrokerStarting') {
        known.clear()
        isStopping = false
      } else if (event.type === 'BrokerStopping') isStopping = true
      else if (event.type === 'ImageApplied') imageUs = nowUs()
      else if (event.type === 'RequestStarted') {
        if (event.api !== apis.fetch.key && event.api !== apis.produce.key) return
        if (known.size >= REMEMBERED_MAX) known.delete(known.keys().next().value!)
        known.set(keyOf(event.clientId, event.api, event.correlationId), { beganUs: nowUs(), doneUs: NEVER })
      } else if (event.type === 'RequestAnswered') {
        if (isStopping) return
        const times = known.get(keyOf(event.clientId, event.api, event.correlationId))
        if (times !== undefined) times.doneUs = nowUs()
      } else if (changesOfQuorum.has(event.type)) changedUs.set(METADATA_DIRECTORY, nowUs())
      else if (changes.has(event.type) && 'partition' in event) changedUs.set(event.partition, nowUs())
    },
    onResponse(obliged, response) {
      const { api, clientId, correlationId } = response.request
      if (api !== apis.fetch && api !== apis.produce) return
      const key = keyOf(clientId, api.key, correlationId)
      const times = known.get(key)
      known.delete(key)
      // An answer that is ready may still wait for those before it on its connection.
      if (times === undefined || times.doneUs === NEVER || obliged.quietSinceUs() > times.beganUs) return
      const partitions = partitionsOf(obliged, response)
      const since = Math.max(times.beganUs, imageUs, ...partitions.map((name) => changedUs.get(name) ?? 0))
      const waitedUs = times.doneUs - since
      const heldUs = times.doneUs - times.beganUs
      const [partition] = partitions
      const where = partition === undefined ? {} : { partition }
      // The quorum takes one event at a time, and some of them are on their way to the disk.
      const isOfQuorum = partition === METADATA_DIRECTORY
      const momentUs = obliged.momentUs + (isOfQuorum ? QUORUM_SYNCS * obliged.syncUs : 0)
      const what = waitedUs > momentUs ? tellable(response) : undefined
      if (what !== undefined) {
        obliged.broken(
          `${what} completed after ${ms(heldUs)} ms, but could have completed ${ms(waitedUs)} ms earlier, at the last change to ${partitions.join(', ')}`,
          where,
        )
      } else if (api === apis.fetch) {
        const { maxWaitMs } = response.request.body as FetchRequest
        if (heldUs <= Math.max(maxWaitMs, 0) * 1000 + momentUs) return
        obliged.broken(`a fetch that may wait for ${maxWaitMs} ms was held for ${ms(heldUs)} ms`, where)
      }
    },
  }
}

function keyOf(clientId: string | null, api: number, correlationId: number): string {
  return `${clientId}/${api}/${correlationId}`
}

function ms(us: number): number {
  return Math.round(us / 1000)
}

/** The partitions that an answer is about, by their directories. */
function partitionsOf({ ghost }: Obliged, { request, body }: SeenResponse): readonly string[] {
  const nameOf = (name: string, topicId: Parameters<typeof ghost.topicNames.get>[0]): string =>
    name || (ghost.topicNames.get(topicId) ?? METADATA_DIRECTORY.slice(0, -2))
  if (request.api === apis.produce) {
    return (body as ProduceResponse).responses.flatMap(({ name, topicId, partitionResponses }) =>
      partitionResponses.map(({ index }) => `${nameOf(name, topicId)}-${index}`),
    )
  }
  return (body as FetchResponse).responses.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ partitionIndex }) => `${nameOf(topic, topicId)}-${partitionIndex}`),
  )
}

/** What an answer has to tell that could have been told at once; undefined where its time was simply up. */
function tellable({ request, body }: SeenResponse): string | undefined {
  if (request.api === apis.produce) {
    const { responses } = body as ProduceResponse
    const isDone = responses.every(({ partitionResponses }) =>
      partitionResponses.every(({ errorCode: code }) => code === errorCode.NONE),
    )
    return isDone ? 'a produce whose records are acknowledged' : undefined
  }
  const { minBytes, maxBytes } = request.body as FetchRequest
  let bytes = 0
  for (const { partitions } of (body as FetchResponse).responses) {
    for (const { errorCode: code, divergingEpoch, records } of partitions) {
      if (code !== errorCode.NONE) return 'a fetch that returns an error'
      if (divergingEpoch.endOffset >= 0) return 'a fetch with a diverging epoch'
      bytes += records?.length ?? 0
    }
  }
  return bytes > 0 && bytes >= Math.min(minBytes, maxBytes) ? 'a fetch with enough records available' : undefined
}
