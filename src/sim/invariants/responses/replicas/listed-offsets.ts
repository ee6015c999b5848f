import { errorCode } from '../../../../protocol/errors.ts'
import type { Batch, KeyedRecord } from '../../../facts/batch.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { checkEach, guarantee, type Outcome } from '../../invariant.ts'
import { checkBetween, checkCode, checkEquals } from '../codes.ts'
import { Intervals } from '../intervals.ts'
import { lastStableOffset, storedBatches } from './log-queries.ts'
import { checkRouted, type Served } from './routing.ts'

type Listed = FactOf<'ListOffsetsResponse'>['body']['topics'][number]['partitions'][number]
type Request = FactOf<'ListOffsetsResponse'>['request']

const [LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL] = [-1, -2, -3, -4]
/** The first version that has the special timestamps −1 to −6. */
const SINCE_VERSION = [1, 1, 7, 8, 9, 11]
const [CONSUMER, DEBUGGING_REPLICA] = [-1, -2]

export const listedOffsets = guarantee<Intervals>('S5 offsets for times', {
  statement:
    'ListOffsets returns the log start, the end that the client may read to, or the first record with the requested or the largest timestamp.',
  source: 'KIP-79; KIP-207; KIP-320; KIP-734',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    ListOffsetsRequest: (intervals, fact, model) => intervals.begin(model, fact, entriesOf(fact.body)),
    ListOffsetsResponse(intervals, fact, model) {
      const { request, body } = fact
      const entries = entriesOf(request.body)
      return checkEach(entries, (entry) => {
        const { topic, index, timestamp } = entry
        const listed = body.topics
          .find(({ name }) => name === topic)
          ?.partitions.find((one) => one.partitionIndex === index)
        if (listed === undefined) return `the ListOffsets response omits ${topic}-${index}`
        const invalid = codesIf({
          INVALID_REQUEST: entries.some((other) => other !== entry && other.topic === topic && other.index === index),
          UNSUPPORTED_VERSION: timestamp < 0 && request.version < (SINCE_VERSION[-1 - timestamp] ?? Infinity),
        })
        const isForAnyReplica = request.body.replicaId === DEBUGGING_REPLICA
        const routed = { ...entry, code: listed.errorCode, invalid, isForAnyReplica }
        return checkRouted(intervals, model, fact, routed, (served) =>
          checkListed({ ...served, what: `${served.what} and timestamp ${timestamp}` }, request, timestamp, listed),
        )
      })
    },
  },
})

function entriesOf({ topics }: Request['body']) {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: index, currentLeaderEpoch: currentEpoch, timestamp }) => ({
      topic,
      index,
      currentEpoch,
      timestamp,
    })),
  )
}

function checkListed(served: Served, request: Request, timestamp: number, listed: Listed): Outcome {
  const { what, before } = served
  const { replica } = before
  // A new leader must not report an end below one that its predecessor has reported (KIP-207).
  const epochStart = replica.batches.find(({ header }) => header.leaderEpoch === replica.leaderEpoch)?.header.baseOffset
  const lags = (highWatermark: number) =>
    request.body.replicaId === CONSUMER && highWatermark < (epochStart ?? replica.endOffset)
  const unavailable = request.version >= 5 ? errorCode.OFFSET_NOT_AVAILABLE : errorCode.LEADER_NOT_AVAILABLE
  const dependsOnEnd = timestamp >= LATEST || timestamp === MAX_TIMESTAMP
  if (listed.errorCode === unavailable && dependsOnEnd && lags(before.highWatermark)) return true
  const isRefused = dependsOnEnd && lags(replica.highWatermark) && (timestamp === LATEST || listed.offset < 0)
  if (isRefused || listed.errorCode !== errorCode.NONE)
    return checkCode(what, listed.errorCode, isRefused ? [unavailable] : [])
  const [least, most] = readableEnds(served, request)
  if (timestamp === LATEST) return checkBetween(`${what} returned offset`, listed.offset, least, most)
  if (timestamp === EARLIEST || timestamp === EARLIEST_LOCAL) {
    return checkBetween(`${what} returned offset`, listed.offset, before.startOffset, replica.startOffset)
  }
  // No records are in tiered storage.
  if (!dependsOnEnd) return checkEquals(what, listed.offset, [-1])
  return checkLookup(served, { timestamp, least, most, hasEpoch: request.version >= 4 }, listed)
}

/** The range of the offset that the client may read to. After a restart, a broker takes every ended transaction as stable. */
function readableEnds({ before }: Served, { body }: Request): readonly [least: number, most: number] {
  const { replica } = before
  if (body.replicaId !== CONSUMER) return [before.endOffset, replica.endOffset]
  if (body.isolationLevel === 0) return [before.highWatermark, replica.highWatermark]
  return [
    lastStableOffset(replica, before.startOffset, before.highWatermark),
    lastStableOffset(replica, replica.startOffset, replica.highWatermark, replica.endOffset),
  ]
}

interface Lookup {
  readonly timestamp: number
  readonly least: number
  readonly most: number
  readonly hasEpoch: boolean
}

function checkLookup({ what, before }: Served, { timestamp, least, most, hasEpoch }: Lookup, listed: Listed): Outcome {
  const { replica, startOffset, endOffset } = before
  const hasMoved =
    startOffset !== replica.startOffset || (timestamp === MAX_TIMESTAMP && endOffset !== replica.endOffset)
  const batches = hasMoved ? undefined : storedBatches(replica, startOffset)
  if (batches === undefined) return undefined
  const soughtMs = timestamp >= 0 ? timestamp : largestTimestamp(batches, startOffset)
  const isDue = (record: KeyedRecord) => record.offset >= startOffset && record.timestamp >= soughtMs
  const due = batches
    .find((batch) => batch.header.maxTimestamp >= timestamp && batch.records.some(isDue))
    ?.records.find(isDue)
  const offset = due?.offset ?? Infinity
  const epoch = hasEpoch ? replica.batchAt(offset)?.header.leaderEpoch : -1
  const [found, nothing] = [
    { offset, timestamp: due?.timestamp, epoch },
    { offset: -1, timestamp: -1, epoch: -1 },
  ]
  const actual = { offset: listed.offset, timestamp: listed.timestamp, epoch: listed.leaderEpoch }
  return checkEquals(what, actual, [...(offset >= least ? [nothing] : []), ...(offset < most ? [found] : [])])
}

function largestTimestamp(batches: readonly Batch[], startOffset: number): number {
  let largest = 0
  for (const { records } of batches) {
    for (const { offset, timestamp } of records) if (offset >= startOffset) largest = Math.max(largest, timestamp)
  }
  return largest
}
