import { ISOLATION_LEVEL, REPLICA_ID, SPECIAL_TIMESTAMP } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../../facts/batch.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { entriesOf } from '../../model/topic-lists.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { checkBetween, checkCode, checkEquals } from './codes.ts'
import { checkRouted, Intervals, ofPartitions, type Served } from './intervals.ts'
import { stableOffsets, storedBatches } from './log-queries.ts'

type Listed = FactOf<'ListOffsetsResponse'>['body']['topics'][number]['partitions'][number]
type Lookup = Served<'ListOffsets', { readonly timestamp: number }>

/** The first version that has the special timestamps −1 to −6. */
const SINCE_VERSION = [1, 1, 7, 8, 9, 11]

export const listedOffsets = guarantee<Intervals>('S5 offsets for times', {
  statement:
    'ListOffsets returns the log start, the end that the client may read to, or the first record with the requested or the largest timestamp.',
  source: 'KIP-79; KIP-207; KIP-320; KIP-734',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofPartitions('ListOffsets', entriesOf, (asked) => {
    const { request, body } = asked.fact
    const { topic, index, timestamp } = asked.entry
    const listed = entriesOf(body).find((one) => one.topic === topic && one.index === index)
    const invalid = codesIf({
      INVALID_REQUEST: entriesOf(request.body).filter((one) => one.topic === topic && one.index === index).length > 1,
      UNSUPPORTED_VERSION: timestamp < 0 && request.version < (SINCE_VERSION[-1 - timestamp] ?? Infinity),
    })
    const isForAnyReplica = request.body.replicaId === REPLICA_ID.debugging
    return checkRouted(asked, listed, checkListed, { invalid, isForAnyReplica })
  }),
})

function checkListed(served: Lookup, listed: Listed): Outcome {
  const { before } = served
  const { request } = served.fact
  const { timestamp } = served.entry
  const { replica } = before
  const what = `${served.what} and timestamp ${timestamp}`
  // A new leader must not report an end below one that its predecessor has reported (KIP-207).
  const epochStart = replica.batches.find(({ header }) => header.leaderEpoch === replica.leaderEpoch)?.header.baseOffset
  const lags = (highWatermark: number) =>
    request.body.replicaId === REPLICA_ID.consumer && highWatermark < (epochStart ?? replica.endOffset)
  const unavailable = request.version >= 5 ? errorCode.OFFSET_NOT_AVAILABLE : errorCode.LEADER_NOT_AVAILABLE
  const dependsOnEnd = timestamp >= SPECIAL_TIMESTAMP.latest || timestamp === SPECIAL_TIMESTAMP.maxTimestamp
  if (listed.errorCode === unavailable && dependsOnEnd && lags(before.highWatermark)) return true
  const isRefused =
    dependsOnEnd && lags(replica.highWatermark) && (timestamp === SPECIAL_TIMESTAMP.latest || listed.offset < 0)
  if (isRefused || listed.errorCode !== errorCode.NONE)
    return checkCode(what, listed.errorCode, isRefused ? [unavailable] : [])
  if (timestamp === SPECIAL_TIMESTAMP.latest)
    return checkBetween(`${what} returned offset`, listed.offset, ...readableEnds(served))
  if (timestamp === SPECIAL_TIMESTAMP.earliest || timestamp === SPECIAL_TIMESTAMP.earliestLocal) {
    return checkBetween(`${what} returned offset`, listed.offset, before.startOffset, replica.startOffset)
  }
  // No records are in tiered storage.
  return dependsOnEnd ? checkLookup(what, served, listed) : checkEquals(what, listed.offset, [-1])
}

/** The range of the offset that the client may read to. */
function readableEnds({ before, fact }: Lookup): readonly [least: number, most: number] {
  const { replicaId, isolationLevel } = fact.request.body
  if (replicaId !== REPLICA_ID.consumer) return [before.endOffset, before.replica.endOffset]
  return isolationLevel === ISOLATION_LEVEL.read_uncommitted
    ? [before.highWatermark, before.replica.highWatermark]
    : stableOffsets(before)
}

function checkLookup(what: string, served: Lookup, listed: Listed): Outcome {
  const { replica, startOffset, endOffset } = served.before
  const { timestamp } = served.entry
  const hasGrown = timestamp === SPECIAL_TIMESTAMP.maxTimestamp && endOffset !== replica.endOffset
  const batches = hasGrown || startOffset !== replica.startOffset ? undefined : storedBatches(replica, startOffset)
  if (batches === undefined) return undefined
  const recordsOf = ({ records }: Batch) => records.filter(({ offset }) => offset >= startOffset)
  const largestMs = () => batches.flatMap(recordsOf).reduce((ms, record) => Math.max(ms, record.timestamp), 0)
  const soughtMs = timestamp >= 0 ? timestamp : largestMs()
  const dueIn = (batch: Batch | undefined) => batch && recordsOf(batch).find((record) => record.timestamp >= soughtMs)
  const due = dueIn(batches.find((batch) => batch.header.maxTimestamp >= timestamp && dueIn(batch)))
  const offset = due?.offset ?? Infinity
  const [least, most] = readableEnds(served)
  const epoch = served.fact.request.version >= 4 ? replica.batchAt(offset)?.header.leaderEpoch : -1
  return checkEquals(what, { offset: listed.offset, timestamp: listed.timestamp, epoch: listed.leaderEpoch }, [
    ...(offset >= least ? [{ offset: -1, timestamp: -1, epoch: -1 }] : []),
    ...(offset < most ? [{ offset, timestamp: due?.timestamp, epoch }] : []),
  ])
}
