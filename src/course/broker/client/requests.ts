/**
 * The requests about partitions, in the versions of the handouts. Each takes several partitions, and returns their entries of
 * the response in the same order.
 */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { expectFields, fixedValue, Mistake, type Reply } from '../mistake.ts'
import { type Connection, mapReply, type Pending } from './connection.ts'

export interface Place {
  readonly topic: string
  readonly index: number
}

export interface Outcome extends Reply {
  readonly errorCode: number
}

export interface Produced extends Outcome {
  readonly baseOffset: number
}

export interface Fetched extends Outcome {
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly records: Uint8Array
  /** The limit in the request. */
  readonly partitionMaxBytes: number
}

export interface ProduceOptions {
  /** Default −1. */
  readonly acks?: number
  readonly timeoutMs?: number
}

export interface FetchOptions {
  /** Default: a consumer's. A broker's id selects version 9. */
  readonly replicaId?: number
  readonly currentLeaderEpoch?: number
  /** Default 0. */
  readonly maxWaitMs?: number
  readonly partitionMaxBytes?: number
}

/** Longer than any stage, even on a busy machine. */
export const FOREVER_MS = 600_000
export const CONSUMER = -1
/** The replica id with which any replica can be read. */
export const DEBUGGER = -2
export const EARLIEST = -2
export const LATEST = -1

export function produce(
  connection: Connection,
  parts: readonly (Place & { readonly records: Uint8Array })[],
  { acks = -1, timeoutMs = FOREVER_MS }: ProduceOptions = {},
): Pending<readonly Produced[]> {
  const topicData = byTopic(parts, ({ index, records }) => ({ index, records })).map(({ name, partitions }) => ({
    name,
    partitionData: partitions,
  }))
  const body = { transactionalId: null, acks, timeoutMs, topicData }
  return mapReply(connection.send(apis.produce, 3, body, { hasNoResponse: acks === 0 }), (reply) =>
    entriesFor(
      parts,
      reply,
      reply.responses.flatMap(({ name, partitionResponses }) =>
        partitionResponses.map((each) => ({ topic: name, ...each })),
      ),
      { logAppendTimeMs: -1 },
    ),
  )
}

export function fetch(
  connection: Connection,
  parts: readonly (Place & { readonly fetchOffset: number } & Pick<
      FetchOptions,
      'currentLeaderEpoch' | 'partitionMaxBytes'
    >)[],
  { replicaId = CONSUMER, currentLeaderEpoch = -1, maxWaitMs = 0, partitionMaxBytes = 1_000_000 }: FetchOptions = {},
): Pending<readonly Fetched[]> {
  const topics = byTopic(parts, (part) => ({
    partition: part.index,
    currentLeaderEpoch: part.currentLeaderEpoch ?? currentLeaderEpoch,
    fetchOffset: part.fetchOffset,
    logStartOffset: 0,
    partitionMaxBytes: part.partitionMaxBytes ?? partitionMaxBytes,
  }))
  const body = { replicaId, maxWaitMs, minBytes: 1, maxBytes: 50_000_000, topics }
  return mapReply(connection.send(apis.fetch, replicaId > 0 ? 9 : 4, body), (reply) => {
    const entries = reply.responses.flatMap(({ topic, partitions }) =>
      partitions.map((each) => ({
        ...each,
        topic,
        index: each.partitionIndex,
        hasNullRecords: each.records === null,
        records: (each.records ?? new Uint8Array()) as Uint8Array,
      })),
    )
    expectFields(reply, { errorCode: errorCode.NONE, sessionId: 0 }, fixedValue)
    const fixed = { abortedTransactions: [], hasNullRecords: false, ...(replicaId > 0 && { logStartOffset: 0 }) }
    return entriesFor(parts, reply, entries, fixed).map((entry, at) => ({
      ...entry,
      partitionMaxBytes: parts[at]!.partitionMaxBytes ?? partitionMaxBytes,
    }))
  })
}

export function listOffsets(
  connection: Connection,
  parts: readonly (Place & { readonly timestamp?: number })[],
  timestamp: number,
): Pending<readonly (Outcome & { readonly offset: number })[]> {
  const topics = byTopic(parts, (part) => ({ partitionIndex: part.index, timestamp: part.timestamp ?? timestamp }))
  return mapReply(connection.send(apis.listOffsets, 1, { replicaId: CONSUMER, topics }), (reply) =>
    entriesFor(
      parts,
      reply,
      flattened(reply.topics).map((each) => ({ ...each, timestamp: Number(each.timestamp) })),
      { timestamp: -1 },
    ),
  )
}

export function commitOffsets(
  connection: Connection,
  groupId: string,
  parts: readonly (Place & { readonly offset: number; readonly metadata: string | null })[],
): Pending<readonly Outcome[]> {
  const topics = byTopic(parts, ({ index, offset, metadata }) => ({
    partitionIndex: index,
    committedOffset: offset,
    committedMetadata: metadata,
  }))
  // A broker must ignore these fields, so some commits have them.
  const member =
    parts[0]!.offset % 2 === 0
      ? { memberId: '' }
      : { memberId: 'clerk', generationIdOrMemberEpoch: 3, retentionTimeMs: 1 }
  return mapReply(connection.send(apis.offsetCommit, 2, { groupId, ...member, topics }), (reply) =>
    entriesFor(parts, reply, flattened(reply.topics)),
  )
}

export function fetchOffsets(
  connection: Connection,
  groupId: string,
  parts: readonly Place[],
): Pending<readonly (Outcome & { readonly committedOffset: number; readonly metadata: string })[]> {
  const topics = byTopic(parts, ({ index }) => index).map(({ name, partitions }) => ({
    name,
    partitionIndexes: partitions,
  }))
  return mapReply(connection.send(apis.offsetFetch, 1, { groupId, topics }), (reply) =>
    entriesFor(parts, reply, flattened(reply.topics)).map((each) => ({
      ...each,
      committedOffset: Number(each.committedOffset),
      metadata: each.metadata ?? '',
    })),
  )
}

export function endsOfEpochs(
  connection: Connection,
  parts: readonly (Place & { readonly currentLeaderEpoch: number; readonly leaderEpoch: number })[],
): Pending<readonly (Outcome & { readonly leaderEpoch: number; readonly endOffset: number })[]> {
  const topics = byTopic(parts, ({ index, currentLeaderEpoch, leaderEpoch }) => ({
    partition: index,
    currentLeaderEpoch,
    leaderEpoch,
  }))
  return mapReply(connection.send(apis.offsetForLeaderEpoch, 2, { topics }), (reply) => {
    const entries = reply.topics.flatMap(({ topic, partitions }) =>
      partitions.map((each) => ({ topic, index: each.partition, ...each })),
    )
    return entriesFor(parts, reply, entries)
  })
}

/** Requests call a topic's name either `name` or `topic`. */
function byTopic<Part extends Place, Entry>(parts: readonly Part[], entryOf: (part: Part) => Entry) {
  const topics = new Map<string, Entry[]>()
  for (const part of parts) topics.getOrInsert(part.topic, []).push(entryOf(part))
  return [...topics].map(([name, partitions]) => ({ name, topic: name, partitions }))
}

function flattened<Entry extends { readonly partitionIndex: number }>(
  topics: readonly { readonly name: string; readonly partitions: readonly Entry[] }[],
): readonly (Entry & Place)[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ topic: name, index: each.partitionIndex, ...each })),
  )
}

/** `fixed` has the values of every entry without an error. */
function entriesFor<Entry extends Place & { readonly errorCode: number }>(
  parts: readonly Place[],
  { exchange }: Reply,
  entries: readonly Entry[],
  fixed: object = {},
): readonly (Entry & Reply)[] {
  const nameOf = ({ topic, index }: Place): string => `${topic}-${index}`
  const found = parts.flatMap((part) => entries.find((entry) => nameOf(entry) === nameOf(part)) ?? [])
  for (const entry of found)
    if (entry.errorCode === errorCode.NONE) expectFields({ exchange, ...entry }, fixed, fixedValue)
  if (found.length === parts.length && entries.length === parts.length)
    return found.map((entry) => ({ exchange, ...entry }))
  const wanted = parts.map(nameOf).join(', ')
  const what = inBoth(
    `The response must have one entry for each partition of the request: ${wanted}.`,
    `응답에는 요청한 파티션(${wanted})마다 항목이 하나씩 있어야 합니다.`,
  )
  throw new Mistake(what, [exchange])
}
